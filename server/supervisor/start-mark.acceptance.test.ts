import { spawnSync } from 'node:child_process';
import { readdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';

import { folderForFile } from '#harness/testing/fixtures';

import { isClusterStarting, whileStarting } from './start-mark';

const directory = folderForFile();

test('a cluster is starting only during its start', async () => {
  expect(await whileStarting(directory, async () => isClusterStarting(directory))).toBe(true);
  expect([isClusterStarting(directory), readdirSync(directory)]).toEqual([false, []]);
});

test('a cluster that was killed during its start is not starting', () => {
  writeFileSync(join(directory, 'starting.pid'), String(spawnSync(process.execPath, ['--version']).pid));
  expect(isClusterStarting(directory)).toBe(false);
});
