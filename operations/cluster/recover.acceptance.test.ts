/** Goal: `recover` says what it cannot know. Method: recover the cluster of a release from one of its three stores. */
import { rmSync } from 'node:fs';
import { join } from 'node:path';

import { afterTest, folderForTest } from '#harness/testing/fixtures';
import { RELEASED_FILES } from '#harness/testing/released-files';
import { readClusterFile, writeClusterFile } from '#server/directory/cluster-file';
import { freePorts } from '#server/supervisor/free-ports';

import { recover } from './recover';

async function recoverWithout(...folders: readonly string[]): Promise<string> {
  const directory = RELEASED_FILES.of('0.7.0').restore(folderForTest(), 'data');
  const port = await freePorts(3);
  const addresses = new Map([1, 2, 3].map((id) => [id, `127.0.0.1:${port + id - 1}`]));
  writeClusterFile(directory, { ...readClusterFile(directory)!, addresses });
  for (const folder of folders) rmSync(join(directory, folder), { recursive: true });
  const write = jest.spyOn(process.stdout, 'write').mockReturnValue(true);
  afterTest(() => write.mockRestore());
  await recover({ directory, solution: 'reference' });
  return write.mock.calls.map(([text]) => String(text)).join('');
}

test('the tables of a listed range are named, with the statement that rebuilds them', async () => {
  expect(await recoverWithout('store-2', 'store-3')).toMatch(/^ {2}ALTER TABLE `\w+`\.`\w+` FORCE;$/m);
});

test('the settings of the new cluster are named, because a lost machine may have had others', async () => {
  expect(await recoverWithout('store-2', 'store-3')).toContain('--replicas 3 --region-size 4KiB');
});

test('an empty list names no table, and promises nothing about a backup', async () => {
  const text = await recoverWithout('scheduler-2', 'scheduler-3');
  expect(text).toContain('older copy');
  expect(text).not.toContain('ALTER TABLE');
});
