/**
 * Goal: a row is read back as it was written, whatever its columns are.
 * Method: rows of random values are decoded from the middle of a buffer that is then reused.
 */
import { gradedTest } from '#grader/catalogue/define-test';
import { Draws } from '#grader/parts/scenarios/draws';
import { compareValues } from '#harness/checkers/compare';
import { check } from '#harness/scenario/check';
import type { ScenarioContext } from '#harness/scenario/context';
import { PADDING, among, padding } from '#harness/scenario/padding';
import { purpose } from '#harness/simulation/choices/choices';
import { alwaysUnsafe } from '#harness/verdict/cause';
import { copyBytes, equalBytes } from '#kit/bytes';
import { Decimal } from '#kit/sql/decimal';
import type { Value } from '#kit/sql/value';

import { explainRoundTrip } from './check-results';
import { copyOfValue } from './copy-values';
import { type Columns, PRINTED_LENGTH_MAX, firstDifferentColumn, printRow, printValue } from './print-values';
import { loadRowCode } from './row-code';
import { BINARY_LIMITS, DATES, NUMBERS, TEXTS } from './sample-values';

const ROWS = purpose('sql: stored rows');
const SAMPLES = [...NUMBERS, ...TEXTS, ...DATES];

export const storedRows = gradedTest('lab6a', 'stored-rows', {
  title: 'A row is read as it was written, with every kind of value, and with columns that were added or dropped',
  points: 8,
  seeds: 20,
  recordsName: true,
  settings: [PADDING],
  references: 'Shute et al., F1: A Distributed SQL Database That Scales (2013), section 3.3',
  docsAnchor: 'stored-rows',
  async run(context) {
    const draws = new Draws(context, ROWS);
    const drawn = Array.from({ length: 10 }, () => drawRow(draws));
    const wide = drawRow(draws, draws.oneOf([33, 65, 300]));
    const long = [...longValues(draws.oneOf(LENGTHS)), ...longValues(draws.oneOf(LENGTHS))];
    for (const row of [...SPECIAL, ...drawn, wide, long]) await context.part((part) => expectSame(part, row));
    await context.part((part) => expectSame(part, [...longValues(largeLength(part)), 7n]));
    await context.part((part) => expectSame(part, edgeCasesAmongColumns(part)));
    for (const valueWith of UNEVEN_VALUES)
      await context.part((part) => expectSame(part, [valueWith(largeLength(part)), 7n]));
  },
});

const SPECIAL: readonly Columns[] = [
  [],
  [null, null],
  [1n, undefined, null, undefined, 2n],
  [Uint8Array.of(1, 2), 'a'],
  // Equal decimals with different scales print differently in SQL, so the scale must be preserved.
  [new Decimal(150n, 2), new Decimal(15n, 1), new Decimal(0n, 3), new Decimal(-5n, 2)],
  [2n ** 63n - 1n, -(2n ** 63n), 2n ** 63n, 2n ** 64n - 1n],
  BINARY_LIMITS,
  // Texts that look like values of other types, and the empty text.
  ['5', '', 'NULL', '\ufeffa', '2024-02-29'],
  ['x'.repeat(70_000), 7n, new Uint8Array(300)],
  // A row whose column ids do not fit into one byte.
  Array.from({ length: 400 }, (_, id) => (id % 50 === 3 ? BigInt(id) : undefined)),
];

/**
 * Value lengths in bytes, around the thresholds at which a length prefix (with 7 or 8 bits per byte) grows by one byte.
 */
const LENGTHS = [127, 128, 255, 256, 16_384, 32_768, 65_536];

function longValues(length: number): Columns {
  return [new Uint8Array(length).fill(0xfe), 'é'.repeat(length >> 1) + 'x'.repeat(length & 1)];
}

/**
 * Values that show a mistake of code that works in pieces, or looks only at the beginning. The texts have up to 4 MiB.
 * With twice as much, plain code that collects bytes in arrays exceeds a worker's memory.
 */
const UNEVEN_VALUES: readonly ((length: number) => Value)[] = [
  // A piece of any even length, in bytes or in UTF-16 code units, ends inside a character.
  (length) => `x${'😀'.repeat(length)}`,
  (length) => `${'x'.repeat(4 * length)}é€😀`,
  // The period is a prime, so the pieces differ from each other.
  (length) => new Uint8Array(2 * length).map((_, i) => i % 251),
];

/** Up to a little more than 1 MiB. */
function largeLength(context: ScenarioContext): number {
  return 64 * padding(context, 'blocks of 64 bytes');
}

/** The edge cases of all types, among other columns. Nothing limits the number of columns that a table gains. */
function edgeCasesAmongColumns(context: ScenarioContext): Columns {
  const others = Array.from(
    { length: padding(context, 'other columns') },
    (_, i) => [BigInt(i), null, undefined][i % 3],
  );
  return among<Value | undefined>(
    SAMPLES.flatMap(({ edgeCases = [] }) => edgeCases),
    others,
    'around',
  );
}

function drawRow(draws: Draws, length = draws.between(1, 12)): Columns {
  return Array.from({ length }, () => {
    if (draws.oneIn(5)) return undefined;
    return draws.oneIn(5) ? null : draws.oneOf(SAMPLES).draw(draws);
  });
}

async function expectSame(context: ScenarioContext, row: Columns): Promise<void> {
  const code = await loadRowCode(context);
  const encoded = code.encodeRow(row.map(copyOfValue));
  const before = copyBytes(encoded);
  const other = code.encodeRow(['another row', new Uint8Array(20).fill(0xcc)]);
  check(
    equalBytes(encoded, before),
    'stored rows',
    () =>
      `encodeRow returned the bytes of ${shortened(printRow(row))}. ` +
      'Then it encoded another row, and these bytes changed.',
    alwaysUnsafe,
  );
  const decoded = code.decodeRow(copyBytes(encoded));
  const isSame = firstDifferentColumn(row, decoded) === undefined;
  const why = isSame ? '' : explainRoundTrip(encoded, () => code.encodeRow(decoded));
  expectRow(row, decoded, `decodeRow got the bytes that encodeRow had returned.${why}`);
  const [start, after] = [5, 3];
  const buffer = new Uint8Array(start + encoded.length + after).fill(0xa5);
  buffer.set(encoded, start);
  const found = code.decodeRow(buffer.subarray(start, start + encoded.length));
  expectRow(
    row,
    found,
    'The bytes of the row were in the middle of a larger buffer. ' +
      'In a buffer of their own, they were decoded correctly.',
  );
  buffer.fill(0xee);
  expectRow(
    row,
    found,
    'decodeRow returned the right values. Then its caller used the buffer again for other bytes, and the ' +
      'values changed.',
  );
  code.decodeRow(copyBytes(other));
  expectRow(row, found, 'decodeRow returned the right values. Then it decoded another row, and they changed.');
}

function expectRow(expected: Columns, found: Columns, what: string): void {
  const wrong = firstDifferentColumn(expected, found);
  check(
    wrong === undefined,
    'stored rows',
    () => {
      const [before, after] = [expected[wrong!], found[wrong!]].map((value) => shortened(printValue(value)));
      return (
        `${what} In the column with the id ${wrong}, expected ${before}, found ${after}.\n` +
        describeFirstDifference(expected[wrong!], found[wrong!]) +
        `Expected ${shortened(printRow(expected))}.\nFound    ${shortened(printRow(found))}.`
      );
    },
    () => ({
      unsafe: true,
      comparison: compareValues(printValue(expected[wrong!]), printValue(found[wrong!]), `column ${wrong}`),
    }),
  );
}

/** Only the ends of a long value are printed, so this line shows the place of the mistake. */
function describeFirstDifference(expected: Value | undefined, found: Value | undefined): string {
  if (!isLong(expected) || !isLong(found)) return '';
  let at = 0;
  while (at < expected.length && expected[at] === found[at]) at++;
  const [before, after] = [expected, found].map((value) => printValue(value.slice(at, at + 4)));
  return `They first differ at position ${at}: expected ${before}, found ${after}.\n`;
}

function isLong(value: Value | undefined): value is string | Uint8Array {
  return (typeof value === 'string' || value instanceof Uint8Array) && value.length > PRINTED_LENGTH_MAX;
}

function shortened(text: string): string {
  return text.length > 200 ? `${text.slice(0, 120)} … ${text.slice(-40)}` : text;
}
