import { describeKeyError } from '#kit/mvcc/describe-requests';
import type { KeyError } from '#kit/wire/kvrpc';

import { printPlainAnswer } from './print-plain-answer';

/** Like `printPlainAnswer`, but describes the key errors of transactions. */
export function printAnswer(answer: unknown, maxLength?: number): string {
  return printPlainAnswer(answer, maxLength, printKeyError);
}

/** The text for a request that must have a response, but has none. */
export const NO_RESPONSE = 'no response';

/** What it means if a store answers a call with `undefined`. */
const NON_ANSWERS: ReadonlyMap<string, string> = new Map([
  ['admin', NO_RESPONSE],
  ['propose', 'refused: NotLeader'],
  ['proposeConfChange', 'refused'],
  ['proposeConfChangeV2', 'refused'],
  // A node does not say whether it starts the transfer or ignores it.
  ['transferLeader', 'no result'],
]);

/** The methods of the raw and the transactional API, each of which must return a response. */
const API_METHOD = /^(?:raw|kv)[A-Z]/;

/** Like `printAnswer`, but knows the methods for which `undefined` does not mean success. */
export function printResult(answer: unknown, method = ''): string {
  if (answer !== undefined) return printAnswer(answer);
  return NON_ANSWERS.get(method) ?? (API_METHOD.test(method) ? NO_RESPONSE : printAnswer(answer));
}

/**
 * Prints a transaction's key error; `undefined` for any other message. The value may come from a solution, so any field
 * may be missing.
 */
function printKeyError(value: object): string | undefined {
  if (!('abort' in value || 'locked' in value || 'conflict' in value)) return undefined;
  try {
    return describeKeyError(value as KeyError);
  } catch {
    return undefined;
  }
}
