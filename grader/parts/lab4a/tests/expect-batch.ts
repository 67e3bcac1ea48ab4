import { compareLists } from '#harness/checkers/compare';
import { equalValues, printBoth } from '#harness/checkers/difference';
import { check } from '#harness/scenario/check';
import type { Property } from '#harness/verdict/property';
import { printBytes, toHex } from '#kit/bytes';
import type { WriteBatch, WriteOperation } from '#kit/engine';
import { describeBatch } from '#kit/store/describe-record';

import { losesPut } from './harm';

/** @param isHarmful for a caller that passes only a part of the batch, or a case that cannot do harm */
export function expectBatch(
  found: WriteBatch,
  expected: WriteBatch,
  property: Property,
  when: string,
  isHarmful = (): boolean => losesPut(expected, found),
): void {
  const [wanted, actual] = [expected.map(fieldsOf), found.map(fieldsOf)];
  check(
    equalValues(wanted, actual),
    property,
    () => {
      const [wantedBytes, actualBytes] = printBoth(wanted, actual, printBytesOf);
      return (
        `${when}. Expected the batch\n  ${describeBatch(expected)}\n  ${wantedBytes}\n` +
        `Found:\n  ${describeBatch(found)}\n  ${actualBytes}`
      );
    },
    () => {
      const [wantedBytes, actualBytes] = printBoth(wanted, actual, printBytesOf);
      return { comparison: compareLists(wantedBytes.split('; '), actualBytes.split('; ')), unsafe: isHarmful() };
    },
  );
}

/** An operation may have more fields than these. */
function fieldsOf(operation: WriteOperation): WriteOperation {
  const { cf, key } = operation;
  return operation.type === 'put'
    ? { type: 'put', cf, key, value: operation.value }
    : { type: operation.type, cf, key };
}

function printBytesOf(batch: WriteBatch): string {
  const print = (operation: WriteOperation): string =>
    `${operation.type} ${operation.cf} ` +
    `${printHex(operation.key)}${operation.type === 'put' ? `=${printHex(operation.value)}` : ''}`;
  return batch.map(print).join('; ') || 'no operations';
}

/** Longer keys and values are shortened in messages. */
const HEX_BYTES_MAX = 100;

function printHex(bytes: Uint8Array): string {
  return bytes.length > HEX_BYTES_MAX ? printBytes(bytes) : toHex(bytes);
}
