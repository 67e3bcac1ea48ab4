/**
 * Measures what the stores of a real cluster cost while no client sends requests. The figures are processor time, so
 * other work on the machine changes them only a little.
 */
import { mkdtempSync, readFileSync, readdirSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { storeProgram } from '#operations/store-program';
import { freePorts } from '#server/supervisor/free-ports';
import type { LocalCluster } from '#server/supervisor/local-cluster';

import { startsOf } from './benched-regions';
import { makeDividedCluster } from './divided-cluster';

const STORES = 3;

/** The leaders are even within a minute, unless the machine is busy. */
const BALANCED_MS_MAX = 180_000;
/** The time for regions to hibernate, and for their reports to slow down after the scheduler's last order. */
const SETTLING_MS = 35_000;
const MEASURED_MS = 20_000;

export interface IdleCost {
  /** The processor time of all threads per time: 1 is a whole core. */
  readonly coreShare: number;
  /** How often a thread of the process was given a core. */
  readonly wakeUpsPerSecond: number;
}

/** One run on a cluster with empty regions. Its data is in a temporary directory, which `cleanUp` removes. */
export class IdleBench {
  private readonly directory = mkdtempSync(join(tmpdir(), 'typekv-bench-'));
  private readonly ending = new AbortController();
  private starting: Promise<unknown> | undefined;
  private cluster: LocalCluster | undefined;

  constructor(private readonly regions: number) {}

  /**
   * @returns the cost of each store, that of the scheduler first
   * @throws Error if the machine is too slow
   */
  async run(): Promise<IdleCost[]> {
    const { signal } = this.ending;
    const cluster = await (this.starting = this.start());
    await this.untilBalanced(cluster);
    await sleep(SETTLING_MS, undefined, { signal });
    const { stores, scheduler } = await cluster.status();
    const ids = stores.map(({ id }) => id).sort((left, right) => +(right === scheduler) - +(left === scheduler));
    return Promise.all(ids.map((id) => costOf(cluster.pid(id), signal)));
  }

  /** Stops all processes and removes the data. It also aborts an unfinished run. */
  async cleanUp(): Promise<void> {
    this.ending.abort();
    await Promise.allSettled([this.starting]);
    await this.cluster?.stop();
    rmSync(this.directory, { recursive: true, force: true });
  }

  private async start(): Promise<LocalCluster> {
    this.cluster = await makeDividedCluster({
      directory: this.directory,
      stores: STORES,
      starts: startsOf(this.regions),
      basePort: await freePorts(STORES),
      program: storeProgram('reference'),
    });
    await this.cluster.start();
    return this.cluster;
  }

  /** Waits until each region has a leader, and the scheduler has no reason to move one. */
  private async untilBalanced(cluster: LocalCluster): Promise<void> {
    for (const deadline = performance.now() + BALANCED_MS_MAX; performance.now() < deadline;) {
      const leaders = (await cluster.status()).stores.map((store) => store.leaders);
      const areAll = leaders.reduce((sum, count) => sum + count) === this.regions;
      if (areAll && Math.max(...leaders) - Math.min(...leaders) <= 1) return;
      await sleep(2_000, undefined, { signal: this.ending.signal });
    }
    throw new Error(`the leaders are not balanced after ${BALANCED_MS_MAX / 1_000} s: the machine is too busy`);
  }
}

async function costOf(pid: number, signal: AbortSignal): Promise<IdleCost> {
  const [before, begun] = [usageOf(pid), performance.now()];
  await sleep(MEASURED_MS, undefined, { signal });
  const [after, seconds] = [usageOf(pid), (performance.now() - begun) / 1_000];
  return {
    coreShare: (after.nanoseconds - before.nanoseconds) / 1e9 / seconds,
    wakeUpsPerSecond: (after.timeslices - before.timeslices) / seconds,
  };
}

/** The sums over all threads of a process. See `sched-stats` in the documentation of Linux. */
function usageOf(pid: number): { nanoseconds: number; timeslices: number } {
  const usage = { nanoseconds: 0, timeslices: 0 };
  for (const thread of readdirSync(`/proc/${pid}/task`)) {
    const [running, , timeslices] = readFileSync(`/proc/${pid}/task/${thread}/schedstat`, 'utf8').split(' ');
    usage.nanoseconds += Number(running);
    usage.timeslices += Number(timeslices);
  }
  return usage;
}
