import { printBytes } from '#kit/bytes';
import type { WriteBatch, WriteOperation } from '#kit/engine';

import { printPlainAnswer } from './print-plain-answer';

/** The fields of a call to a node that the trace needs. */
export interface Call {
  /** The fallback description of the call. */
  readonly name: string;
  readonly method: string;
  readonly request: unknown;
}

/** Describes the calls and the stored data of a protocol, each in one line. The texts are not part of the hash. */
export interface Printers {
  request(call: Call): string;
  /** A short name for a request, to print beside its response. */
  requestName(call: Call): string;
  response(call: Call, response: unknown): string;
  /** The result of a client's operation. `method` is given if the operation is a single call. */
  answer(answer: unknown, method?: string): string;
  key(cf: string, key: Uint8Array): string;
  /** A key with its value. */
  record(cf: string, key: Uint8Array, value: Uint8Array): string;
  batch(batch: WriteBatch): string;
}

/** The printers that know no protocol. They show the names of calls, the fields of answers, and the bytes of data. */
export const PLAIN_PRINTERS: Printers = {
  request: ({ name }) => name,
  requestName: ({ name }) => name,
  response: (_, response) => printPlainAnswer(response),
  answer: (answer) => printPlainAnswer(answer),
  key: printKey,
  record: printRecord,
  batch: (batch) => batch.map(printOperation).join('; ') || 'nothing (an empty batch)',
};

function printKey(cf: string, key: Uint8Array): string {
  return `${cf}/${printBytes(key)}`;
}

function printRecord(cf: string, key: Uint8Array, value: Uint8Array): string {
  return `${printKey(cf, key)}=${printBytes(value)}`;
}

function printOperation(operation: WriteOperation): string {
  const { cf, key } = operation;
  return operation.type === 'delete' ? `delete ${printKey(cf, key)}` : `put ${printRecord(cf, key, operation.value)}`;
}
