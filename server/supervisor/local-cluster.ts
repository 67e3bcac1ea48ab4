import { join } from 'node:path';
import { ClusterError } from '#server/system/cluster-error';
import {
  checkFolders,
  concernsOneStore,
  explainEnd,
  explainStart,
  isProvedOld,
  problemKind,
  type StartFailed,
  type StoreUnusable,
  TooFewStores,
} from './start-failures';
import { diagnose } from './diagnosis';
import { situationOf } from './situation';
import type { ClusterFile, SchedulerRecord, StoreAddresses } from '#server/directory/cluster-record';
import { clusterStatus, type ClusterStatus, type KnownStore, type StoreProblem } from './cluster-status';
import { raftFeatures, type RaftKind } from '#cluster/profiles';
import type { LogOptions } from '#server/store-process/log/store-log';
import { DirectoryRecord } from './directory-record';
import type { AccessOptions } from './local-access';
import { checkPorts } from './listening-places';
import { allAddresses, identityOf } from '#server/directory/network-record';
import { isAnotherCluster, type OtherStores } from './other-stores';
import type { PlaceOptions } from './place-stores';
import { schedulerRecord } from './scheduler-record';
import {
  agreeOnSettings,
  changedOptions,
  type ReportedSettings,
  type SettingOptions,
  settingsOf,
} from './shared-settings';
import { whileStarting } from './start-mark';
import type { PeerInspection, StoreInspection } from '#server/store-process/store-inspection';
import type { SchedulerMemberOptions } from '#server/store-process/store-messages';
import { type StoreEnd, StoreProcess, type StoreProgram } from './supervised-store';
import { removeFolder } from '#server/system/files';

/** The options of a local cluster. Its directory is created if it does not exist. */
export interface LocalClusterOptions extends PlaceOptions, AccessOptions, SettingOptions {
  /** The log of each store, `store-1.log` in the directory. Default: none. */
  readonly log?: Omit<LogOptions, 'file'>;
  readonly program: StoreProgram;
  readonly events?: Partial<ClusterEvents>;
}

export interface ClusterEvents {
  /** A store has become the leader of a region, or the region that it leads has changed. */
  readonly leads: (storeId: number, term: number, region: PeerInspection) => void;
  /** A line that the process of a store has printed. */
  readonly output: (storeId: number, line: string) => void;
  /** A line that says for which store the cluster waits. */
  readonly waits: (line: string) => void;
  /** The options that this machine has taken from the running stores of other machines. */
  readonly adopted: (options: readonly string[]) => void;
  /** Called for a store that failed to start, if the other stores of this machine run anyway. */
  readonly notStarted: (error: StoreUnusable | StartFailed) => void;
  /** The process of a store has ended, without `stop` or `kill`. */
  readonly ended: (storeId: number, end: StoreEnd) => void;
}

/**
 * If other machines run, a start waits this long for their first heartbeats, in milliseconds. These can prove that the
 * directory is an older copy, and then the start fails. A later proof stops the running store.
 */
const PROOF_MS = 1_500;

/**
 * A cluster of store processes on this machine, or the part of a cluster that runs on this machine. Each store has its
 * own directory; they communicate over gRPC.
 */
export class LocalCluster {
  private readonly recorded: DirectoryRecord;
  private readonly processes = new Map<number, StoreProcess>();
  /** The ids of the stores that should run. */
  private readonly shouldRun = new Set<number>();
  /** The ids of the stores that load their code and open their data. */
  private readonly starting = new Set<number>();
  private isStopping = false;
  private raft: RaftKind = 'production';
  /** Why a store has failed, until it starts again. */
  private readonly problems = new Map<number, StoreProblem>();

  /**
   * @throws ClusterError if the directory has another number of stores, if other machines could reach the stores
   *   without TLS, or if the solution lacks the features of `raft`
   */
  constructor(private readonly options: LocalClusterOptions) {
    checkRaft(options);
    this.recorded = new DirectoryRecord(options);
  }

  /** The stores of this machine. */
  get addresses(): StoreAddresses {
    return this.recorded.addresses;
  }

  /** The stores of other machines. */
  get others(): OtherStores {
    return this.recorded.others;
  }

  /** The cluster as its directory records it. */
  get record(): ClusterFile {
    return this.recorded.file;
  }

  /**
   * Starts all stores, and completes when they accept requests. Some may fail because of their own data or code, if the
   * others are still of use. On any other failure, all stores are stopped.
   * @throws ClusterError if a port is taken, the directory is in use, or other machines run with other settings;
   *   StartFailed if the code has stubs; TooFewStores
   */
  async start(): Promise<void> {
    const { directory } = this.options;
    const known = this.recorded.read();
    await checkPorts(this.recorded.listen, (address) => this.holderOf(address, known));
    await this.recorded.prepareToken();
    const running =
      known === undefined ? [] : await whileStarting(directory, () => this.others.settings(identityOf(known)));
    this.recordSettings(known, running);
    const proofMs = running.length > 0 && this.record.initialized.size > 0 ? PROOF_MS : 0;
    const ends = await whileStarting(directory, () =>
      Promise.allSettled([...this.addresses.keys()].map((storeId) => this.startStore(storeId, proofMs))),
    );
    const errors = ends.flatMap((end) => (end.status === 'rejected' ? [end.reason as Error] : []));
    const fatal =
      errors.find((error) => !concernsOneStore(error)) ?? (await this.tooFew(errors.filter(concernsOneStore)));
    if (fatal !== undefined) {
      await this.stop();
      throw fatal;
    }
    for (const error of errors.filter(concernsOneStore)) this.options.events?.notStarted?.(error);
    this.recorded.savePlaces();
  }

  /** Records the settings of this start: those of the running stores, of the command line, or of the last start. */
  private recordSettings(known: ClusterFile | undefined, running: readonly ReportedSettings[]): void {
    const { directory, program, events, raft: given = 'production' } = this.options;
    const { raft = given, ...agreed } = agreeOnSettings(this.options, running);
    this.raft = raft;
    const own = { directory, founders: [...this.addresses.keys()], changesRegions: program.changesRegions };
    const alone = schedulerRecord(known, { ...this.options, ...own });
    this.recorded.begin(known, schedulerRecord(known, { ...agreed, ...own }), program.solution);
    const before = settingsOf({ ...this.record, scheduler: alone }, given);
    const adopted = changedOptions(before, settingsOf(this.record, raft));
    if (adopted.length > 0) events?.adopted?.(adopted);
  }

  /** Names the program that listens on the address of one of this machine's stores. */
  private async holderOf(address: string, known: ClusterFile | undefined): Promise<string> {
    const { directory } = this.options;
    if (known === undefined) return 'another program';
    return (await isAnotherCluster(address, directory, known))
      ? 'a store of another cluster'
      : `another program; the cluster of ${directory} may already be running`;
  }

  private async tooFew(errors: readonly (StoreUnusable | StartFailed)[]): Promise<TooFewStores | undefined> {
    if (errors.length === 0) return undefined;
    const status = await this.status();
    return diagnose(situationOf(status, this.record)).isWorthRunning ? undefined : new TooFewStores(errors, status);
  }

  /** Whether the store has a process, even one that is paused or still starting. */
  hasProcess(storeId: number): boolean {
    return this.processes.get(storeId)?.hasEnded === false;
  }

  /**
   * Starts one store that is not running.
   * @param proofMs see `PROOF_MS`
   * @throws ClusterError, StartFailed
   */
  async startStore(storeId: number, proofMs = 0): Promise<void> {
    if (this.hasProcess(storeId)) throw new ClusterError(`store ${storeId} runs already`);
    this.problems.delete(storeId);
    this.starting.add(storeId);
    this.isStopping = false;
    try {
      await this.launch(storeId, proofMs);
    } catch (error) {
      if (concernsOneStore(error)) this.problems.set(storeId, { kind: error.kind, message: error.message });
      throw error;
    } finally {
      this.starting.delete(storeId);
    }
  }

  private async launch(storeId: number, proofMs: number): Promise<void> {
    const { directory, program, log, events = {} } = this.options;
    checkFolders(storeId, directory, this.record);
    const { network } = this.recorded.places();
    const { identity, initialized, scheduler } = this.record;
    const options = {
      storeId,
      ...(identity !== undefined && { identity }),
      addresses: [...allAddresses({ addresses: this.addresses, network })],
      ...(network && { listen: network.listen.get(storeId)! }),
      ...(network?.security && { security: network.security }),
      localTokenFile: this.record.localTokenFile,
      allowOtherUsers: this.options.allowOtherUsers,
      directory: join(directory, `store-${storeId}`),
      ...(log && { log: { ...log, file: join(directory, `store-${storeId}.log`) } }),
      wasInitialized: initialized.has(storeId),
      ...(scheduler?.regionMaxBytes !== undefined && { regionMaxBytes: scheduler.regionMaxBytes }),
      compacts: this.options.program.compacts,
      raft: raftFeatures(this.raft, this.options.program),
      settings: settingsOf(this.record, this.raft),
      ...(scheduler && { scheduler: this.schedulerOptions(storeId, scheduler) }),
    };
    const store = new StoreProcess(options, program, {
      initialized: () => this.recorded.started(storeId),
      identified: (learned) => this.recorded.identified(learned),
      leads: (region) => events.leads?.(storeId, region.term, region),
      output: (line) => events.output?.(storeId, line),
      waits: (line) => events.waits?.(line),
    });
    this.processes.set(storeId, store);
    // This is the first callback, so the record is written before a stop completes.
    void store.ended.then(({ failure }) => this.recorded.ended(storeId, isProvedOld(failure)));
    const end = (await store.untilStarted()) ?? (await store.endWithin(proofMs));
    if (end !== undefined) throw explainStart(storeId, directory, end);
    // The store was removed while it was starting.
    if (!this.addresses.has(storeId)) return store.stop();
    this.shouldRun.add(storeId);
    void store.ended.then((how) => this.shouldRun.delete(storeId) && this.ended(storeId, how));
  }

  private ended(storeId: number, end: StoreEnd): void {
    if (end.signal === null)
      this.problems.set(storeId, { kind: problemKind(end.failure), message: explainEnd(storeId, end) });
    this.options.events?.ended?.(storeId, end);
  }

  private schedulerOptions(
    storeId: number,
    { founders, initialized, replicas }: SchedulerRecord,
  ): SchedulerMemberOptions {
    const directory = join(this.options.directory, `scheduler-${storeId}`);
    return { founders, directory, wasInitialized: initialized.has(storeId), replicas };
  }

  /**
   * Starts a new store, which joins the running cluster.
   * @param id default: the next unused id
   * @returns the store's id
   * @throws ClusterError, StartFailed
   */
  async addStore(id?: number): Promise<number> {
    const storeId = await this.recorded.add(id);
    try {
      await this.startStore(storeId);
    } catch (error) {
      this.forgetStore(storeId);
      throw error;
    }
    return storeId;
  }

  async stopStore(storeId: number): Promise<void> {
    this.shouldRun.delete(storeId);
    await this.processes.get(storeId)?.stop();
  }

  /** Deletes the data of a store that was removed from the cluster and does not run. */
  deleteStore(storeId: number): void {
    this.forgetStore(storeId);
    for (const kind of ['store', 'scheduler']) removeFolder(join(this.options.directory, `${kind}-${storeId}`));
  }

  /** Records that a store was removed, but keeps its folder. Its id is never reused. */
  forgetStore(storeId: number): void {
    this.problems.delete(storeId);
    this.recorded.forget(storeId);
  }

  /** The process id of a store. */
  pid(storeId: number): number {
    return this.processes.get(storeId)!.pid;
  }

  /** Inspects all stores, and combines their states into the status of the cluster. */
  async status(): Promise<ClusterStatus> {
    for (;;) {
      const inspections = new Map(
        await Promise.all(this.stores().map(async ({ id }) => [id, await this.inspect(id)] as const)),
      );
      if (this.recorded.learn([...inspections.values()].filter((found) => found !== undefined))) continue;
      // List the stores again, because the process id of a remote store is known only after it has answered.
      return this.statusFrom(this.stores().map((store) => ({ ...store, inspection: inspections.get(store.id) })));
    }
  }

  /** All stores that the cluster has ever had, by their ids. */
  stores(): Omit<KnownStore, 'inspection'>[] {
    const { removed = [] } = this.record;
    const ids = [...this.addresses.keys(), ...removed].sort((left, right) => left - right);
    const pidOf = (id: number): number | undefined =>
      this.shouldRun.has(id) ? this.processes.get(id)?.pid : undefined;
    const own = ids.map((id) => ({
      id,
      address: this.addresses.get(id) ?? null,
      process: pidOf(id),
      isStarting: this.starting.has(id),
      isPaused: this.processes.get(id)?.isPaused,
      problem: this.problems.get(id),
    }));
    return [...own, ...this.others.all()].sort((left, right) => left.id - right.id);
  }

  /** The state of a store; `undefined` if it does not run, or does not answer in time. */
  async inspect(storeId: number): Promise<StoreInspection | undefined> {
    if (this.others.has(storeId)) return this.others.inspect(storeId, identityOf(this.record));
    return this.shouldRun.has(storeId) ? this.processes.get(storeId)?.inspect() : undefined;
  }

  statusFrom(known: readonly KnownStore[]): ClusterStatus {
    const status = clusterStatus(this.options.directory, this.record.scheduler?.replicas ?? this.addresses.size, known);
    return this.isStopping ? { ...status, isStopping: true } : status;
  }

  /** Kills a store immediately, as `kill -9` does. */
  async kill(storeId: number): Promise<void> {
    this.shouldRun.delete(storeId);
    await this.processes.get(storeId)?.kill();
  }

  /**
   * Suspends the process of a store until `resume`. The store is not notified.
   * @throws ClusterError on Windows
   */
  pause(storeId: number): void {
    this.processes.get(storeId)?.pause();
  }

  resume(storeId: number): void {
    this.processes.get(storeId)?.resume();
  }

  /** Stops all running stores. */
  async stop(): Promise<void> {
    this.isStopping = true;
    this.shouldRun.clear();
    await Promise.all([...this.processes.values()].map((store) => store.stop()));
  }
}

function checkRaft({ program, raft }: LocalClusterOptions): void {
  if (raft === 'trust-clocks' && !program.readsWithoutLog)
    throw new ClusterError('--raft trust-clocks needs lab5b, which is missing in this solution or has stubs.');
  if (raft !== undefined && raft !== 'basic' && !program.preVote && !program.readsWithoutLog && !program.jointConsensus)
    throw new ClusterError(
      `--raft ${raft} has no effect: lab5a, lab5b and lab5c of this solution are missing or have stubs.`,
    );
}
