import type { Reporting } from '#harness/simulation/simulation';
import { PLAIN_PRINTERS } from '#harness/trace/printers';
import type { RecordFacts } from '#harness/trace/facts';
import { namesIn, valuesIn } from '#harness/trace/print-message';

import { printData } from './data';
import { decodeKey, decodeValue } from './disk';

function printKey(_: string, key: Uint8Array): string {
  return printData(decodeKey(key));
}

function printRecord(cf: string, key: Uint8Array, value: Uint8Array): string {
  return `${printKey(cf, key)}=${printData(decodeValue(value))}`;
}

function recordFacts(family: string, key: Uint8Array, bytes: Uint8Array | undefined): RecordFacts {
  const value = bytes && decodeValue(bytes);
  const values = valuesIn([decodeKey(key), value]);
  return { record: 'data', family, keys: [printKey(family, key)], value: bytes && printData(value), values };
}

/** Prints the answers and the disks of an instructor's own lab as the data that its code sees. */
export const LAB_REPORTING: Reporting = {
  printers: {
    ...PLAIN_PRINTERS,
    response: (_, response) => printData(response),
    answer: printData,
    key: printKey,
    record: printRecord,
    requestFacts: ({ method, request }) => ({ method, values: valuesIn(request), names: namesIn(request) }),
    recordFacts,
  },
};
