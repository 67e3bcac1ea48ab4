import { describeKeyError } from '#kit/mvcc/describe-requests';
import type { KeyError } from '#kit/wire/kvrpc';

import type { AnswerFacts } from './facts';
import { plainAnswerFacts, printPlainAnswer } from './print-plain-answer';

/** Like `printPlainAnswer`, but describes the key errors of transactions. */
export function printAnswer(answer: unknown, maxLength?: number): string {
  return printPlainAnswer(answer, maxLength, printKeyError);
}

/** The text for a request that must have a response, but has none. */
export const NO_RESPONSE = 'no response';

/** What it means if a store answers a call with `undefined`. */
const NON_ANSWERS: ReadonlyMap<string, AnswerFacts & { text: string }> = new Map([
  ['admin', { text: NO_RESPONSE }],
  ['propose', { text: 'refused: NotLeader', is: 'refusal' }],
  ['proposeConfChange', { text: 'refused', is: 'refusal' }],
  ['proposeConfChangeV2', { text: 'refused', is: 'refusal' }],
  // A node does not say whether it starts the transfer or ignores it.
  ['transferLeader', { text: 'no result' }],
]);

/** The methods of the raw and the transactional API, each of which must return a response. */
const API_METHOD = /^(?:raw|kv)[A-Z]/;

/** Like `printAnswer`, but knows the methods for which `undefined` does not mean success. */
export function printResult(answer: unknown, method = ''): string {
  return nonAnswer(answer, method)?.text ?? printAnswer(answer);
}

function nonAnswer(answer: unknown, method: string): (AnswerFacts & { text: string }) | undefined {
  if (answer !== undefined) return undefined;
  return NON_ANSWERS.get(method) ?? (API_METHOD.test(method) ? { text: NO_RESPONSE } : undefined);
}

/** Like `plainAnswerFacts`, but knows all fields in which a store's response has an error. */
export function answerFacts(answer: unknown, method = ''): AnswerFacts {
  const missing = nonAnswer(answer, method);
  if (missing !== undefined) return { is: missing.is };
  const { regionError, header, errors, pairs } = Object(answer) as Record<string, unknown>;
  const hasError = (part: unknown): boolean => Boolean((Object(part) as { error?: unknown }).error);
  const isRefusal =
    regionError || (Array.isArray(errors) && errors.length > 0) || [header, pairs].flat().some(hasError);
  const facts = plainAnswerFacts(answer);
  return isRefusal ? { values: facts.values, is: 'refusal' } : facts;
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
