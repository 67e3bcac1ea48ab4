import * as fc from 'fast-check';
import { compareBytes, concatBytes } from '#kit/bytes';
import type { ColumnType } from '#kit/sql/column-type';
import { valueTypeOf } from '#sql/catalogue/column-type';
import { comparator } from '#sql/values/compare';
import { Decimal } from '#kit/sql/decimal';
import { formatTime } from '#kit/sql/times';
import type { Value } from '#kit/sql/value';
import { decodeKeyValue, encodeKeyValue } from '#labs/lab6a/key-codec';

const bigIntegers = (min: bigint, max: bigint): fc.Arbitrary<bigint> =>
  fc.oneof(fc.bigInt({ min, max }), fc.constantFrom(min, max, 0n, 1n));
const text = fc.string({
  unit: fc.constantFrom('', '\ufeff', 'a', 'b', ' ', '\0', 'é', '\uffff', '😀'),
  maxLength: 12,
});

/** A type, and values that a column of the type can have. */
const TYPES: readonly (readonly [type: ColumnType, values: fc.Arbitrary<Value>])[] = [
  [{ name: 'bigint' }, bigIntegers(-(2n ** 63n), 2n ** 63n - 1n)],
  [{ name: 'bigint', isUnsigned: true }, bigIntegers(0n, 2n ** 64n - 1n)],
  [
    { name: 'decimal', precision: 20, scale: 3 },
    bigIntegers(-(10n ** 20n) + 1n, 10n ** 20n - 1n).map((unscaled) => new Decimal(unscaled, 3)),
  ],
  [
    { name: 'decimal', precision: 65, scale: 0 },
    bigIntegers(-(10n ** 65n) + 1n, 10n ** 65n - 1n).map((unscaled) => new Decimal(unscaled, 0)),
  ],
  [{ name: 'double' }, fc.double({ noNaN: true, noDefaultInfinity: true }).map((value) => (value === 0 ? 0 : value))],
  [{ name: 'varchar', length: 100 }, text],
  [{ name: 'varbinary', length: 100 }, fc.uint8Array({ maxLength: 12 })],
  [{ name: 'time', scale: 2 }, fc.integer({ min: -3e11, max: 3e11 }).map((us) => formatTime(us - (us % 10_000), 2))],
  [{ name: 'date' }, fc.constantFrom('0001-01-01', '1999-12-31', '2024-02-29', '9999-12-31')],
];

test.each(TYPES)(
  'keys of %j sort as SQL sorts the values, whatever follows them, and the value comes back',
  async (type, values) => {
    const order = comparator(valueTypeOf(type));
    const nullable = fc.option(values, { freq: 5, nil: null });
    await fc.assert(
      fc.property(
        nullable,
        nullable,
        fc.uint8Array({ maxLength: 3 }),
        fc.uint8Array({ maxLength: 3 }),
        (left, right, afterLeft, afterRight) => {
          const [first, second] = [
            concatBytes(encodeKeyValue(left, type), afterLeft),
            concatBytes(encodeKeyValue(right, type), afterRight),
          ];
          const expected = Math.sign(order(left, right));
          if (expected !== 0) expect(Math.sign(compareBytes(first, second))).toBe(expected);
          expect(decodeKeyValue(first, type)).toEqual({ value: left, rest: afterLeft });
        },
      ),
      { seed: 3, numRuns: 500 },
    );
  },
);
