import { spawnSync } from 'node:child_process';
import { mkdtempSync, readdirSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';

import { isClusterStarting, whileStarting } from './start-mark';

const directory = mkdtempSync(join(tmpdir(), 'typekv-start-'));

afterAll(() => rmSync(directory, { recursive: true }));

test('a cluster is starting only during its start', async () => {
  expect(await whileStarting(directory, async () => isClusterStarting(directory))).toBe(true);
  expect([isClusterStarting(directory), readdirSync(directory)]).toEqual([false, []]);
});

test('a cluster that was killed during its start is not starting', () => {
  writeFileSync(join(directory, 'starting.pid'), String(spawnSync(process.execPath, ['--version']).pid));
  expect(isClusterStarting(directory)).toBe(false);
});
