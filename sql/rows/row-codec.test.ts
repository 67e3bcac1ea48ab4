import { Decimal } from '#kit/sql/decimal';
import { decodeRow, encodeRow } from '#labs/lab6a/row-codec';

test('every kind of value comes back, and columns that are left out stay undefined', () => {
  const row = [
    1n,
    -(2n ** 63n),
    2n ** 64n - 1n,
    undefined,
    null,
    1.5,
    new Decimal(-1234n, 3),
    '\ufeffé😀',
    '',
    Uint8Array.of(0, 255),
  ];
  const buffer = Buffer.concat([Buffer.of(7), encodeRow(row)]);
  expect(decodeRow(buffer.subarray(1))).toEqual(row);
});
