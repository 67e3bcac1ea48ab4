import { printBytes } from '#kit/bytes';
import { printTimestamp } from '#kit/timestamp';

import type { AnswerFacts } from './facts';
import { valuesIn } from './print-message';

const MAX_LENGTH = 80;

/** Stands for the fields in the middle of a long answer. */
const GAP = ', …';

/** Prints the messages that a protocol knows; returns `undefined` for any other. */
type PrintKnown = (message: object) => string | undefined;

/**
 * Prints an answer as one short line. Bytes appear as text, unset fields of a message are omitted, and `null` means
 * "not found".
 * @param maxLength in characters
 */
export function printPlainAnswer(answer: unknown, maxLength = MAX_LENGTH, printKnown?: PrintKnown): string {
  const text = answer === null ? 'nothing' : print(answer, printKnown) || printDenials(answer) || 'ok';
  if (text.length <= maxLength) return text;
  // The end of a list often shows what is wrong with it.
  const half = Math.floor((maxLength - GAP.length) / 2);
  const [head, tail] = [text.lastIndexOf(', ', half), text.indexOf(', ', text.length - half)];
  return head < 0 || tail < 0 ? `${text.slice(0, maxLength - 1)}…` : text.slice(0, head) + GAP + text.slice(tail);
}

/** An answer is a refusal if it has an `error`. The answer to a get is bytes, or has them as its `value`. */
export function plainAnswerFacts(answer: unknown): AnswerFacts {
  const values = valuesIn(answer);
  const { error, notFound, value = answer } = Object(answer) as Record<string, unknown>;
  if (error) return { values, is: 'refusal' };
  if (value instanceof Uint8Array && !notFound) return { values, value: printBytes(value) };
  return values.length === 0 && answer !== null && !Array.isArray(answer) ? { is: 'ok' } : { values };
}

/** Prints the fields that are false. If a message says nothing else, as `{ accepted: false }`, they are its answer. */
function printDenials(answer: unknown): string {
  return Object.entries(answer ?? {})
    .flatMap(([name, value]) => (value === false ? `${name} false` : []))
    .join(', ');
}

function print(value: unknown, printKnown?: PrintKnown): string {
  if (value instanceof Uint8Array) return printBytes(value);
  if (Array.isArray(value)) return `[${value.map((item) => print(item ?? 'nothing', printKnown)).join(', ')}]`;
  if (typeof value === 'object' && value !== null) return printKnown?.(value) ?? printFields(value, printKnown);
  // eslint-disable-next-line typescript/no-base-to-string -- the value is not an object
  return value === undefined || value === null ? '' : String(value);
}

/** Prints the fields of a message that are set. Empty strings, false and missing values count as not set. */
function printFields(message: object, printKnown?: PrintKnown): string {
  const isSet = (value: unknown): boolean =>
    value !== undefined && value !== '' && value !== false && !(value instanceof Uint8Array && value.length === 0);
  // A response of a transaction has these fields even if it says nothing with them.
  const isDefault = (name: string, value: unknown): boolean =>
    (value === 0n && TIMESTAMP_FIELD.test(name)) || (name === 'errors' && Array.isArray(value) && value.length === 0);
  return Object.entries(message)
    .filter(([name, value]) => isSet(value) && !isDefault(name, value))
    .map(([name, value]) => (value === true ? name : `${name} ${printField(name, value, printKnown)}`))
    .join(', ');
}

/** Matches the names of the fields that hold a timestamp: `commitTs`, `lockVersion`. */
const TIMESTAMP_FIELD = /(?:Ts|[vV]ersion|[tT]imestamp)$/;

function printField(name: string, value: unknown, printKnown?: PrintKnown): string {
  return typeof value === 'bigint' && TIMESTAMP_FIELD.test(name) ? printTimestamp(value) : print(value, printKnown);
}
