/** Runs a cluster of processes under load and faults, and checks what its clients have seen. */
import { mkdtempSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';

import { ClusterClient } from '#server/connect/cluster-client';
import { freePorts } from '#server/supervisor/free-ports';
import { LocalCluster } from '#server/supervisor/local-cluster';
import { SchedulerAccess } from '#server/connect/scheduler-access';
import type { StoreProgram } from '#server/supervisor/supervised-store';
import { removeFolder } from '#server/system/files';
import { THIS_SYSTEM } from '#server/system/system';
import { EMPTY_BYTES } from '#kit/bytes';

import { Evidence } from './evidence';
import { FaultInjector } from './fault-injector';
import { type FaultKind, FaultPlan } from './fault-plan';
import { Findings } from './findings';
import { Load } from './load';
import { Network } from './network';
import { Probes } from './probes';
import { recoveries, type Recovery } from './recovery';
import { RegionChanges } from './region-changes';

export interface TortureOptions {
  readonly seconds: number;
  readonly seed: number;
  readonly stores: number;
  /** The number of peers of each region. */
  readonly replicas: number;
  readonly kinds: readonly FaultKind[];
  readonly program: StoreProgram;
  /** Whether to keep the directory even if there are no findings. */
  readonly keep: boolean;
  readonly print: (line: string) => void;
}

export interface TortureResult {
  readonly findings: readonly string[];
  /** The directory of the data and the histories. Deleted at the end if there are no findings, unless `keep` is set. */
  readonly directory: string;
  readonly counts: FaultInjector['counts'];
  readonly changes: RegionChanges;
  readonly operations: number;
  readonly transactions: number;
  /** The longest time between two commits, in milliseconds. */
  readonly longestGapMs: number;
  readonly recoveries: readonly Recovery[];
  /** The peak memory use of any store, in MiB. Undefined if this system does not report it. */
  readonly memory: number | undefined;
}

/** The maximum region size is small, so that regions split and move all the time. */
const REGION_MAX_BYTES = 50_000;
const WATCH_MS = 1_000;
/**
 * If a key is unavailable for this long while all stores run, the cluster has failed to recover. It is long enough for
 * a busy machine.
 */
const RECOVERY_MS_MAX = 60_000;

export class Torture {
  private readonly directory = mkdtempSync(join(tmpdir(), 'typekv-torture-'));
  private readonly evidence = new Evidence(this.directory);
  private readonly startedAt = performance.now();
  private readonly findings = new Findings((line) => this.report(line));
  private readonly changes = new RegionChanges();
  private memory: number | undefined;
  private isOver = false;
  /** Set during cleanup. After an interrupt, operations are still in flight, and their errors must be ignored. */
  private isCleaning = false;
  private starting: Promise<void> | undefined;
  private readonly closing: (() => void | Promise<void>)[] = [];

  constructor(private readonly options: TortureOptions) {}

  async run(): Promise<TortureResult> {
    const { seconds, seed, stores, replicas, kinds, program } = this.options;
    const basePort = await freePorts(stores);
    const network = await Network.open(
      new Map(Array.from({ length: stores }, (_, i) => [i + 1, `127.0.0.1:${basePort + i}`])),
    );
    this.closing.push(() => network.close());
    const cluster: LocalCluster = new LocalCluster({
      directory: this.directory,
      stores,
      replicas,
      basePort,
      program,
      regionMaxBytes: REGION_MAX_BYTES,
      addressesFrom: (storeId) => network.addressesFrom(storeId),
      events: {
        leads: (storeId, term) => this.log(`store ${storeId} leads a region in term ${term}`),
        output: (storeId, line) => this.log(`store ${storeId} | ${line}`),
        ended: (storeId, end) => !this.isOver && injector.ended(storeId, end),
        notStarted: ({ message }) => this.findings.add(message),
      },
    });
    const { findings } = this;
    const now = (): number => this.now();
    const members = [...cluster.addresses].map(([storeId, address]) => ({
      storeId,
      access: new SchedulerAccess([address], ONE_TRY),
    }));
    this.closing.push(() => members.forEach(({ access }) => access.close()));
    const scheduler = (): Promise<number | undefined> =>
      Promise.any(members.map(({ storeId, access }) => access.client.timestamp().then(() => storeId))).catch(
        () => undefined,
      );
    const injector = new FaultInjector({
      cluster,
      network,
      scheduler,
      findings,
      report: (line) => this.report(line),
      log: (line) => this.log(line),
      now,
    });
    this.closing.push(async () => {
      injector.stop();
      await cluster.stop();
      // Wait for an interrupted start: it may still spawn processes.
      await this.starting?.catch(() => undefined);
      await cluster.stop();
    });
    if (this.isCleaning) throw new Error('interrupted before the cluster was started');
    await (this.starting = cluster.start());
    this.report(`${stores} stores run`);

    const client = new ClusterClient(cluster.record);
    this.closing.push(() => client.close());
    const load = new Load(client, seed, findings);
    await load.start();
    const probes = new Probes(client.keys(), now);
    probes.start();
    const watching = this.watch(cluster, client);
    // Avoid an unhandled rejection: after an interrupt, the client is closed and this promise is never awaited.
    watching.catch(() => undefined);

    const plan = new FaultPlan({ seed, stores, kinds });
    const end = this.now() + seconds * 1_000;
    for (let number = 0; this.now() < end; number++) {
      const fault = plan.fault(number);
      await injector.inject(fault);
      await this.recovers(probes);
      await sleep(fault.calmMs);
    }
    await this.recovers(probes);
    this.report('no more faults; checking what the clients have seen');
    await load.stop();
    await probes.stop();
    await load.check();
    this.isOver = true;
    await watching;
    if (this.options.keep || findings.messages.length > 0) this.evidence.writeHistories(load);
    return {
      findings: findings.messages,
      directory: this.directory,
      counts: injector.counts,
      changes: this.changes,
      operations: load.operations,
      transactions: load.transfers.transactions.filter(({ status }) => status === 'committed').length,
      longestGapMs: load.transfers.longestGapMs,
      recoveries: recoveries(injector.killedAt, probes.answers, injector.absences, replicas),
      memory: this.memory,
    };
  }

  /** Stops everything. The data stay if there are findings, or if `keep` is set. */
  async cleanUp(): Promise<void> {
    this.isOver = true;
    const isKept = this.options.keep || this.findings.messages.length > 0;
    this.isCleaning = true;
    for (const close of this.closing.reverse()) await close();
    if (!isKept) removeFolder(this.directory);
  }

  private async recovers(probes: Probes): Promise<void> {
    if (await probes.allAnswer(RECOVERY_MS_MAX)) this.log('all keys have answers');
    else
      this.findings.add(`${this.time()}: some keys have no answer for ${RECOVERY_MS_MAX / 1000} s, and all stores run`);
  }

  private async watch(cluster: LocalCluster, { scheduler }: ClusterClient): Promise<void> {
    while (!this.isOver) {
      const used = [...cluster.addresses.keys()].map(
        (storeId) => (THIS_SYSTEM.peakBytes(cluster.pid(storeId)) ?? 0) / 2 ** 20,
      );
      this.memory = Math.max(this.memory ?? 0, ...used) || undefined;
      const known = await scheduler!.client
        .scanRegions({ startKey: EMPTY_BYTES, endKey: EMPTY_BYTES, limit: 10_000 })
        .catch(() => []);
      this.changes.see(known.map(({ region }) => region));
      await sleep(WATCH_MS);
    }
  }

  private log(line: string): void {
    if (!this.isCleaning) this.evidence.log(`${this.time()} ${line}`);
  }

  private report(line: string): void {
    this.log(line);
    if (!this.isCleaning) this.options.print(shortened(`${this.time()} ${line}`));
  }

  private now(): number {
    return performance.now() - this.startedAt;
  }

  private time(): string {
    return `${(this.now() / 1000).toFixed(1).padStart(6)} s`;
  }
}

/**
 * Client timeouts that allow only one attempt. They are used to find the current scheduler, by asking each member of
 * the scheduler's Raft group separately.
 */
const ONE_TRY = { tryTimeoutMs: 500, timeoutMs: 0 };

const COLUMNS = 80;

/** The first line of the text, truncated to fit a terminal. The log has the full text. */
function shortened(text: string): string {
  const [first = ''] = text.split('\n');
  return first.length > COLUMNS ? `${first.slice(0, COLUMNS - 1)}…` : first;
}
