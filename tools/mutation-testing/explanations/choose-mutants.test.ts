import { evenSample } from './choose-mutants';

const ITEMS = Array.from({ length: 103 }, (_, i) => i);

test('without a seed, a sample takes the middle of each interval', () => {
  expect(evenSample([0, 1, 2, 3, 4, 5, 6, 7, 8], 3)).toEqual([1, 4, 7]);
});

test('a seed always draws the same sample, and many seeds together draw every item', () => {
  const samples = Array.from({ length: 100 }, (_, i) => evenSample(ITEMS, 10, `commit ${i}`));
  expect(samples[7]).toEqual(evenSample(ITEMS, 10, 'commit 7'));
  expect(samples.filter((sample) => new Set(sample).size !== 10)).toEqual([]);
  expect(new Set(samples.flat())).toEqual(new Set(ITEMS));
});
