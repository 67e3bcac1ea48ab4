import { printBytes } from '#kit/bytes';
import type { WriteBatch, WriteOperation } from '#kit/engine';
import { printEnds } from '#kit/print-ends';

import type { AnswerFacts, DataFacts, OperationFacts, RecordFacts, RequestFacts } from './facts';
import { plainAnswerFacts, printPlainAnswer } from './print-plain-answer';

/** The fields of a call to a node that the trace needs. */
export interface Call {
  /** The fallback description of the call. */
  readonly name: string;
  readonly method: string;
  readonly request: unknown;
}

/** Describes the calls and the stored data of a protocol, each in one line and as facts. Nothing is hashed. */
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
  batch(batch: WriteBatch): OperationFacts[];
  requestFacts(call: Omit<Call, 'name'>): RequestFacts | undefined;
  answerFacts(answer: unknown, method?: string): AnswerFacts;
  recordFacts(cf: string, key: Uint8Array, value: Uint8Array | undefined): RecordFacts;
}

/** The printers that know no protocol. They show the names of calls, the fields of answers, and the bytes of data. */
export const PLAIN_PRINTERS: Printers = {
  request: ({ name }) => name,
  requestName: ({ name }) => name,
  response: (_, response) => printPlainAnswer(response),
  answer: (answer) => printPlainAnswer(answer),
  key: printKey,
  record: printRecord,
  batch(batch) {
    return batch.map((operation) => {
      const { type, cf, key } = operation;
      const text = `${type} ${type === 'put' ? this.record(cf, key, operation.value) : this.key(cf, key)}`;
      return { ...this.recordFacts(cf, key, putValue(operation)), verb: type, text };
    });
  },
  requestFacts: () => undefined,
  answerFacts: plainAnswerFacts,
  recordFacts: (family, key, value) => ({ record: 'data', family, ...keyValueFacts(key, value) }),
};

export function keyValueFacts(key: Uint8Array, bytes?: Uint8Array): DataFacts {
  const value = bytes && printBytes(bytes);
  return { keys: [printEnds(key)], ...(value !== undefined && { value, values: [value] }) };
}

export function putValue(operation: WriteOperation): Uint8Array | undefined {
  return operation.type === 'put' ? operation.value : undefined;
}

export function printBatch(batch: readonly OperationFacts[]): string {
  return batch.map(({ text }) => text).join('; ') || 'nothing (an empty batch)';
}

function printKey(cf: string, key: Uint8Array): string {
  return `${cf}/${printEnds(key)}`;
}

function printRecord(cf: string, key: Uint8Array, value: Uint8Array): string {
  return `${printKey(cf, key)}=${printBytes(value)}`;
}
