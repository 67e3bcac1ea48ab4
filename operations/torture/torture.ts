/** Runs a cluster of processes under load and faults, and checks what its clients have seen. */
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';

import type { EngineKind } from '#operations/engine/engine-code';
import { showInTerminal } from '#cli/progress/progress';
import type { ClusterClient } from '#server/connect/cluster-client';
import { makeTemporaryFolder, removeFolder } from '#server/system/files';
import { THIS_SYSTEM } from '#server/system/system';
import { EMPTY_BYTES } from '#kit/bytes';
import { quantity } from '#kit/quantity';

import { BackupCheck, connectTo } from './backup-check';
import { Evidence } from './evidence';
import { FaultInjector } from './fault-injector';
import { type FaultKind, FaultPlan, LOSING_KINDS } from './fault-plan';
import { FeedCheck } from './feed-check';
import { Findings } from './findings';
import { checkHealing } from './healing-check';
import { Load } from './load';
import { Commands, StepFailed } from './machines/commands';
import { Machines } from './machines/machines';
import { Places } from './machines/places';
import { useNetwork } from './machines/use-network.js';
import { PauseCheck } from './pause-check';
import { Probes } from './probes';
import { recoveries, type Recovery } from './recovery';
import { RegionChanges } from './region-changes';
import { readSnapshot } from './snapshots';
import { startSqlServer } from './sql-transfers';

export interface TortureOptions {
  readonly seconds: number;
  readonly seed: number;
  readonly stores: number;
  /** The number of peers of each region. */
  readonly replicas: number;
  readonly kinds: readonly FaultKind[];
  /** The values of `--solution`, `--assume` and `--engine`. */
  readonly solution: string;
  readonly assume: string | undefined;
  readonly engine: EngineKind;
  /** Whether the code has what SQL and change feeds need. */
  readonly hasSql: boolean;
  readonly hasFeed: boolean;
  /** Whether to keep the directory even if there are no findings. */
  readonly keep: boolean;
  readonly print: (line: string) => void;
}

export interface TortureResult {
  readonly findings: readonly string[];
  /** The directory of the data and the histories. Deleted at the end if there are no findings, unless `keep` is set. */
  readonly directory: string;
  readonly counts: FaultInjector['counts'];
  readonly injected: ReadonlyMap<FaultKind, number>;
  /** How many of the stores with which the run began have left the cluster. */
  readonly firstStoresGone: number;
  /** The requests that had to succeed while a store was paused, and the splits during these pauses. */
  readonly paused: { readonly requests: number; readonly splits: number };
  readonly sqlTransfers: number;
  readonly feedChanges: number;
  /** The number of keys and rows of the restored export that were compared. */
  readonly restored: number;
  readonly changes: RegionChanges;
  readonly operations: number;
  readonly transactions: number;
  /** The longest time between two commits, in milliseconds. */
  readonly longestGapMs: number;
  readonly recoveries: readonly Recovery[];
  /** The peak memory use of any store, in MiB. Undefined if this system does not report it. */
  readonly memory: number | undefined;
}

/** A run of at least this many seconds completes its first round of faults, even if a slow machine needs longer. */
const WHOLE_ROUND_SECONDS = 300;
const WATCH_MS = 1_000;
/**
 * If a key is unavailable for this long while all stores run, the cluster has failed to recover. It is long enough for
 * a busy machine.
 */
const RECOVERY_MS_MAX = 60_000;

export class Torture {
  private readonly directory = makeTemporaryFolder('typekv-torture-');
  private readonly evidence = new Evidence(this.directory);
  private readonly startedAt = performance.now();
  private readonly findings = new Findings((line) => this.report(line));
  private readonly changes = new RegionChanges();
  private readonly commands = new Commands((line) => this.log(line));
  private readonly places = new Places();
  private readonly pauseCheck = new PauseCheck(this.findings, () => this.clients!.load.sendOnce());
  private readonly feed = new FeedCheck(this.findings);
  private readonly machines: Machines;
  private readonly injector: FaultInjector;
  /** Missing until the cluster is up. */
  private clients: { client: ClusterClient; load: Load; probes: Probes; backup: BackupCheck } | undefined;
  private splitsInPauses = 0;
  private memory: number | undefined;
  private isOver = false;
  /** Set during cleanup. After an interrupt, operations are still in flight, and their errors must be ignored. */
  private isCleaning = false;

  constructor(private readonly options: TortureOptions) {
    const { directory: parent, commands, places, pauseCheck } = this;
    const { solution, assume, engine, kinds } = options;
    // A cluster refuses to remove a store if fewer stores than replicas would remain.
    const replicas = Math.min(options.replicas, options.stores);
    const code = ['--solution', solution, '--engine', engine, ...(assume === undefined ? [] : ['--assume', assume])];
    this.machines = new Machines({ parent, commands, places, replicas, code });
    this.injector = new FaultInjector({
      machines: this.machines,
      network: places.network,
      pauseCheck,
      kinds,
      whileSplitting: async (action) => {
        const before = this.changes.splits;
        await this.clients!.load.whileSplitting(action);
        this.splitsInPauses += this.changes.splits - before;
      },
      report: (line) => this.report(line),
      now: () => this.now(),
    });
  }

  async run(): Promise<TortureResult> {
    if (await this.step(() => this.start())) {
      const { client, load, backup } = this.clients!;
      void this.step(() => this.watch(client));
      // After a fault that could not be ended, stores may be down, and an export would only fail for that reason.
      if (await this.step(() => this.injectFaults())) await this.step(() => backup.export(client));
      await this.check();
      if (this.options.keep || this.findings.messages.length > 0) this.evidence.writeHistories(load);
    }
    return this.result();
  }

  /** Stops everything. The data stay if there are findings, or if `keep` is set. */
  async cleanUp(): Promise<void> {
    this.isOver = true;
    const isKept = this.options.keep || this.findings.messages.length > 0;
    this.isCleaning = true;
    showInTerminal('Stopping the cluster');
    this.clients?.client.close();
    this.places.network.close();
    await this.commands.stop();
    if (!isKept) removeFolder(this.directory);
  }

  private async start(): Promise<void> {
    const { commands, machines, places, findings } = this;
    const { stores, seed, solution, hasSql, hasFeed } = this.options;
    showInTerminal('Starting the cluster and its clients');
    await places.open();
    if (!places.hasManyHosts) this.report('this system has only 127.0.0.1, so all machines share it');
    await machines.start(stores);
    this.report(`${stores} stores run on ${quantity(machines.all.length, 'machine')}`);
    // All clients begin at the first machine, whose stores leave first.
    const { directory } = machines.all[0]!;
    const sqlPort = hasSql ? places.sqlPort('original') : undefined;
    const networkPort = places.network.port;
    if (hasFeed) this.feed.start(commands, directory, solution, networkPort);
    const sqlLogin =
      sqlPort === undefined
        ? undefined
        : await startSqlServer({ commands, directory, port: sqlPort, solution, networkPort });
    useNetwork(networkPort, 'load');
    const client = await connectTo(directory);
    const load = new Load(client, { seed, findings, sqlLogin, observe: this.pauseCheck.observe });
    const probes = new Probes(client.keys(), () => this.now());
    const file = join(this.directory, 'export.jsonl');
    const backup = new BackupCheck({
      commands,
      machines,
      load,
      findings,
      file,
      solution,
      sqlPort: places.sqlPort('restored'),
    });
    this.clients = { client, load, probes, backup };
    await load.start();
    probes.start();
    if (hasFeed) await this.feed.reaches(1n);
  }

  private async injectFaults(): Promise<void> {
    const { seconds, seed, stores, kinds } = this.options;
    const plan = new FaultPlan({ seed, stores, kinds });
    const end = this.now() + seconds * 1_000;
    const faultsMin = seconds >= WHOLE_ROUND_SECONDS ? plan.round.length : 1;
    for (let number = 0; !this.isOver && (this.now() < end || number < faultsMin); number++) {
      const fault = plan.fault(number);
      showInTerminal(`Injecting fault ${number + 1}, and waiting until all keys have answers`);
      await this.injector.inject(fault);
      if (LOSING_KINDS.includes(fault.kind)) await this.requireHealing();
      if (!(await this.clients!.probes.allAnswer(RECOVERY_MS_MAX)))
        throw new StepFailed(
          `${this.time()}: some keys have no answer for ${RECOVERY_MS_MAX / 1000} s, and all stores run`,
        );
      this.log('all keys have answers');
      // The probes know their regions, so they have answers without a scheduler, too. The next fault may need one.
      await this.machines.status();
      await sleep(fault.calmMs);
    }
  }

  /** @throws StepFailed if a store or a client does not recover from lost connections */
  private async requireHealing(): Promise<void> {
    const { client, load } = this.clients!;
    const { network } = this.places;
    const feed = this.options.hasFeed ? this.feed : undefined;
    const log = (line: string): void => this.log(line);
    const report = (line: string): void => this.report(line);
    const problems = await checkHealing({ machines: this.machines, network, client, load, feed, report, log });
    if (problems.length === 0) return;
    // The last checks need working connections to find out whether the data are intact.
    network.closeLost();
    for (const problem of problems) this.findings.add(problem);
    throw new StepFailed('the cluster or a client has not recovered from lost connections');
  }

  private async check(): Promise<void> {
    const { client, load, probes, backup } = this.clients!;
    this.report('no more faults; checking what the clients have seen');
    showInTerminal('Checking the histories, the feed and a restored export');
    await this.step(() => load.stop());
    await this.step(() => probes.stop());
    await this.step(() => load.check());
    if (this.options.hasFeed)
      await this.step(async () => {
        const { timestamp, entries } = await readSnapshot(client);
        await this.feed.reaches(timestamp);
        this.feed.compare(entries);
      });
    await this.step(() => backup.restore());
    this.isOver = true;
  }

  /** Runs a step. Its failure is a finding. @returns whether it succeeded */
  private async step(action: () => Promise<void>): Promise<boolean> {
    try {
      await action();
      return true;
    } catch (error) {
      // This is a bug of TypeKV, which the solution must not be blamed for.
      if (error instanceof TypeError && !this.isCleaning) throw error;
      this.findings.add(error instanceof StepFailed ? error.message : ((error as Error).stack ?? String(error)));
      return false;
    }
  }

  /** Watches the processes, the regions and the timestamps. */
  private async watch({ scheduler }: ClusterClient): Promise<void> {
    for (let last = 0n; !this.isOver; await sleep(WATCH_MS)) {
      for (const message of this.machines.unexpectedEnds()) this.findings.add(message);
      const used = this.machines.stores.map(({ pid }) => ((pid && THIS_SYSTEM.peakBytes(pid)) ?? 0) / 2 ** 20);
      this.memory = Math.max(this.memory ?? 0, ...used) || undefined;
      const known = await scheduler!.client
        .scanRegions({ startKey: EMPTY_BYTES, endKey: EMPTY_BYTES, limit: 10_000 })
        .catch(() => []);
      this.changes.see(known.map(({ region }) => region));
      const timestamp = await scheduler!.client.timestamp().catch(() => undefined);
      if (timestamp !== undefined && timestamp <= last)
        this.findings.add(`the scheduler gave the timestamp ${timestamp} after ${last}`);
      last = timestamp ?? last;
    }
  }

  private result(): TortureResult {
    const { injector, machines } = this;
    const { load, probes, backup } = this.clients ?? {};
    return {
      findings: [...this.findings.messages],
      directory: this.directory,
      counts: injector.counts,
      injected: injector.injected,
      firstStoresGone: machines.firstStores.filter((first) => !machines.stores.some(({ id }) => id === first)).length,
      paused: { requests: this.pauseCheck.requests, splits: this.splitsInPauses },
      sqlTransfers: load?.sql?.acknowledged().length ?? 0,
      feedChanges: this.feed.changes,
      restored: backup?.compared ?? 0,
      changes: this.changes,
      operations: load?.operations ?? 0,
      transactions: load?.transfers.transactions.filter(({ status }) => status === 'committed').length ?? 0,
      longestGapMs: load?.transfers.longestGapMs ?? 0,
      recoveries: recoveries(injector.killedAt, probes?.answers ?? [], injector.absences, this.options.replicas),
      memory: this.memory,
    };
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

const COLUMNS = 80;

/** The first line of the text, truncated to fit a terminal. The log has the full text. */
function shortened(text: string): string {
  const [first = ''] = text.split('\n');
  return first.length > COLUMNS ? `${first.slice(0, COLUMNS - 1)}…` : first;
}
