/**
 * Measures the performance of a real cluster: three store processes on disk, where a majority syncs every acknowledged
 * write. If etcd is installed, three etcd members run on the same disk. Short windows of all cases alternate, so a
 * change of the machine's speed affects all of them.
 */
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';

import { storeProgram } from '#operations/store-program';
import { ClusterClient } from '#server/connect/cluster-client';
import { LevelEngine } from '#server/leveldb/level-engine';
import { freePorts } from '#server/supervisor/free-ports';
import type { ComparedFigure } from '#tools/bench/comparison';
import { BenchPrograms, isInstalled } from '#tools/bench/programs';

import { type ClusterFigure, alternate } from './alternate';
import { INITIAL_KEYS, REGION_STARTS } from './benched-regions';
import { makeDividedCluster } from './divided-cluster';
import type { EtcdDatabase } from './etcd-database';
import { EtcdMembers, PORTS_PER_MEMBER } from './etcd-members';
import { FixedLeaders } from './fixed-leaders';
import { etcdTarget, type GrpcTarget, H2loadBench, typekvTarget } from './h2load-bench';
import { type Candidate, ETCD, measuredCases } from './measured-cases';
import type { MeasuredDatabase } from './measured-database';
import { TypeKVDatabase } from './typekv-database';
import { UnaryConnection } from './unary-connection';

const STORES = 3;
const WRITERS = 64;

/** The time budget for the setup and all measurements, except those with h2load. */
const TOTAL_MS = 220_000;

export interface ClusterBenchOptions {
  /** Whether to measure etcd, too. Default: whether it is installed. */
  readonly withEtcd?: boolean;
  /** The maximum number of rounds. In each round, every case is measured for one short time window. Default: 3. */
  readonly rounds?: number;
  /** See `AlternateOptions`. Default: false. */
  readonly isBrief?: boolean;
  /** More Node options for each store, for example those of a profiler. */
  readonly execArgv?: readonly string[];
}

export interface ClusterFigures {
  readonly figures: readonly ClusterFigure[];
  /** Synced writes per second of one writer that waits for each write. */
  readonly syncsPerSecond: number;
}

/**
 * One run of the cluster benchmark. All data is in a temporary directory, which `cleanUp` removes after the processes
 * have ended.
 */
export class ClusterBench {
  readonly directory = mkdtempSync(join(tmpdir(), 'typekv-bench-'));
  readonly hasEtcd: boolean;
  private readonly deadline = performance.now() + TOTAL_MS;
  private readonly ending = new AbortController();
  private readonly programs = new BenchPrograms();
  /** The databases that `run` has started. */
  private readonly targets: { etcd?: GrpcTarget; typekv?: GrpcTarget } = {};
  private readonly closers: (() => Promise<void> | void)[] = [];
  /** The running tasks that may start a process. `cleanUp` waits for them. */
  private readonly tasks: Promise<unknown>[] = [];

  constructor(private readonly options: ClusterBenchOptions = {}) {
    this.hasEtcd = options.withEtcd ?? isInstalled('etcd');
  }

  /** @throws Error if the machine is too slow */
  run(): Promise<ClusterFigures> {
    const figures = this.track(this.measure());
    const tooSlow = new Promise<never>((_, reject) => {
      const fail = (): void => reject(new Error('the measurement did not end in time: the machine is too busy'));
      const timer = setTimeout(fail, this.deadline + 5_000 - performance.now());
      this.ending.signal.addEventListener('abort', () => clearTimeout(timer));
    });
    return Promise.race([figures, tooSlow]);
  }

  /** Measures the databases with h2load. Call it after `run`, and only if etcd and h2load are installed. */
  runH2load(): Promise<ComparedFigure[]> {
    const { etcd, typekv } = this.targets;
    return this.track(new H2loadBench(this.programs, this.directory).run([etcd!, typekv!], this.ending.signal));
  }

  /** Stops all processes and removes the data. It also aborts an unfinished run. */
  async cleanUp(): Promise<void> {
    this.ending.abort();
    await this.programs.stop();
    await this.close();
    // Wait until every process that was starting has started or failed.
    await Promise.allSettled(this.tasks);
    await this.close();
    rmSync(this.directory, { recursive: true, force: true });
  }

  private track<Result>(task: Promise<Result>): Promise<Result> {
    this.tasks.push(task);
    return task;
  }

  private async close(): Promise<void> {
    for (const close of [...this.closers].reverse()) await close();
  }

  private async measure(): Promise<ClusterFigures> {
    const { deadline, ending, options } = this;
    const { signal } = ending;
    const { rounds = 3, isBrief = false } = options;
    const syncsPerSecond = await syncedWrites(join(this.directory, 'disk'));
    const basePort = await freePorts(STORES * (1 + PORTS_PER_MEMBER));
    signal.throwIfAborted();
    const [typekv, etcd] = await Promise.all([
      this.track(this.startCluster(basePort)),
      this.hasEtcd ? this.track(this.startEtcd(basePort + STORES)) : undefined,
    ]);
    const candidates = [...(etcd ? [{ name: ETCD, database: etcd }] : []), ...typekv];
    return {
      syncsPerSecond,
      figures: await alternate(measuredCases(candidates), { deadline, signal, rounds, isBrief }),
    };
  }

  private async startCluster(basePort: number): Promise<Candidate[]> {
    const { signal } = this.ending;
    const program = storeProgram('reference', { execArgv: this.options.execArgv });
    const directory = join(this.directory, 'typekv');
    const cluster = await makeDividedCluster({
      directory,
      stores: STORES,
      starts: REGION_STARTS,
      basePort,
      program,
    });
    signal.throwIfAborted();
    this.closers.push(() => cluster.stop());
    await cluster.start();
    const leaders = new FixedLeaders(cluster, directory, REGION_STARTS, signal);
    await leaders.place();
    this.targets.typekv = typekvTarget(cluster, leaders);
    const client = new ClusterClient(cluster.record);
    const unary = new UnaryConnection(cluster.addresses);
    this.closers.push(() => {
      client.close();
      unary.close();
    });
    const database = new TypeKVDatabase(client);
    await fill(database, signal);
    return [
      { name: 'TypeKV, unary calls', database: new TypeKVDatabase(client, unary), leaders },
      { name: 'TypeKV, its own client', database, leaders },
    ];
  }

  private async startEtcd(basePort: number): Promise<EtcdDatabase> {
    const members = new EtcdMembers(this.directory, STORES, basePort);
    this.closers.push(() => members.stop());
    this.targets.etcd = etcdTarget(members);
    const leader = await members.leader();
    await fill(leader, this.ending.signal);
    return leader;
  }
}

async function fill(database: MeasuredDatabase, signal: AbortSignal): Promise<void> {
  const rest = INITIAL_KEYS.values();
  const write = async (): Promise<void> => {
    for (const key of rest) await untilAcknowledged(() => database.put(key), signal);
  };
  await Promise.all(Array.from({ length: WRITERS }, write));
}

/** Retries a put until it is acknowledged. It can time out while regions have no leader yet, or on a busy machine. */
async function untilAcknowledged(put: () => Promise<void>, signal: AbortSignal): Promise<void> {
  for (let isDone = false; !isDone;) {
    signal.throwIfAborted();
    isDone = await put().then(
      () => true,
      () => false,
    );
  }
}

const WRITES = 1_000;
const BYTES = 100;

/** Synced writes per second of one writer that waits for each write. */
async function syncedWrites(directory: string): Promise<number> {
  const engine = new LevelEngine({ directory });
  await engine.open();
  const value = new Uint8Array(BYTES);
  const begun = performance.now();
  for (let i = 0; i < WRITES; i++)
    await engine.write([{ type: 'put', cf: 'default', key: Uint8Array.of(i >> 8, i), value }], { sync: true });
  const perSecond = (WRITES * 1_000) / (performance.now() - begun);
  await engine.close();
  return perSecond;
}
