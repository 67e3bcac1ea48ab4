import { printBytes } from '#kit/bytes';
import { describeKeyError } from '#kit/mvcc/describe-requests';
import { printTimestamp } from '#kit/timestamp';
import type { KeyError } from '#kit/wire/kvrpc';

const MAX_LENGTH = 80;

/**
 * Prints an answer as one short line. Bytes appear as text, unset fields of a message are omitted, and `null` means
 * "not found".
 * @param maxLength in characters
 */
export function printAnswer(answer: unknown, maxLength = MAX_LENGTH): string {
  const text = answer === null ? 'nothing' : print(answer) || 'ok';
  return text.length <= maxLength ? text : `${text.slice(0, maxLength - 1)}…`;
}

function print(value: unknown): string {
  if (value instanceof Uint8Array) return printBytes(value);
  if (Array.isArray(value)) return `[${value.map(print).join(', ')}]`;
  if (typeof value === 'object' && value !== null) return printKeyError(value) ?? printFields(value);
  return value === undefined || value === null ? '' : String(value);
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

/** Prints the fields of a message that are set. Empty strings, false and missing values count as not set. */
function printFields(message: object): string {
  const isSet = (value: unknown): boolean =>
    value !== undefined && value !== '' && value !== false && !(value instanceof Uint8Array && value.length === 0);
  const fields = Object.entries(message).filter(([, value]) => isSet(value));
  return fields.map(([name, value]) => (value === true ? name : `${name} ${printField(name, value)}`)).join(', ');
}

/** Matches the names of the fields that hold a timestamp: `commitTs`, `lockVersion`. */
const TIMESTAMP_FIELD = /(?:Ts|[vV]ersion|[tT]imestamp)$/;

function printField(name: string, value: unknown): string {
  return typeof value === 'bigint' && TIMESTAMP_FIELD.test(name) ? printTimestamp(value) : print(value);
}
