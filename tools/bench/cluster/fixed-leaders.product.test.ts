/** Goal: the leaders of three real stores go to their places, and a window counts only if they stay there. */
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';

import { storeProgram } from '#operations/store-program';
import { until } from '#operations/torture/machines/commands';
import { freePorts } from '#server/supervisor/free-ports';
import type { LocalCluster } from '#server/supervisor/local-cluster';

import { startsOf } from './benched-regions';
import { makeDividedCluster } from './divided-cluster';
import { FixedLeaders } from './fixed-leaders';

/** The scheduler's store, and then the leader of each region. */
async function leadersOf(cluster: LocalCluster): Promise<(number | null)[]> {
  const { scheduler, regions } = await cluster.status();
  return [scheduler, ...regions.map(({ leader }) => leader)];
}

test('leaders go to their places, a window with an election does not count, and they then return', async () => {
  const directory = mkdtempSync(join(tmpdir(), 'typekv-bench-'));
  const starts = startsOf(4);
  const basePort = await freePorts(3);
  const cluster = await makeDividedCluster({
    directory,
    stores: 3,
    starts,
    basePort,
    program: storeProgram('reference'),
  });
  try {
    await cluster.start();
    const leaders = new FixedLeaders(cluster, directory, starts, new AbortController().signal);
    // The scheduler may still carry out a transfer that it planned before the leaders were even.
    const settled = (): Promise<unknown> =>
      until('no window counts', async () => {
        const window = await leaders.during(() => leadersOf(cluster)).catch(() => undefined);
        return window?.result.includes(null) === false && window.result;
      });
    expect(await settled()).toEqual([1, 2, 3, 1, 2]);

    const restart = async (): Promise<void> => {
      await cluster.kill(1);
      await cluster.startStore(1);
    };
    await expect(leaders.during(restart)).rejects.toThrow(/the leader of .* has changed/);
    expect(await settled()).toEqual([1, 2, 3, 1, 2]);
  } finally {
    await cluster.stop();
    rmSync(directory, { recursive: true, force: true });
  }
});
