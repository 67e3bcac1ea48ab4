import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';

import { storeProgram } from '#operations/store-program';
import type { RaftKind } from '#cluster/profiles';
import { readClusterFile } from '#server/directory/cluster-file';

import { freePorts } from '#server/supervisor/free-ports';
import { LocalCluster } from '#server/supervisor/local-cluster';
import { StoreProcess } from '#server/supervisor/supervised-store';

const directory = mkdtempSync(join(tmpdir(), 'typekv-local-cluster-'));
afterAll(() => rmSync(directory, { recursive: true, force: true }));

test('--raft read-index lasts over restarts, until another kind is named', async () => {
  const options = { directory, stores: 1, basePort: await freePorts(1), program: storeProgram('reference') };
  const stop = jest.spyOn(StoreProcess.prototype, 'stop');
  const hasLeases = async (raft?: RaftKind): Promise<unknown> => {
    const cluster = new LocalCluster({ ...options, raft });
    await cluster.start();
    await cluster.stop();
    const store = stop.mock.contexts.at(-1) as { options: { raft: { readsWithLease: boolean } } };
    return [store.options.raft.readsWithLease, readClusterFile(directory)!.avoidsLeases];
  };
  expect(await hasLeases('read-index')).toEqual([false, true]);
  expect(await hasLeases()).toEqual([false, true]);
  expect(await hasLeases('production')).toEqual([true, undefined]);
});
