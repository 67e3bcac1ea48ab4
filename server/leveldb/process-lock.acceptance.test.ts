import { rmSync, statSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';

import { folderForTest } from '#harness/testing/fixtures';
import { isLocked } from './level-error';
import { takeLock } from './process-lock';

let folder: string;
beforeEach(() => (folder = folderForTest()));

test('a lock is refused while it is held, and is free after its release', async () => {
  const first = await takeLock(folder);
  expect(await takeLock(folder).catch(isLocked)).toBe(true);
  await first.release();
  await (await takeLock(folder)).release();
});

test('the users who may write other new files may also take the lock', async () => {
  const umask = process.umask(0o002);
  try {
    writeFileSync(join(folder, 'other'), '');
    await (await takeLock(folder)).release();
  } finally {
    process.umask(umask);
  }
  expect(statSync(join(folder, 'LOCK')).mode).toBe(statSync(join(folder, 'other')).mode);
});

test('a lock can be released after its folder was removed', async () => {
  const lock = await takeLock(folder);
  rmSync(folder, { recursive: true });
  await expect(lock.release()).resolves.toBeUndefined();
});
