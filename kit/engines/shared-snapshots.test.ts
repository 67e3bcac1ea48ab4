/** Goal: the pieces around LevelDB that earlier releases offered work as they did then. */
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';

import { ClassicLevel } from 'classic-level';

import { bytesOf } from '#kit/bytes';
import { encodeColumnFamilyKey } from '#kit/codec/column-family-key';

import { FETCH_BYTES, LevelCursor } from './level-cursor';
import type { Database } from './level-database';
import { LevelView } from './level-view';
import { OpenSnapshots } from './open-snapshots';
import { SharedSnapshots } from './shared-snapshots';

const KEY = encodeColumnFamilyKey('default', bytesOf('a'));
const ENTRY = { key: bytesOf('a'), value: Uint8Array.of(1) };

let database: Database;

beforeEach(async () => {
  const directory = mkdtempSync(join(tmpdir(), 'typekv-shared-'));
  database = new ClassicLevel(directory, { keyEncoding: 'view', valueEncoding: 'view' });
  await database.put(KEY, ENTRY.value);
});

afterEach(async () => {
  await database.close();
  rmSync(database.location, { recursive: true });
});

test('readers between two writes share a snapshot, which stays open until the last of them closes', async () => {
  const snapshots = new SharedSnapshots(database);
  const [one, two] = [snapshots.open(), snapshots.open()];
  await database.put(KEY, Uint8Array.of(2));
  snapshots.written();
  one.close();
  expect(two.snapshot === one.snapshot).toBe(true);
  expect([two, snapshots.open()].map(({ snapshot }) => database.getSync(KEY, { snapshot })![0])).toEqual([1, 2]);
});

test('a view reads from a shared snapshot', async () => {
  const view = new LevelView(database, new SharedSnapshots(database).open(), () => undefined);
  await database.put(KEY, Uint8Array.of(2));
  expect([await view.get('default', ENTRY.key), await view.cursor('default', {}).next()]).toEqual([ENTRY.value, ENTRY]);
});

test('a cursor needs only an iterator', async () => {
  expect(await new LevelCursor(database.iterator({ highWaterMarkBytes: FETCH_BYTES })).next()).toEqual(ENTRY);
});

test('after a small write, compactions keep no version for an open snapshot, and it reads the same', async () => {
  const snapshots = new OpenSnapshots(database);
  await database.put(KEY, crypto.getRandomValues(new Uint8Array(50_000)));
  const { snapshot } = snapshots.open();
  await database.put(KEY, ENTRY.value);
  snapshots.written(1);
  const all = [Uint8Array.of(0), Uint8Array.of(255)] as const;
  await database.compactRange(...all);
  await database.put(KEY, ENTRY.value);
  await database.compactRange(...all);
  expect(await database.approximateSize(...all)).toBeLessThan(10_000);
  expect((await snapshot.get(KEY))!.length).toBe(50_000);
});
