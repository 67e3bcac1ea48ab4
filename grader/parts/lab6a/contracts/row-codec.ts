/** The format of a row is the student's choice, so `decodeRow` is compared with what `encodeRow` got. */
import type { Call, Clause, Contracts, Values } from '#grader/diagnosis/contracts/contract';
import { printBoth } from '#harness/checkers/difference';
import { EMPTY_BYTES, copyBytes, equalBytes, keyId } from '#kit/bytes';
import type * as RowCodec from '#labs/lab6a/row-codec';

import { copyOfValue } from '../tests/copy-values';
import { type Columns, firstDifferentColumn, printKey, printRow, printValue } from '../tests/print-values';

const KEEPS_DIFFERENCE: Clause = {
  broken: 'returned the same bytes for two different rows',
  hint: 'What is the difference between the two rows? Which step of your encoding loses it?',
};

const KEEPS_EARLIER_BYTES: Clause = {
  broken: 'changed the bytes that an earlier call had returned',
  hint: 'A transaction keeps the bytes of its rows until it commits. Do two results share a buffer?',
  detail: 'shared results',
};

const DECODES_ROW: Clause = {
  broken: 'did not return the row that was encoded',
  hint: 'Which bytes has `encodeRow` written for this column, and which do you read? Either function can be wrong.',
};

const RESPECTS_BOUNDS: Clause = {
  broken: 'returned a wrong row for bytes that it had decoded correctly before',
  hint: 'The bytes can be a part of a larger buffer. Where does the row begin in that buffer, and where does it end?',
};

const COPIES_VALUES: Clause = {
  broken: 'returned a binary value that shares its memory with the bytes of the row',
  hint: 'The caller uses its buffer again. Which methods of a `Uint8Array` return a copy, and which return a view?',
  detail: 'shared results',
};

const KEEPS_EARLIER_ROW: Clause = {
  broken: 'changed the row that an earlier call had returned',
  hint: 'A query decodes many rows before it uses them. Do two results share an array or a buffer?',
  detail: 'shared results',
};

interface Rows {
  /** The rows that `encodeRow` got, by the `keyId` of its results. */
  readonly byBytes: Map<string, { readonly row: Columns; wasDecoded: boolean }>;
  /** The last results of the two functions. Their callers may change them, but the next call must not. */
  lastBytes?: Uint8Array;
  lastRow?: Columns;
  /** A wrong result of `decodeRow`. It is judged when the test encodes it: see `explainRoundTrip`. */
  misread?: { readonly row: Columns; readonly bytesId: string; blameDecoder(): void };
}

const newRows = (): Rows => ({ byBytes: new Map() });

/** The row for which `encodeRow` has returned these bytes, if it has. */
export function encodedRow(call: Call, bytes: Uint8Array): Columns | undefined {
  return call.memory(newRows).byBytes.get(keyId(bytes))?.row;
}

export const ROW_CODEC: Contracts<typeof RowCodec> = {
  encodeRow(call, given) {
    const [rows, row] = [call.memory(newRows), given.map(copyOfValue)];
    const misread = rows.misread?.row === given ? rows.misread : undefined;
    call.given(() => `It got ${printRow(row)}.`);
    const now = rows.lastBytes ?? EMPTY_BYTES;
    const then = copyBytes(now);
    call.onThrow(() => misread?.blameDecoder());
    call.onReturn((bytes) => {
      const bytesId = keyId(bytes);
      if (misread !== undefined && misread.bytesId !== bytesId) return misread.blameDecoder();
      rows.lastBytes = bytes;
      call.check(equalBytes(then, now), KEEPS_EARLIER_BYTES, () => ({ earlier: printBoth(then, now, printKey) }));
      const other = rows.byBytes.get(bytesId)?.row;
      if (other === undefined) return void rows.byBytes.set(bytesId, { row, wasDecoded: false });
      const id = firstDifferentColumn(other, row);
      call.given(() => {
        const [before, after] = printBoth(other[id!], row[id!], printValue);
        return `It got a row with ${after} in column ${id}, and earlier one with ${before}.`;
      });
      call.check(id === undefined, KEEPS_DIFFERENCE, () => ({ result: ['other bytes', printKey(bytes)] }));
    });
  },
  decodeRow(call, bytes) {
    const [rows, bytesId] = [call.memory(newRows), keyId(bytes)];
    const encoded = rows.byBytes.get(bytesId);
    call.requires(encoded !== undefined);
    if (encoded === undefined) return;
    call.given(
      () => `It got the bytes of ${printRow(encoded.row)}, at the offset ${bytes.byteOffset} of their buffer.`,
    );
    const { lastRow = [] } = rows;
    const earlier = lastRow.map(copyOfValue);
    call.onReturn((row) => {
      checkRow(call, KEEPS_EARLIER_ROW, earlier, lastRow);
      rows.lastRow = row;
      if (encoded.wasDecoded) checkRow(call, RESPECTS_BOUNDS, encoded.row, row);
      if (firstDifferentColumn(encoded.row, row) !== undefined) {
        rows.misread = { row, bytesId, blameDecoder: () => checkRow(call, DECODES_ROW, encoded.row, row) };
        return;
      }
      encoded.wasDecoded = true;
      const id = row.findIndex(
        (value) => value instanceof Uint8Array && value.length > 0 && value.buffer === bytes.buffer,
      );
      call.check(id < 0, COPIES_VALUES, () => ({ [`column ${id}`]: ['a copy', 'a view'] }));
    });
  },
};

function checkRow(call: Call, clause: Clause, expected: Columns, yours: Columns): void {
  const id = firstDifferentColumn(expected, yours);
  const values = (): Values => ({ [`column ${id}`]: printBoth(expected[id!], yours[id!], printValue) });
  call.check(id === undefined, clause, values);
}
