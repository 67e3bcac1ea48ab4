import { RegionChanges } from './region-changes';

const region = (id: number, ...stores: number[]) => ({
  id,
  startKey: new Uint8Array(0),
  endKey: new Uint8Array(0),
  regionEpoch: undefined,
  peers: stores.map((storeId) => ({ id: storeId, storeId })),
});

test('a new region is a split, and a peer on another store is a move', () => {
  const changes = new RegionChanges();
  changes.see([region(1, 1, 2, 3)]);
  expect(changes).toMatchObject({ splits: 0, moves: 0, regions: 1 });
  changes.see([region(1, 1, 2, 3), region(7, 1, 2, 3)]);
  expect(changes).toMatchObject({ splits: 1, moves: 0, regions: 2 });
  changes.see([region(1, 1, 2, 3, 4), region(7, 1, 2, 3)]);
  changes.see([region(1, 1, 2, 4)]);
  expect(changes).toMatchObject({ splits: 1, moves: 1, regions: 2 });
});
