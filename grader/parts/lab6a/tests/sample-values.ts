import type { Draws } from '#grader/parts/scenarios/draws';
import { compareBytes } from '#kit/bytes';
import type { ColumnType } from '#kit/sql/column-type';
import { Decimal, PRECISION_MAX, SCALE_MAX, power } from '#kit/sql/decimal';
import type { Value } from '#kit/sql/value';
import { FLOAT_MAX } from '#sql/values/format-double';

/** A type, and values that a column of the type can have. */
export interface SampleType {
  readonly type: ColumnType;
  readonly draw: (draws: Draws) => Exclude<Value, null>;
  /** Values that every run has: the limits of the type, and pairs that are easy to confuse. */
  readonly edgeCases?: readonly Exclude<Value, null>[];
  /**
   * Compares two values in SQL order. This is the oracle for the order of keys, so it is kept as simple as possible.
   */
  readonly compare: (left: never, right: never) => number;
}

const compareNumbers = (left: bigint | number, right: bigint | number): number =>
  left < right ? -1 : left > right ? 1 : 0;

/** The numbers on both sides of the limits of a byte, a word and a safe integer, with both signs. */
export const BINARY_LIMITS = [7n, 8n, 15n, 16n, 31n, 32n, 53n]
  .flatMap((bits) => [2n ** bits - 1n, 2n ** bits, 2n ** bits + 1n])
  .flatMap((size) => [size, -size]);

function integers(type: ColumnType, min: bigint, max: bigint): SampleType {
  const draw = (draws: Draws): bigint => {
    const near = draws.oneOf([min, max, 0n, 255n, 65_536n, min / 2n, max / 2n]) + BigInt(draws.between(-3, 3));
    return near < min ? min : near > max ? max : near;
  };
  const limits = type.name === 'bigint' ? BINARY_LIMITS.filter((limit) => limit >= min) : [];
  return { type, draw, edgeCases: [min, max, ...limits], compare: compareNumbers };
}

/** Returns the signed and the unsigned integer type of this width. */
function integersOf(name: ColumnType['name'], bits: bigint): readonly SampleType[] {
  const half = 2n ** (bits - 1n);
  return [integers({ name }, -half, half - 1n), integers({ name, isUnsigned: true }, 0n, 2n * half - 1n)];
}

function decimals(precision: number, scale: number): SampleType {
  const draw = (draws: Draws): Decimal => {
    const limit = power(draws.between(1, precision)) - 1n;
    // These have zeros at the end, zeros in the middle, and mixed digits.
    const mixed = [(limit + 1n) / 10n, (limit + 1n) / 10n + 1n, limit / 7n];
    const unscaled = draws.oneOf([limit, limit - 1n, limit / 3n, BigInt(draws.below(10)), 0n, ...mixed]);
    return new Decimal(draws.oneIn(2) ? unscaled : -unscaled, scale);
  };
  return {
    type: { name: 'decimal', precision, scale },
    draw,
    edgeCases: [1n - power(precision), power(precision) - 1n].map((unscaled) => new Decimal(unscaled, scale)),
    compare: (left: Decimal, right: Decimal) => compareNumbers(left.unscaled, right.unscaled),
  };
}

/** The unsigned variant of a decimal or floating-point type. */
function unsigned({ type, draw, edgeCases = [], compare }: SampleType): SampleType {
  const magnitude = (value: Exclude<Value, null>): Decimal | number =>
    value instanceof Decimal
      ? new Decimal(value.unscaled < 0n ? -value.unscaled : value.unscaled, value.scale)
      : Math.abs(Number(value));
  return {
    type: { ...type, isUnsigned: true },
    draw: (draws) => magnitude(draw(draws)),
    edgeCases: edgeCases.map(magnitude),
    compare,
  };
}

function drawDouble(draws: Draws): number {
  const size =
    draws.oneOf([Number.MIN_VALUE, 1e-300, 0.3, 0.1 + 0.2, 1, 1.5, 255, 256, 2 ** 53, 1e300, Number.MAX_VALUE]) /
    draws.between(1, 3);
  // Never draw -0: SQL does not distinguish it from 0, so a solution may decode it as either.
  return size === 0 || draws.oneIn(5) ? 0 : draws.oneIn(2) ? size : -size;
}

/** These differ only in the last bit, or only in the sign. */
const CLOSE_DOUBLES = [Number.MIN_VALUE, 1, 1 + Number.EPSILON, Number.MAX_VALUE].flatMap((size) => [size, -size]);

/** The server rounds the values of a FLOAT column to 32 bits. */
function drawFloat(draws: Draws): number {
  return Math.fround(draws.oneOf([1e-40, 0.3, 1, 2 ** 24, 1e38]) * draws.between(-3, 3));
}

/**
 * Characters of one to four bytes in UTF-8. The last two sort differently in UTF-16. The third from last is the byte
 * order mark, which some decoders strip.
 */
const CHARACTERS = [
  '\0',
  '\u0001',
  '\n',
  ' ',
  '"',
  'A',
  '\\',
  'a',
  'b',
  'é',
  '\ufffd',
  '\u{10ffff}',
  '\ufeff',
  '\uffee',
  '😀',
];

/**
 * Texts that collide if they are normalized, trimmed, or truncated at 255 bytes. The last two sort differently in
 * UTF-16.
 */
const SIMILAR_TEXTS = [
  '',
  'é',
  'e\u0301',
  'a',
  'a ',
  'a\0',
  '\ufeffa',
  `${'é'.repeat(150)}a`,
  `${'é'.repeat(150)}b`,
  '\uffee',
  '😀',
];

/** Compares texts by their code points. */
function compareTexts(left: string, right: string): number {
  const [first, second] = [left, right].map((text) => Array.from(text, (character) => character.codePointAt(0)!)) as [
    number[],
    number[],
  ];
  const different = first.findIndex((point, i) => point !== second[i]);
  return different < 0 ? first.length - second.length : first[different]! - (second[different] ?? -1);
}

function drawLength(draws: Draws): number {
  return draws.oneOf([0, 1, 2, 7, 8, 9, 16, 17]);
}

const TEXT: SampleType = {
  type: { name: 'varchar', length: 200 },
  edgeCases: SIMILAR_TEXTS,
  draw: (draws) => {
    // Give many texts a common prefix.
    const start = 'aaaaaaaaaaaaaaaaa'.slice(0, drawLength(draws));
    return start + Array.from({ length: draws.below(3) }, () => draws.oneOf(CHARACTERS)).join('');
  },
  compare: compareTexts,
};

/** The bytes that an encoding is likely to use as a terminator or for escaping. */
const MARKS = [0, 1, 0xff];

const BINARY: SampleType = {
  type: { name: 'varbinary', length: 400 },
  edgeCases: MARKS.flatMap((first) => [Uint8Array.of(first), ...MARKS.map((second) => Uint8Array.of(first, second))]),
  draw: (draws) => {
    const fill = draws.oneOf([0, 0, 1, 7, 255]);
    if (draws.oneIn(8)) return new Uint8Array(300).fill(7).fill(fill, 299);
    return Uint8Array.from({ length: drawLength(draws) }, () => (draws.oneIn(9) ? draws.below(256) : fill));
  },
  compare: compareBytes,
};

const padded = (value: number, length = 2): string => String(value).padStart(length, '0');

/** The days around the end of a month, the end of a year, and the start of 1970. */
const ADJACENT_DAYS = [
  '1969-12-31',
  '1970-01-01',
  '2024-01-30',
  '2024-01-31',
  '2024-02-01',
  '2024-03-01',
  '9999-12-31',
];

/**
 * The server stores a zero in place of a month or a day, and such a date sorts before the other dates of its year or
 * month. A calendar would take each of these for one of its neighbours here, or for no date at all.
 */
const PARTIAL_DATES = [
  '0000-00-31',
  '0000-01-00',
  '2024-00-00',
  '2024-00-31',
  '2024-01-00',
  '2024-03-00',
  '9999-00-00',
];
const ZERO_DATE = '0000-00-00';

/** The limits of a date, the years that `Date` reads as 1900 to 1999, and the neighbours of `PARTIAL_DATES`. */
const WHOLE_DATES = [
  ZERO_DATE,
  '0000-01-01',
  '0099-12-31',
  '1900-01-01',
  '1970-01-01',
  '1999-12-31',
  '2023-11-30',
  '2023-12-31',
  '2024-02-29',
  '9999-12-31',
];

function drawDate(draws: Draws): string {
  if (draws.oneIn(3)) return draws.oneOf(ADJACENT_DAYS);
  const year = draws.oneOf([1, 999, 1000, 1999, 2024, 9999]);
  return `${padded(year, 4)}-${padded(draws.between(1, 12))}-${padded(draws.between(1, 28))}`;
}

/** @param scale the number of fractional digits of the seconds */
function drawClock(draws: Draws, hours: number, scale: number): string {
  const clock = `${padded(hours)}:${padded(draws.oneOf([0, 9, 10, 59]))}:${padded(draws.oneOf([0, 9, 10, 59]))}`;
  if (scale === 0) return clock;
  const most = 10 ** scale - 1;
  const fraction = padded(draws.oneOf([0, 1, 2, most - 1, most, draws.between(0, most)]), scale);
  // Many values differ only in the last digits.
  return `${draws.oneIn(2) ? '09:10:59' : clock}.${fraction}`;
}

/** Converts a time to signed microseconds. */
function microseconds(time: string): number {
  const [hours, minutes, seconds] = time.replace('-', '').split(':').map(Number) as [number, number, number];
  return Math.round(((hours * 60 + minutes) * 60 + seconds) * 1e6) * (time.startsWith('-') ? -1 : 1);
}

/** The smallest and the greatest fraction of a second that a type has. */
function fractionLimits({ scale = 0 }: ColumnType): readonly [string, string] {
  return scale === 0 ? ['', ''] : [`.${'0'.repeat(scale)}`, `.${'9'.repeat(scale)}`];
}

function times(type: ColumnType): SampleType {
  const draw = (draws: Draws): string => {
    const time = drawClock(draws, draws.oneOf([0, 1, 9, 10, 99, 100, 838]), type.scale ?? 0);
    return draws.oneIn(2) && /[1-9]/.test(time) ? `-${time}` : time;
  };
  const [zero, last] = fractionLimits(type);
  const edgeCases = [`-838:59:59${last}`, `00:00:00${zero}`, `838:59:59${last}`];
  return { type, draw, edgeCases, compare: (left: string, right: string) => microseconds(left) - microseconds(right) };
}

function datetimes(type: ColumnType): SampleType {
  const draw = (draws: Draws): string => {
    const date = draws.oneIn(2) ? '2024-02-29' : drawDate(draws);
    return `${date} ${drawClock(draws, draws.oneOf([0, 9, 10, 23]), type.scale ?? 0)}`;
  };
  const [zero, last] = fractionLimits(type);
  // Of the dates with a zero, a TIMESTAMP can have only the zero date.
  const dates = type.name === 'timestamp' ? [ZERO_DATE, '9999-12-31'] : [...WHOLE_DATES, ...PARTIAL_DATES];
  const edgeCases = dates.flatMap((date) => [`${date} 00:00:00${zero}`, `${date} 23:59:59${last}`]);
  return { type, draw, edgeCases, compare: compareTexts };
}

const DOUBLE: SampleType = {
  type: { name: 'double' },
  draw: drawDouble,
  edgeCases: CLOSE_DOUBLES,
  compare: compareNumbers,
};
const FLOAT: SampleType = {
  type: { name: 'float' },
  draw: drawFloat,
  edgeCases: [-FLOAT_MAX, FLOAT_MAX],
  compare: compareNumbers,
};

export const NUMBERS: readonly SampleType[] = [
  ...integersOf('bigint', 64n),
  decimals(5, 2),
  decimals(20, 0),
  decimals(65, 30),
  DOUBLE,
];

/** More numeric types. Each precision may need a different number of bytes. */
export const OTHER_NUMBERS: readonly SampleType[] = [
  ...integersOf('tinyint', 8n),
  ...integersOf('smallint', 16n),
  ...integersOf('mediumint', 24n),
  ...integersOf('int', 32n),
  FLOAT,
  ...[FLOAT, DOUBLE, decimals(5, 2), decimals(20, 0), decimals(65, 30)].map(unsigned),
  ...Array.from({ length: PRECISION_MAX }, (_, i) => decimals(i + 1, Math.min([0, 1, i + 1][i % 3]!, SCALE_MAX))),
];

export const TEXTS: readonly SampleType[] = [TEXT, BINARY];

export const OTHER_TEXTS: readonly SampleType[] = [
  ...(['text', 'mediumtext', 'longtext'] as const).map((name) => ({ ...TEXT, type: { name } })),
  ...(['blob', 'mediumblob', 'longblob'] as const).map((name) => ({ ...BINARY, type: { name } })),
  { compare: compareTexts, type: { name: 'tinytext' }, draw: (draws) => draws.oneOf(CHARACTERS) },
  // The server removes the spaces at the end of a CHAR, and fills a BINARY with zero bytes.
  {
    compare: compareTexts,
    type: { name: 'char', length: 2 },
    draw: (draws) => draws.oneOf(['', 'a', 'a\0', 'ab', 'é', '😀😀']),
  },
  {
    compare: compareBytes,
    type: { name: 'binary', length: 2 },
    draw: (draws) => Uint8Array.of(draws.oneOf([0, 255]), draws.oneOf([0, 1, 255])),
  },
  {
    ...BINARY,
    type: { name: 'tinyblob' },
    draw: (draws) => new Uint8Array(drawLength(draws)).fill(draws.oneOf([0, 255])),
  },
];

export const DATES: readonly SampleType[] = [
  { type: { name: 'date' }, draw: drawDate, edgeCases: [...WHOLE_DATES, ...PARTIAL_DATES], compare: compareTexts },
  datetimes({ name: 'datetime', scale: 3 }),
  datetimes({ name: 'datetime', scale: 6 }),
  datetimes({ name: 'timestamp' }),
  times({ name: 'time' }),
  times({ name: 'time', scale: 2 }),
  times({ name: 'time', scale: 6 }),
];

export const OTHER_DATES: readonly SampleType[] = [0, 1, 2, 3, 4, 5, 6].flatMap((scale) => [
  times({ name: 'time', scale }),
  datetimes({ name: 'datetime', scale }),
  datetimes({ name: 'timestamp', scale }),
]);

/** A type, and some of its values in ascending order. */
export type OrderedValues = readonly [ColumnType, readonly Value[]];

/** Rare numeric types, and types with fields that have no effect on a key. */
export const RARE_NUMBERS: readonly OrderedValues[] = [
  [{ name: 'year' }, [0n, 1901n, 2027n, 2028n, 2155n]],
  [{ name: 'bit', length: 1, isUnsigned: true }, [0n, 1n]],
  [{ name: 'bit', length: 64, isUnsigned: true }, [0n, 255n, 256n, 2n ** 63n, 2n ** 64n - 1n]],
  [{ name: 'int', length: 1 }, [-(2n ** 31n), -1n, 10n, 2n ** 31n - 1n]],
  [{ name: 'double', precision: 7, scale: 2 }, [-99_999.99, -0.01, 0, 0.01, 99_999.99]],
];

/** Rare types of texts. Their keys sort by code points, like those of all texts. */
export const RARE_TEXTS: readonly OrderedValues[] = [
  // `INSERT IGNORE` stores the empty text in an ENUM, although it is no member.
  [{ name: 'enum', members: ['small', 'large'] }, ['', 'large', 'small']],
  [{ name: 'set', members: ['b', 'a'] }, ['', 'a', 'b', 'b,a']],
  // With a collation, the server passes a sort key in place of the text, and that can be longer than the column.
  [{ name: 'varchar', length: 1, collation: 'utf8mb4_unicode_ci' }, ['s', 'ss', 'sssssa', 'sssssb']],
];

/** Draws distinct values of a type in ascending order, preceded by NULL. */
export function drawAscending(
  { draw, edgeCases = [], compare }: SampleType,
  draws: Draws,
  count: number,
): readonly Value[] {
  const order = compare as (left: Value, right: Value) => number;
  const sorted = [...edgeCases, ...Array.from({ length: count }, () => draw(draws))].sort(order);
  return [null, ...sorted.filter((value, i) => i === 0 || order(sorted[i - 1]!, value) !== 0)];
}
