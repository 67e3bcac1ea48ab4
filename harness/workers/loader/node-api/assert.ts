/**
 * `node:assert` for a solution. The host compares the values, but the messages are ours: Node's differ between its
 * versions, and quote source files that it reads from the disk.
 */
import hostAssert from 'node:assert';

import { hostFunction } from '#harness/workers/deep-freeze';
import { AssertionError } from '#kit/assert';

import { inspect } from './util';

type Message = string | Error;

const RELATIONS = {
  equal: '==',
  notEqual: '!=',
  strictEqual: '===',
  notStrictEqual: '!==',
  deepEqual: 'to equal',
  notDeepEqual: 'to differ from',
  deepStrictEqual: 'to equal',
  notDeepStrictEqual: 'to differ from',
  match: 'to match',
  doesNotMatch: 'not to match',
};

type Compare = (actual: unknown, expected: unknown, message?: Message) => void;

/** The host throws an error that it gets as the message, instead of building one. */
const MISMATCH = new Error('The values do not match.');

function holds(compare: Compare, actual: unknown, expected: unknown): boolean {
  try {
    compare(actual, expected, MISMATCH);
    return true;
  } catch (error) {
    if (error !== MISMATCH) throw error;
    return false;
  }
}

export function isDeepStrictEqual(actual: unknown, expected: unknown): boolean {
  return holds(hostAssert.deepStrictEqual, actual, expected);
}

function fail(message: Message = 'Failed'): never {
  throw message instanceof Error ? message : new AssertionError(message);
}

/** Creates the function `assert` with its methods. In strict mode, `equal` means `strictEqual`, and so on. */
export function makeAssert(mode: 'legacy' | 'strict'): object {
  const host = mode === 'strict' ? hostAssert.strict : hostAssert;
  const ok = (value: unknown, message?: Message): void => {
    if (!value) fail(message ?? `Expected a truthy value, but got ${inspect(value)}`);
  };
  const comparisons = Object.entries(RELATIONS).map(([name, relation]): [string, Compare] => [
    name,
    hostFunction((actual, expected, message) => {
      if (!holds(host[name as keyof typeof RELATIONS] as Compare, actual, expected))
        fail(message ?? `Expected ${inspect(actual)} ${relation} ${inspect(expected)}`);
    }),
  ]);
  const ifError = (value: unknown): void => {
    if (value != null) fail(`Expected no error, but got ${inspect(value)}`);
  };
  const strict = mode === 'strict' ? ok : makeAssert('strict');
  return Object.assign(ok, Object.fromEntries(comparisons), { ok, fail, ifError, strict, AssertionError });
}
