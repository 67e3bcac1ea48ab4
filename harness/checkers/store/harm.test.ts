import { bytesOf } from '#kit/bytes';
import type { WriteBatch } from '#kit/engine';
import type { Region } from '#kit/wire/meta';
import type { HardState } from '#kit/wire/raft';

import { type StoredLog, isHarmfulLog, isHarmfulRegion, isHarmfulValue } from './harm';

test('data may be ahead of their applied index, but not behind it', () => {
  const [cf, key] = ['default', bytesOf('k')];
  const later: WriteBatch = [
    { type: 'put', cf, key, value: bytesOf('later') },
    { type: 'delete', cf: 'lock', key },
  ];
  const isHarmful = (value?: Uint8Array): boolean => isHarmfulValue({ cf, key, value }, bytesOf('now'), later);
  expect(isHarmful(bytesOf('later'))).toBe(false);
  expect(isHarmful(bytesOf('earlier'))).toBe(true);
  expect(isHarmful(undefined)).toBe(true);
});

describe('a log', () => {
  const entries = (...indexes: number[]): StoredLog['entries'] => indexes.map((index) => ({ index, term: 2 }));
  const expected = {
    raftState: { hardState: { term: 3, vote: 7, commit: 4 }, lastIndex: 5, lastTerm: 2 },
    applyState: { appliedIndex: 4, truncatedIndex: 2, truncatedTerm: 2 },
    entries: entries(3, 4, 5),
  };
  const isHarmful = (change: Partial<StoredLog>): boolean => isHarmfulLog(expected, { ...expected, ...change });
  const hardState = (change: Partial<HardState>): Partial<StoredLog> => ({
    raftState: { ...expected.raftState, hardState: { ...expected.raftState.hardState, ...change } },
  });

  test('is harmful if it forgets a term or a vote', () => {
    expect(isHarmful(hardState({ term: 2 }))).toBe(true);
    expect(isHarmful(hardState({ vote: 0 }))).toBe(true);
    expect(isHarmful(hardState({ term: 4, vote: 0 }))).toBe(false);
  });

  test('is harmful if an index is too high, and not if it is too low', () => {
    expect([3, 5].map((commit) => isHarmful(hardState({ commit })))).toEqual([false, true]);
    const applied = (appliedIndex: number): boolean =>
      isHarmful({ applyState: { ...expected.applyState, appliedIndex } });
    expect([3, 5].map(applied)).toEqual([false, true]);
  });

  test('is harmful with a gap or an old tail, and not with discarded entries', () => {
    expect(isHarmful({ entries: entries(3, 5) })).toBe(true);
    expect(isHarmful({ entries: entries(3, 4, 5, 6) })).toBe(true);
    expect(isHarmful({ entries: entries(1, 3, 4, 5) })).toBe(false);
  });
});

test('a region is harmful with other keys, other stores or a lower epoch, but not with a higher epoch', () => {
  const expected: Region = {
    id: 1,
    startKey: bytesOf('a'),
    endKey: bytesOf('m'),
    regionEpoch: { version: 2, confVer: 2 },
    peers: [{ id: 11, storeId: 1 }],
  };
  const isHarmful = (change: Partial<Region>): boolean => isHarmfulRegion(expected, { ...expected, ...change });
  expect(isHarmful({ endKey: bytesOf('z') })).toBe(true);
  expect(isHarmful({ peers: [{ id: 11, storeId: 2 }] })).toBe(true);
  expect(isHarmful({ regionEpoch: { version: 1, confVer: 3 } })).toBe(true);
  expect(isHarmful({ regionEpoch: { version: 3, confVer: 2 }, peers: [{ id: 12, storeId: 1 }] })).toBe(false);
});

test('a split may give the id to a right half that begins at the split key and has the new version', () => {
  const region = (start: string, end: string, version = 2): Region => ({
    id: 1,
    startKey: bytesOf(start),
    endKey: bytesOf(end),
    regionEpoch: { version, confVer: 1 },
    peers: [],
  });
  const left = region('a', 'm');
  expect(isHarmfulRegion(left, region('m', 'z'))).toBe(false);
  expect(isHarmfulRegion(left, region('m', ''))).toBe(false);
  expect(isHarmfulRegion(left, { ...region('m', 'z'), id: 2 })).toBe(true);
  expect(isHarmfulRegion(left, region('n', 'z'))).toBe(true);
  expect(isHarmfulRegion(left, region('m', 'm'))).toBe(true);
  expect(isHarmfulRegion(left, region('m', 'z', 1))).toBe(true);
  expect(isHarmfulRegion(region('m', ''), region('', 'm'))).toBe(true);
});
