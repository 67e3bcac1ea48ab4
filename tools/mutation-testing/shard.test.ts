import { parseShard, takeShard } from './shard';

const ITEMS = Array.from({ length: 23 }, (_, i) => i);

test.each([1, 2, 5, 23, 30])('%i shards together have each item exactly once, and about equally many', (count) => {
  const shards = Array.from({ length: count }, (_, i) => takeShard(ITEMS, parseShard(`${i + 1}/${count}`)));
  expect(shards.flat().sort((a, b) => a - b)).toEqual(ITEMS);
  const sizes = shards.map(({ length }) => length);
  expect(Math.max(...sizes) - Math.min(...sizes)).toBeLessThanOrEqual(1);
});

test('without a shard, all items are taken', () => {
  expect(takeShard(ITEMS)).toEqual(ITEMS);
});

test.each(['0/2', '3/2', '1/0', '2', '1/2/3', '-1/2', '1.5/2', ''])('the shard "%s" is refused', (text) => {
  expect(() => parseShard(text)).toThrow('Expected K/N');
});
