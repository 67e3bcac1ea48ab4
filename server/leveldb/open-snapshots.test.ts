import { ClassicLevel } from 'classic-level';

import { afterTest, folderForTest } from '#harness/testing/fixtures';
import { bytesOf } from '#kit/bytes';
import { encodeColumnFamilyKey } from '#kit/codec/column-family-key';

import type { Database } from './level-database';
import { OpenSnapshots } from './open-snapshots';

const KEY = encodeColumnFamilyKey('default', bytesOf('a'));
const VALUE = Uint8Array.of(1);

let database: Database;

beforeEach(async () => {
  database = new ClassicLevel(folderForTest(), { keyEncoding: 'view', valueEncoding: 'view' });
  afterTest(() => database.close());
  await database.put(KEY, VALUE);
});

test('after a small write, compactions keep no version for an open snapshot, and it reads the same', async () => {
  const snapshots = new OpenSnapshots(database);
  await database.put(KEY, crypto.getRandomValues(new Uint8Array(50_000)));
  const { snapshot } = snapshots.open();
  await database.put(KEY, VALUE);
  snapshots.written(1);
  const all = [Uint8Array.of(0), Uint8Array.of(255)] as const;
  await database.compactRange(...all);
  await database.put(KEY, VALUE);
  await database.compactRange(...all);
  expect(await database.approximateSize(...all)).toBeLessThan(10_000);
  expect((await snapshot.get(KEY))!.length).toBe(50_000);
});
