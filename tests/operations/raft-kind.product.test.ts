import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';

import { folderForFile } from '#harness/testing/fixtures';
import { storeProgram } from '#operations/store-program';
import type { RaftKind } from '#cluster/profiles';

import { freePorts } from '#server/supervisor/free-ports';
import { LocalCluster } from '#server/supervisor/local-cluster';
import { StoreProcess } from '#server/supervisor/supervised-store';

const directory = folderForFile();

test('only --raft trust-clocks turns leases on, and only until the next start', async () => {
  const options = { directory, stores: 1, basePort: await freePorts(1), program: storeProgram('reference') };
  const stop = jest.spyOn(StoreProcess.prototype, 'stop');
  const hasLeases = async (raft?: RaftKind): Promise<boolean> => {
    const cluster = new LocalCluster({ ...options, raft });
    await cluster.start();
    await cluster.stop();
    const store = stop.mock.contexts.at(-1) as { options: { raft: { readsWithLease: boolean } } };
    return store.options.raft.readsWithLease;
  };
  expect(await hasLeases('trust-clocks')).toBe(true);
  expect(await hasLeases()).toBe(false);
  // Version 0.10.0 has written this field for `--raft read-index`.
  const file = join(directory, 'cluster.json');
  writeFileSync(file, JSON.stringify({ ...(JSON.parse(readFileSync(file, 'utf8')) as object), avoidsLeases: true }));
  expect(await hasLeases('read-index')).toBe(false);
});

test('--raft trust-clocks is refused for a solution without lab5b', () => {
  const program = { ...storeProgram('reference'), readsWithoutLog: false };
  expect(() => new LocalCluster({ directory, stores: 1, basePort: 1, program, raft: 'trust-clocks' })).toThrow(
    '--raft trust-clocks needs lab5b',
  );
});
