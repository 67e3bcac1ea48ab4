import { equalBytes, textOf } from '#kit/bytes';

import { awkwardKeys, awkwardValues, printDistinctly, similarKeys } from './awkward-data';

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
