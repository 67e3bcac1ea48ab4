/**
 * Goal: a real cluster replaces a store in the way that the option `--raft` selects.
 * Method: remove a store from a cluster of real processes, and watch the roles of the region's members.
 */
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';

import { folderForFile } from '#harness/testing/fixtures';
import { storeProgram } from '#operations/store-program';
import { freePorts } from '#server/supervisor/free-ports';
import { LocalCluster } from '#server/supervisor/local-cluster';
import { StoreChanges } from '#server/supervisor/store-changes';

const directory = folderForFile();

test.each([
  ['production', true],
  ['basic', false],
] as const)('with --raft %s, store 4 has a learner before it replaces store 3: %s', async (raft, expected) => {
  const program = storeProgram('reference');
  const cluster = new LocalCluster({
    directory: join(directory, raft),
    stores: 3,
    basePort: await freePorts(4),
    program,
    raft,
  });
  const changes = new StoreChanges(cluster, { joined: () => undefined, left: () => undefined });
  const learners = new Set<number>();
  try {
    await cluster.start();
    await changes.replace(3);
    for (let isMoved = false; !isMoved; await sleep(50)) {
      const { regions } = await cluster.status();
      for (const region of regions) for (const storeId of region.learners) learners.add(storeId);
      isMoved = regions.length > 0 && regions.every(({ stores }) => stores.join() === '1,2,4');
    }
  } finally {
    changes.close();
    await cluster.stop();
  }
  expect(learners.has(4)).toBe(expected);
});
