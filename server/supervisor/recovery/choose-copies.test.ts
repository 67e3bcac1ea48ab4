import { bytesOf } from '#kit/bytes';
import { contains } from '#kit/store/key-range';

import { chooseCopies } from './choose-copies';
import type { RegionCopy } from './region-copies';

interface Sample {
  readonly id: number;
  readonly range: readonly [string, string];
  readonly version?: number;
  readonly storeId?: number;
  readonly lastIndex?: number;
}

function copy({ id, range: [start, end], version = 1, storeId = 1, lastIndex = 9 }: Sample): RegionCopy {
  const peers = [1, 2, 3].map((store) => ({ id: store, storeId: store }));
  const region = { id, startKey: bytesOf(start), endKey: bytesOf(end), regionEpoch: { version, confVer: 1 }, peers };
  return { storeId, region, lastTerm: 6, lastIndex, writes: [] };
}

/**
 * For four sample keys, the chosen copy as `region@store`. `?` is appended if the region has no majority; `-` means
 * that there is no copy.
 */
function sources(copies: readonly RegionCopy[]): string[] {
  const { pieces, lost } = chooseCopies(copies);
  return ['a', 'h', 'n', 'z'].map((key) => {
    const found = pieces.filter(({ range }) => contains(range, bytesOf(key)));
    const isLost = lost.some((range) => contains(range, bytesOf(key)));
    expect(found.length + Number(isLost)).toBe(1);
    return found[0] === undefined
      ? '-'
      : `${found[0].copy.region.id}@${found[0].copy.storeId}${found[0].isWhole ? '' : '?'}`;
  });
}

test('each key is read from the copy with the most up-to-date log, and it is known whether a majority is there', () => {
  const left = [1, 2].map((storeId) => copy({ id: 1, range: ['', 'k'], storeId, lastIndex: 5 + storeId }));
  const right = copy({ id: 7, range: ['k', ''], storeId: 2 });
  expect(sources([...left, right])).toEqual(['1@2', '1@2', '7@2?', '7@2?']);
});

test('a region that was split off wins against an old copy of the whole, wherever it is', () => {
  const old = copy({ id: 1, range: ['', ''], storeId: 1 });
  const middle = copy({ id: 7, range: ['g', 'm'], version: 3, storeId: 2 });
  const first = copy({ id: 9, range: ['', 'b'], version: 2, storeId: 3 });
  expect(sources([old, middle, first])).toEqual(['9@3?', '7@2?', '1@1?', '1@1?']);
});

test('keys without a copy are lost', () => {
  expect(sources([copy({ id: 7, range: ['g', 'm'] })])).toEqual(['-', '7@1?', '-', '-']);
  expect(sources([])).toEqual(['-', '-', '-', '-']);
});
