/** Goal: a parameter of the binary protocol gets the checks of a literal. Method: read single execute commands. */
import { unsupported } from '#kit/sql/errors';
import type { Value } from '#kit/sql/value';
import { MemoryAccount, MemoryPool } from '#sql/limits/memory-pool';
import { DEFAULT_TEXT_SETTINGS } from '#sql/parser/lexer';

import { Parameters } from './parameters';
import { Payload } from './payload';
import { WIRE_TYPE } from './result-columns';

const { date, datetime, timestamp, time, decimal } = WIRE_TYPE;
const POOL = new MemoryPool(0, () => unsupported('long values'));
const YEAR_2020 = [0xe4, 7];

function read(type: number, bytes: string | readonly number[]): Value {
  const value = typeof bytes === 'string' ? bytes : Uint8Array.from(bytes);
  const payload = new Payload().zeros(11).integer(1, 1).integer(type, 2).text(value).toBuffer();
  const parameters = new Parameters(1, new MemoryAccount(POOL));
  return parameters.read(payload, DEFAULT_TEXT_SETTINGS)[0]!.evaluate([]);
}

test.each([
  ['a month', date, [...YEAR_2020, 13, 1]],
  ['a day', date, [...YEAR_2020, 2, 30]],
  ['a year', date, [0x10, 0x27, 1, 1]],
  ['an hour', datetime, [...YEAR_2020, 1, 1, 24, 0, 0]],
  ['a minute', datetime, [...YEAR_2020, 1, 1, 0, 100, 0]],
  ['a microsecond', timestamp, [...YEAR_2020, 1, 1, 0, 0, 0, 0x40, 0x42, 0x0f, 0]],
  ['a duration', time, [0, 34, 0, 0, 0, 23, 0, 0]],
  ['a second of a time', time, [0, 0, 0, 0, 0, 1, 1, 60]],
  ['a microsecond of a time', time, [0, 0, 0, 0, 0, 1, 1, 1, 0x40, 0x42, 0x0f, 0]],
])('%s beyond its range is refused', (_, type, bytes) => {
  expect(() => read(type, bytes)).toThrow(expect.objectContaining({ code: 1525 }));
});

test.each([
  ['0000-00-00', date, []],
  ['2020-00-00', date, [...YEAR_2020, 0, 0]],
  ['9999-12-31 23:59:59.999999', datetime, [0x0f, 0x27, 12, 31, 23, 59, 59, 0x3f, 0x42, 0x0f, 0]],
  ['-838:59:59', time, [1, 34, 0, 0, 0, 22, 59, 59]],
  ['30:00:00', time, [0, 0, 0, 0, 0, 30, 0, 0]],
])('%s is a valid parameter', (value, type, bytes) => {
  expect(read(type, bytes)).toBe(value);
});

test('a decimal with too many digits is a double, or is refused if no double holds it', () => {
  expect(read(decimal, `-${'1'.repeat(300)}.${'1'.repeat(300)}`)).toBe(-Number('1'.repeat(300)));
  expect(() => read(decimal, '9'.repeat(1_000))).toThrow(expect.objectContaining({ code: 1367 }));
});

test('long data that no execution uses is freed after 10 minutes, and the next execution says so', () => {
  jest.useFakeTimers();
  const pool = new MemoryPool(1_000, POOL.refusal);
  const parameters = new Parameters(1, new MemoryAccount(pool));
  parameters.addPiece(0, Buffer.alloc(100));
  jest.advanceTimersByTime(10 * 60_000);
  jest.useRealTimers();
  expect(pool.usedBytes).toBe(0);
  expect(() => parameters.read(Buffer.alloc(20), DEFAULT_TEXT_SETTINGS)).toThrow('not executed within 10 minutes');
});
