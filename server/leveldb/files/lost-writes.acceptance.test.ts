/**
 * Goal: a database whose log or manifest has lost a synced write is refused, and a healthy one is not. Method: build
 * the states around a log switch from the files of a real database, and cut one file at a time.
 */
import { randomBytes } from 'node:crypto';
import { appendFileSync, readdirSync, readFileSync, rmSync, statSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';

import { folderForTest } from '#harness/testing/fixtures';
import { bytesOf } from '#kit/bytes';
import { crc32c } from '#kit/codec/crc32c';
import { put, SYNC } from '#kit/engines/conformance/engine-helpers';

import { LevelEngine } from '../level-engine';
import { checkFiles } from './check-files';
import { MEMTABLE_BYTES } from './level-log';
import { readSynced, readSyncedLog, SyncedFile } from './synced-file';

let directory: string;

beforeEach(() => (directory = folderForTest()));

const check = (): Promise<number> => checkFiles(directory, readSynced(directory));

function paths(pattern: RegExp): string[] {
  const names = readdirSync(directory).filter((name) => pattern.test(name));
  return names.sort().map((name) => join(directory, name));
}

/**
 * Makes two synced writes after the format record, each in a log of its own. The manifest counts all three, as it does
 * after a compaction.
 * @param isFlushed whether LevelDB has turned the older log into a table
 */
async function writeTwoLogs(isFlushed: boolean): Promise<void> {
  const engine = new LevelEngine({ directory });
  await engine.open();
  await engine.write([{ type: 'put', cf: 'default', key: bytesOf('a'), value: randomBytes(MEMTABLE_BYTES) }], SYNC);
  const beforeFlush = paths(/\.log$|^MANIFEST/).map((path) => [path, readFileSync(path)] as const);
  await engine.write([put('vote', 'new')], SYNC);
  while (paths(/\.log$/).length > 1) await sleep(5);
  await engine.close();
  if (!isFlushed) for (const [path, bytes] of beforeFlush) writeFileSync(path, bytes);
  // A complete record of two bytes, which sets the last sequence number to 3.
  const record = Buffer.from([0, 0, 0, 0, 2, 0, 1, 4, 3]);
  const checksum = crc32c(record, 6);
  record.writeUInt32LE((((checksum >>> 15) | (checksum << 17)) + 0xa282ead8) >>> 0);
  appendFileSync(paths(/^MANIFEST/)[0]!, record);
}

test.each([
  { log: 'the only log', isFlushed: true, index: 0 },
  { log: 'the older log', isFlushed: false, index: 0 },
  { log: 'the newer log', isFlushed: false, index: 1 },
])('$log is named if it is cut, emptied, zeroed or deleted', async ({ isFlushed, index }) => {
  await writeTwoLogs(isFlushed);
  await expect(check()).resolves.toBe(3);
  const path = paths(/\.log$/)[index]!;
  const name = path.slice(directory.length + 1);
  const bytes = readFileSync(path);
  const lengths = [0, 1, 7, 19, 32_768, bytes.length - 1].filter((length) => length < bytes.length);
  for (const rest of [...lengths.map((length) => bytes.subarray(0, length)), Buffer.alloc(bytes.length)]) {
    writeFileSync(path, rest);
    await expect(check()).rejects.toThrow(`${name} is damaged`);
  }
  rmSync(path);
  await expect(check()).rejects.toThrow(`${name} is missing`);
});

test('a manifest that is cut at any length before the end of a flush is refused', async () => {
  await writeTwoLogs(true);
  const [path] = paths(/^MANIFEST/);
  const bytes = readFileSync(path!).subarray(0, -9);
  for (let length = 0; length < bytes.length; length++) {
    writeFileSync(path!, bytes.subarray(0, length));
    await expect(check()).rejects.toMatchObject({ name: 'Damage' });
  }
});

test('the first write of a log may be cut off if it was not acknowledged', async () => {
  await writeTwoLogs(false);
  const [, newer] = paths(/\.log$/);
  const synced = new SyncedFile(directory);
  synced.record(2, 3);
  synced.close();
  for (const length of [statSync(newer!).size - 1, 0]) {
    writeFileSync(newer!, readFileSync(newer!).subarray(0, length));
    await expect(check()).resolves.toBe(3);
  }
});

test('the number of the log is ignored after an earlier release has recorded a write', async () => {
  await writeTwoLogs(true);
  expect(readSyncedLog(directory)).toBeGreaterThan(0);
  const number = '4'.padStart(16, '0');
  const checksum = crc32c(Buffer.from(number)).toString(16).padStart(8, '0');
  writeFileSync(join(directory, 'SYNCED'), `${number} ${checksum}\n`, { flag: 'r+' });
  expect([readSynced(directory), readSyncedLog(directory)]).toEqual([4, 0]);
});
