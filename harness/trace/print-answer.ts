import { describeKeyError } from '#kit/mvcc/describe-requests';
import type { KeyError } from '#kit/wire/kvrpc';

import { printPlainAnswer } from './print-plain-answer';

/** Like `printPlainAnswer`, but describes the key errors of transactions. */
export function printAnswer(answer: unknown, maxLength?: number): string {
  return printPlainAnswer(answer, maxLength, printKeyError);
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
