/** Goal: a store neither caches nor sends the old values behind a table that LevelDB cannot open. */
import { readdirSync, renameSync } from 'node:fs';
import { join } from 'node:path';

import { TableEngine } from '#cluster/production/table-engine';
import { openSnapshot } from '#cluster/store/snapshots/open-snapshot';
import { sampleRegion } from '#cluster/store/testing/sample-region';
import { afterTest, folderForTest } from '#harness/testing/fixtures';
import { bytesOf } from '#kit/bytes';
import type { WriteBatch } from '#kit/engine';
import { NO_SYNC, put } from '#kit/engines/conformance/engine-helpers';
import { putApplyState, putRegion } from '#kit/store/records';

import { LevelEngine } from './level-engine';

const KEYS = Array.from({ length: 100 }, (_, i) => `key ${100 + i}`);
const UNREADABLE = { code: 'DiskError', message: expect.stringContaining('cannot read: IO error') as string };

let directory: string;
let engine: TableEngine;
let restoreTable: () => void;

/** The next start turns the batch into a table. */
async function writeAndClose(batch: WriteBatch): Promise<void> {
  const disk = new LevelEngine({ directory });
  await disk.open();
  if (batch.length > 0) await disk.write(batch, NO_SYNC);
  await disk.close();
}

beforeEach(async () => {
  directory = folderForTest();
  const applied = putApplyState(7, { appliedIndex: 5, truncatedIndex: 5, truncatedTerm: 2 });
  await writeAndClose([putRegion(sampleRegion()), applied, ...KEYS.map((key) => put(key, 'old'))]);
  await writeAndClose(KEYS.map((key) => put(key, 'new')));
  // LevelDB opens a table when it has written it, so one more start is needed.
  await writeAndClose([]);
  engine = new TableEngine(new LevelEngine({ directory }));
  await engine.open();
  afterTest(() => engine.close());
  const tables = readdirSync(directory).filter((name) => name.endsWith('.ldb'));
  const newest = join(directory, tables.sort().at(-1)!);
  renameSync(newest, `${newest}.hidden`);
  restoreTable = () => renameSync(`${newest}.hidden`, newest);
});

test.each([false, true])(
  'the table in memory keeps nothing of a failed load (descending: %j)',
  async (isDescending) => {
    const firstEntry = (): Promise<unknown> => engine.snapshot().iterator('default', { isDescending }).next();
    await expect(firstEntry()).rejects.toMatchObject(UNREADABLE);
    restoreTable();
    expect(await firstEntry()).toMatchObject({ value: bytesOf('new') });
  },
);

test('a snapshot for another store fails before its first chunk of entries', async () => {
  const { chunks } = await openSnapshot(engine, 7, 100);
  // This chunk has only the region.
  await chunks.next();
  await expect(chunks.next()).rejects.toMatchObject(UNREADABLE);
  expect(engine.openHandles()).toEqual({ snapshots: 0, iterators: 0 });
});
