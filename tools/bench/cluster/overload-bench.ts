/** Measures the capacity of a real cluster, and then what it completes if a client offers a multiple of that. */
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';

import { storeProgram } from '#operations/store-program';
import { bytesOf, concatBytes } from '#kit/bytes';
import { connect, type Data, NotCommitted, Unavailable } from '#server/connect/connect';
import { freePorts } from '#server/supervisor/free-ports';
import type { LocalCluster } from '#server/supervisor/local-cluster';
import { inTurns } from '#tools/bench/comparison';

import { type Keys, RAW_KEYS, REGION_STARTS, TRANSACTION_KEYS } from './benched-regions';
import { closedLoop, emptyTally } from './closed-loop';
import { makeDividedCluster } from './divided-cluster';
import { type OpenLoopResult, openLoop } from './open-loop';

const STORES = 3;
const FACTORS = [1, 3, 10];

/** The number of concurrent operations with which the capacity is measured. */
const CLIENTS = 128;

/** The timeout is shorter than a window, so that the queues fill up and requests expire within it. */
const TIMEOUT_MS = 2_000;

/** How long the regions of the new cluster may take to elect their leaders. */
const START_MS = 60_000;

/**
 * The values are large, so that the stores limit the capacity. With small ones, this process could not even start ten
 * times as many requests as they answer.
 */
const VALUE = new Uint8Array(32 * 1024).fill(0x76);

const MANY_KEYS = 2_000;
const SAMPLE_MS = 250;

export interface OverloadFigure extends OpenLoopResult {
  /** The wanted load, as a multiple of the capacity. */
  readonly factor: number;
  /** The operations that failed, and were certainly not applied. */
  readonly refusals: number;
  /** All other failures, such as writes with an unknown outcome. */
  readonly otherFailures: number;
  /** The resident memory of the largest store. */
  readonly peakMemoryBytes: number;
}

export interface OverloadCase {
  readonly name: string;
  readonly capacityPerSecond: number;
  readonly figures: readonly OverloadFigure[];
}

type Operate = (i: number) => Promise<unknown>;

/** One run. All data is in a temporary directory, which `cleanUp` removes. */
export class OverloadBench {
  private readonly directory = mkdtempSync(join(tmpdir(), 'typekv-bench-'));
  private readonly ending = new AbortController();
  private running: Promise<unknown> | undefined;

  /** @param windowMs the duration of each load */
  constructor(private readonly windowMs: number) {}

  run(): Promise<OverloadCase[]> {
    return (this.running = this.withCluster());
  }

  /** Stops all processes and removes the data. It also aborts an unfinished run, at the end of its current load. */
  async cleanUp(): Promise<void> {
    this.ending.abort();
    await this.running?.catch(() => undefined);
    rmSync(this.directory, { recursive: true, force: true });
  }

  private async withCluster(): Promise<OverloadCase[]> {
    const { directory } = this;
    const basePort = await freePorts(STORES);
    const program = storeProgram('reference');
    const cluster = await makeDividedCluster({ directory, stores: STORES, starts: REGION_STARTS, basePort, program });
    try {
      await cluster.start();
      await untilServing(directory);
      const database = await connect({ directory, timeoutMs: TIMEOUT_MS });
      return await this.measureAll(cluster, database.raw, database).finally(() => database.close());
    } finally {
      await cluster.stop();
    }
  }

  private async measureAll(cluster: LocalCluster, raw: Data, transactions: Data): Promise<OverloadCase[]> {
    return [
      await this.measure(cluster, 'raw, many keys', putsAndGets(raw, manyKeys(RAW_KEYS))),
      await this.measure(cluster, 'raw, one key', putsAndGets(raw, [bytesOf('hot')])),
      await this.measure(cluster, 'transactions, many keys', putsAndGets(transactions, manyKeys(TRANSACTION_KEYS))),
      await this.measure(cluster, 'transactions, one key', putsAndGets(transactions, [bytesOf('hot')])),
    ];
  }

  /**
   * The capacity falls while the stores fill and LevelDB begins to compact. So the loads first rise and then fall,
   * between two measurements of the capacity, and each figure is the mean of its two windows.
   */
  private async measure(cluster: LocalCluster, name: string, operate: Operate): Promise<OverloadCase> {
    // The first measurement warms the processes up.
    await this.capacity(operate, this.windowMs);
    const before = await this.capacity(operate, this.windowMs);
    const windows: OverloadFigure[] = [];
    for (const factor of inTurns(FACTORS, 2))
      windows.push({ factor, ...(await this.offer(cluster, factor * before, operate)) });
    const after = await this.capacity(operate, this.windowMs);
    const figures = FACTORS.map((factor) => windows.filter((window) => window.factor === factor).reduce(combine));
    return { name, capacityPerSecond: (before + after) / 2, figures };
  }

  private async capacity(operate: Operate, durationMs: number): Promise<number> {
    this.ending.signal.throwIfAborted();
    const tally = emptyTally();
    let next = 0;
    await closedLoop(CLIENTS, durationMs, async () => void (await operate(next++)), tally);
    return (1_000 * tally.operations) / tally.measuredMs;
  }

  private async offer(
    cluster: LocalCluster,
    perSecond: number,
    operate: Operate,
  ): Promise<Omit<OverloadFigure, 'factor'>> {
    this.ending.signal.throwIfAborted();
    const failures = { refusals: 0, otherFailures: 0 };
    const load = openLoop(perSecond, this.windowMs, operate, (error) => {
      if (error instanceof NotCommitted || error instanceof Unavailable) failures.refusals++;
      else failures.otherFailures++;
    });
    let peakMemoryBytes = 0;
    for (let result: OpenLoopResult | undefined; ;) {
      result = await Promise.race([load, sleep(SAMPLE_MS, undefined)]);
      for (const inspection of await Promise.all([...cluster.addresses.keys()].map((id) => cluster.inspect(id))))
        peakMemoryBytes = Math.max(peakMemoryBytes, inspection?.metrics.memoryBytes ?? 0);
      if (result !== undefined) return { ...result, ...failures, peakMemoryBytes };
    }
  }
}

/** The figure of two windows with the same load. */
function combine(first: OverloadFigure, second: OverloadFigure): OverloadFigure {
  return {
    factor: first.factor,
    offeredPerSecond: (first.offeredPerSecond + second.offeredPerSecond) / 2,
    completedPerSecond: (first.completedPerSecond + second.completedPerSecond) / 2,
    refusals: first.refusals + second.refusals,
    otherFailures: first.otherFailures + second.otherFailures,
    peakMemoryBytes: Math.max(first.peakMemoryBytes, second.peakMemoryBytes),
  };
}

/** Waits until each region has answered a read. */
async function untilServing(directory: string): Promise<void> {
  const database = await connect({ directory, timeoutMs: START_MS });
  const reads = [
    ...RAW_KEYS.map(([key]) => database.raw.get(key!)),
    ...TRANSACTION_KEYS.map(([key]) => database.get(key!)),
  ];
  await Promise.all(reads).finally(() => database.close());
}

/** Operations that put and then get each of the keys in turn. */
function putsAndGets(data: Data, keys: Keys): Operate {
  return (i) => {
    const key = keys[Math.floor(i / 2) % keys.length]!;
    return i % 2 === 0 ? data.put(key, VALUE) : data.get(key);
  };
}

/** Distinct keys, of which consecutive ones are in different regions. */
function manyKeys(regions: readonly Keys[]): Keys {
  return Array.from({ length: MANY_KEYS }, (_, i) => concatBytes(regions[i % regions.length]![0]!, bytesOf(`/${i}`)));
}
