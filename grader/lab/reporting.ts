import type { Reporting } from '#harness/simulation/simulation';
import { PLAIN_PRINTERS } from '#harness/trace/printers';
import type { WriteOperation } from '#kit/engine';

import { printData } from './data';
import { decodeKey, decodeValue } from './disk';

function printKey(_: string, key: Uint8Array): string {
  return printData(decodeKey(key));
}

function printRecord(cf: string, key: Uint8Array, value: Uint8Array): string {
  return `${printKey(cf, key)}=${printData(decodeValue(value))}`;
}

function printOperation(operation: WriteOperation): string {
  const { cf, key } = operation;
  return operation.type === 'delete' ? `delete ${printKey(cf, key)}` : `put ${printRecord(cf, key, operation.value)}`;
}

function printAnswer(answer: unknown): string {
  return answer === undefined ? 'ok' : printData(answer);
}

/** Prints the answers and the disks of an instructor's own lab as the data that its code sees. */
export const LAB_REPORTING: Reporting = {
  printers: {
    ...PLAIN_PRINTERS,
    response: (_, response) => printAnswer(response),
    answer: printAnswer,
    key: printKey,
    record: printRecord,
    batch: (batch) => batch.map(printOperation).join('; '),
  },
};
