import { compareBytes, equalBytes, textOf } from '#kit/bytes';

import {
  awkwardEntries,
  awkwardKeys,
  awkwardRanges,
  awkwardValues,
  printDistinctly,
  similarKeys,
  similarKeysUpTo,
} from './awkward-data';

test('the keys of each pair differ, and some of them are equal as text', () => {
  expect(similarKeys().filter(([left, right]) => equalBytes(left, right))).toEqual([]);
  expect(similarKeys().some(([left, right]) => textOf(left) === textOf(right))).toBe(true);
});

test('each key has a text of its own', () => {
  expect(new Set(awkwardKeys().map(printDistinctly)).size).toBe(awkwardKeys().length);
});

test('the text of each value fits into a line', () => {
  for (const value of awkwardValues()) expect(printDistinctly(value).length).toBeLessThan(80);
});

test('the keys of each longer pair differ, and the longest has the requested length', () => {
  const pairs = similarKeysUpTo(500);
  expect(pairs.filter(([left, right]) => equalBytes(left, right))).toEqual([]);
  expect(Math.max(...pairs.flat().map(({ length }) => length))).toBe(500);
});

test('each range starts before its end', () => {
  expect(awkwardRanges().filter(([start, end]) => compareBytes(start, end) >= 0)).toEqual([]);
});

test('the entries have all awkward values, and no value twice', () => {
  const values = awkwardEntries().map(({ value }) => printDistinctly(value));
  expect(values).toEqual(expect.arrayContaining(awkwardValues().map(printDistinctly)));
  expect(new Set(values).size).toBe(values.length);
});
