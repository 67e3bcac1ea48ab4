import type { CodeWatcher } from '#harness/simulation/code-source';
import { deepFreeze, hostFunction } from '#harness/workers/deep-freeze';
import { ForbiddenCall } from '#harness/workers/loader/solution-error';
import {
  ALLOWED_GLOBALS,
  CAPABILITY_NAMES,
  forbiddenMessage,
  globalNames,
  isRefusedGlobal,
} from '#harness/workers/loader/globals';
import { makeConsole } from '#harness/workers/loader/node-api/console';
import { AbortController } from '#harness/workers/loader/node-api/events';
import { nodeModule, withOnlyOwnMembers } from '#harness/workers/loader/node-api/node-modules';

export type CapabilityName = (typeof CAPABILITY_NAMES)[number];

/**
 * Returns a global, such as `Date` or `console`, of one instance of a solution's modules. These globals are passed as
 * parameters to the function that wraps each module. All other allowed globals are the shared, frozen built-ins.
 */
export type Capabilities = (name: CapabilityName) => unknown;

/**
 * Each global is created at its first use, because a run can have thousands of instances.
 * @param watcher is also called for a refused call, because the solution may catch the error
 */
export function makeCapabilities(watcher: CodeWatcher): Capabilities {
  const refuse = (what: string): never => {
    const message = forbiddenMessage(what);
    watcher.forbidden(message);
    throw new ForbiddenCall(message);
  };
  const makers: Partial<Record<CapabilityName, () => unknown>> = {
    Date: () => dateWithoutClock(refuse),
    Math: () => mathWithoutRandom(refuse),
    console: () => makeConsole(watcher),
    globalThis: () => makeGlobalThis(capabilities, refuse),
  };
  const made: Partial<Record<CapabilityName, unknown>> = {};
  const capabilities: Capabilities = (name) => (made[name] ??= makers[name]?.() ?? commonCapabilities()[name]);
  return capabilities;
}

let common: Readonly<Partial<Record<CapabilityName, unknown>>> | undefined;

/** The capabilities that need no watcher. A module that all stores share has only these. */
export function commonCapabilities(): NonNullable<typeof common> {
  return (common ??= {
    // Expose `Error.prototype.constructor`, which after `lockdown` is not the same function as the global `Error`. With
    // the global `Error`, a solution could change how all stacks are printed.
    Error: Error.prototype.constructor,
    AbortController: deepFreeze(AbortController),
    Buffer: (nodeModule('node:buffer') as { Buffer: unknown }).Buffer,
    Intl: withOnlyOwnMembers('Intl', { Collator: englishCollator() }),
    process: nodeModule('node:process'),
    atob: hostFunction((text: string): string => atob(text)),
    btoa: hostFunction((text: string): string => btoa(text)),
    queueMicrotask: hostFunction((callback: () => void): void => queueMicrotask(callback)),
    structuredClone: hostFunction((value: unknown): unknown => structuredClone(value)),
  });
}

/** `Intl.Collator`, whose default locale is English instead of that of the machine. */
function englishCollator(): unknown {
  function Collator(locale: string = 'en', options?: Intl.CollatorOptions): Intl.Collator {
    return new Intl.Collator(locale, options);
  }
  const { prototype, supportedLocalesOf } = Intl.Collator;
  return Object.assign(Collator, { prototype, supportedLocalesOf });
}

type Refuse = (what: string) => never;

/**
 * Creates the solution's `globalThis`. It has no prototype, so only the listed names are reachable, and any other
 * global name throws. The solution may add properties, which only its own instance sees.
 */
function makeGlobalThis(capabilities: Capabilities, refuse: Refuse): object {
  const whole = Object.create(null) as object;
  for (const name of ALLOWED_GLOBALS) Object.defineProperty(whole, name, { value: Reflect.get(globalThis, name) });
  for (const name of CAPABILITY_NAMES) Object.defineProperty(whole, name, { get: () => capabilities(name) });
  for (const name of globalNames().filter(isRefusedGlobal))
    Object.defineProperty(whole, name, { get: () => refuse(name) });
  return whole;
}

/** The solution's `Date`. Deterministic uses such as `new Date(0)` work, but reading the clock is refused. */
function dateWithoutClock(refuse: Refuse): unknown {
  // The constructor that `Date` instances refer to. After `lockdown`, it is not the same function as the global `Date`.
  const shared = globalThis.Date.prototype.constructor as DateConstructor;
  function Date(...values: unknown[]): unknown {
    if (new.target === undefined) refuse('Date()');
    return values.length === 0 ? refuse('new Date()') : Reflect.construct(shared, values, new.target);
  }
  const { prototype, parse, UTC } = shared;
  return Object.freeze(Object.assign(Date, { prototype, parse, UTC, now: () => refuse('Date.now()') }));
}

let arithmetic: object | undefined;

function mathWithoutRandom(refuse: Refuse): unknown {
  arithmetic ??= deepFreeze(Object.defineProperties({}, { ...Object.getOwnPropertyDescriptors(Math), random: {} }));
  return Object.freeze(Object.create(arithmetic, { random: { value: () => refuse('Math.random()') } }));
}
