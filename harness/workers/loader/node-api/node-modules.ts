import { ForbiddenCall } from '#harness/workers/loader/solution-error';
import { deepFreeze, hostFunction } from '#harness/workers/deep-freeze';
import { forbiddenMessage } from '#harness/workers/loader/globals';

import { isDeepStrictEqual, makeAssert } from './assert';
import { makeBuffer } from './buffer';
import { makeEvents } from './events';
import { format, inspect } from './util';

const MODULES: Readonly<Record<string, () => object>> = {
  'node:assert': () => makeAssert('legacy'),
  'node:assert/strict': () => makeAssert('strict'),
  'node:buffer': () => ({ Buffer: makeBuffer() }),
  'node:events': makeEvents,
  'node:process': () => ({ env: { DEBUG: process.env['DEBUG'] } }),
  'node:util': () => ({
    format: hostFunction(format),
    inspect: hostFunction(inspect),
    isDeepStrictEqual,
    TextDecoder,
    TextEncoder,
  }),
};

export function isOfferedNodeModule(name: string): boolean {
  return Object.hasOwn(MODULES, name);
}

const made = new Map<string, object>();

/** The frozen exports that a solution gets for one of Node's modules. */
export function nodeModule(name: string): object {
  if (!made.has(name)) made.set(name, withOnlyOwnMembers(name.slice('node:'.length), MODULES[name]!()));
  return made.get(name)!;
}

/** Freezes the offered part of a module or a namespace. The members that it lacks are refused by name. */
export function withOnlyOwnMembers(name: string, members: object): object {
  const exports: object = new Proxy(members, {
    get(target, member, receiver): unknown {
      // `await import(…)` looks for `then`, and a subclass of `EventEmitter` may look for its own members.
      if (receiver !== exports || member in target || typeof member === 'symbol' || member === 'then')
        return Reflect.get(target, member);
      const offered = `use what it has: ${Object.keys(target).join(', ')}`;
      throw new ForbiddenCall(forbiddenMessage(`${name}.${member}`, { otherwise: offered }));
    },
  });
  Object.defineProperties(members, { __esModule: { value: true }, default: { value: exports } });
  return deepFreeze(exports);
}
