import { EXIT, type ExitCode } from '#cli/exit-codes';
import { print, printError, printUnwrapped } from '#cli/print';
import { hideProgress, showInTerminal } from '#cli/progress/progress';
import { waitUntil } from '#cli/progress/waits';
import type { RaftKind } from '#cluster/profiles';
import { shellCommand } from '#grader/shell-command';
import { UsageError } from '#grader/usage-error';
import { quantity } from '#kit/quantity';
import { codeOptions, type EngineCode, type EngineKind, engineOfCluster } from '#operations/engine/engine-code';
import { storeProgram } from '#operations/store-program';
import { connect } from '#server/connect/connect';
import { tryToListen } from '#server/grpc/listen-address';
import { engineTitle } from '#server/leveldb/files/format-file';
import type { LogFormat, LogLevel } from '#server/store-process/log/store-log';
import type { PeerInspection } from '#server/store-process/store-inspection';
import type { ClusterStatus } from '#server/supervisor/cluster-status';
import { type ControlServer, startControlServer } from '#server/supervisor/control-server';
import { LocalCluster } from '#server/supervisor/local-cluster';
import { StartFailed, type StoreUnusable, TooFewStores } from '#server/supervisor/start-failures';
import { StoreChanges } from '#server/supervisor/store-changes';
import type { StoreEnd } from '#server/supervisor/supervised-store';
import { ClusterError } from '#server/system/cluster-error';
import type { Pending } from '#server/system/waiting';

import { Adviser, reasonsOf } from './advice';
import { pendingStart } from './cluster-waits';
import { codeHint } from './code-hints';
import { DEFAULT_DIRECTORY } from './describe-diagnosis';
import { EndedStores } from './ended-stores';
import { RegionNews } from './region-news';
import { ActivityLog } from './status-page/activity-log';
import { SampleLoad } from './status-page/sample-load';
import { METRICS_PATH, pageAddress, pageRoutes, publicFiles } from './status-page/status-page';
import { type Fault, StoreFaults } from './status-page/store-faults';

/** How to start a cluster: the options of the command line. */
export interface ClusterFlags {
  readonly stores?: number;
  readonly directory: string;
  readonly basePort?: number;
  readonly solution: string;
  readonly assume?: string;
  /** Default: the engine that has written the directory; LevelDB for a new one. */
  readonly engine?: EngineKind;
  readonly replicas?: number;
  /** The maximum size of a region, in bytes. */
  readonly regionSize?: number;
  /** See `LocalClusterOptions`. */
  readonly raft?: RaftKind;
  /** See `LocalClusterOptions`. */
  readonly allowOtherUsers?: boolean;
  /** See `AccessOptions`. It is `--token-file`, if the cluster has no TLS. */
  readonly sharedTokenFile?: string | undefined;
  /** The port of the status page. Default: any free port. */
  readonly statusPort?: number;
  /** The log level of the stores. */
  readonly logLevel?: LogLevel;
  readonly logFormat?: LogFormat;
  /** See `PlaceOptions`. */
  readonly listen?: string;
  readonly advertise?: string;
  /** See `SecurityFiles`. */
  readonly ca?: string;
  readonly cert?: string;
  readonly key?: string;
  readonly tokenFile?: string;
}

/** The region with which a cluster starts. */
const FIRST_REGION_ID = 1;
/** The minimum interval between two printed summaries of the regions. */
const NEWS_MS = 5_000;

/** Runs stores as processes until it is told to stop, or cannot continue. */
export class ClusterSession {
  private readonly cluster: LocalCluster;
  private readonly engine: EngineCode;
  private readonly changes: StoreChanges;
  private readonly news = new RegionNews();
  private readonly log = new ActivityLog(() => Date.now());
  private readonly load = new SampleLoad((timeoutMs) => connect({ directory: this.flags.directory, timeoutMs }));
  private readonly ended: EndedStores;
  private readonly adviser: Adviser;
  private readonly timers = new Set<NodeJS.Timeout>();
  private state: 'starting' | 'electing' | 'up' | 'stopping' = 'starting';
  private leader: { storeId: number; term: number } | undefined;
  private end: (code: ExitCode) => void = () => undefined;
  private control: ControlServer | undefined;
  private hasStopped!: () => void;
  /** Completes when all stores have stopped. */
  private readonly stopped = new Promise<void>((resolve) => (this.hasStopped = resolve));

  constructor(private readonly flags: ClusterFlags) {
    const events = {
      leads: (storeId: number, term: number, region: PeerInspection) => this.leads(storeId, term, region),
      output: (storeId: number, line: string) => printUnwrapped(`store ${storeId} | ${line}`),
      waits: print,
      adopted: (options: readonly string[]) => print(`Taken from the running stores: ${options.join(' ')}`),
      notStarted: (error: StoreUnusable | StartFailed) => this.ended.notStarted(error),
      ended: (storeId: number, how: StoreEnd) => void this.storeEnded(storeId, how),
    };
    const log = { level: flags.logLevel ?? 'info', format: flags.logFormat ?? 'text' } as const;
    this.engine = engineOfCluster(flags.directory, flags);
    this.cluster = explained(
      () =>
        new LocalCluster({
          ...flags,
          security: flags,
          log,
          regionMaxBytes: flags.regionSize,
          program: storeProgram(flags.solution, { assume: flags.assume, engine: this.engine }),
          events,
        }),
    );
    this.adviser = new Adviser(printError, {
      code: { options: codeOptions(flags), hasEngine: this.engine.name !== 'level' },
    });
    this.ended = new EndedStores({
      cluster: this.cluster,
      solution: flags.solution,
      later: (delayMs, act) => this.later(delayMs, act),
      isStopping: () => this.state === 'stopping',
      restarted: (storeId) => this.log.store('started', storeId),
      advise: (options) => this.advise(options),
    });
    this.changes = new StoreChanges(this.cluster, {
      joined: (storeId) => {
        this.log.store('joined', storeId);
        print(`store ${storeId} joined: ${this.cluster.addresses.get(storeId)}, process ${this.cluster.pid(storeId)}.`);
      },
      left: (storeId) => {
        this.log.store('left', storeId);
        print(`store ${storeId} has left. Its regions are on other stores.`);
        if (this.cluster.addresses.size === 0) this.end(EXIT.pass);
      },
    });
  }

  async run(): Promise<ExitCode> {
    const ended = new Promise<ExitCode>((resolve) => (this.end = resolve));
    const interrupt = (): void => this.end(EXIT.pass);
    // Use `on`, not `once`: Ctrl-C arrives twice, from the terminal and from npm. The second signal must not kill the
    // process.
    process.on('SIGINT', interrupt).on('SIGTERM', interrupt);
    const { size } = this.cluster.addresses;
    const { solution, directory } = this.flags;
    const engine = this.engine.name === 'level' ? '' : ` and ${engineTitle(this.engine.name)}`;
    print(`Starting ${quantity(size, 'store')} with the code of ${solution}${engine}, data in ${directory} …`);
    const starting = this.start();
    const code = await Promise.race([ended, starting]);
    return this.stop(code ?? (await ended));
  }

  /**
   * Starts the stores.
   * @returns an exit code if they failed to start; otherwise `undefined`
   */
  private async start(): Promise<ExitCode | undefined> {
    await this.checkStatusPort();
    try {
      showInTerminal('Waiting for the stores to start');
      await this.cluster.start().finally(hideProgress);
    } catch (error) {
      if (this.state === 'stopping') return undefined;
      if (error instanceof TooFewStores) return this.explain(error);
      if (error instanceof ClusterError) throw new UsageError(error.message);
      if (error instanceof StartFailed) return this.ended.complain(error.storeId, error.failure, error.message);
      throw error;
    }
    for (const [storeId, address] of this.cluster.addresses)
      if (!this.ended.has(storeId)) print(`store ${storeId}  ${address}  process ${this.cluster.pid(storeId)}`);
    this.control = await this.serveControl();
    this.changes.resume();
    // The stores may know stores of other machines that the directory has not recorded yet.
    const status = await this.cluster.status();
    if (reasonsOf(status).length > 0) this.adviser.advise(status);
    if (this.cluster.others.addresses.size > 0) return this.meetOthers();
    this.state = 'electing';
    if (this.leader !== undefined) this.announce(this.leader);
    else await this.untilServing();
    return undefined;
  }

  /** Says why the start has failed, and what to do. */
  private explain({ errors, status }: TooFewStores): ExitCode {
    for (const error of errors) this.ended.notStarted(error);
    this.adviser.advise(status, { isRunning: false });
    // The solution's own engine can make an intact disk look damaged.
    if (this.engine.name !== 'level' && errors.every(({ kind }) => kind === 'damaged'))
      for (const line of codeHint(this.cluster.record.solution)) printError(line);
    return errors[0] instanceof StartFailed ? EXIT.failed : EXIT.usage;
  }

  private async advise(options: { readonly isRunning: boolean }): Promise<void> {
    const status = await this.cluster.status();
    if (this.state !== 'stopping') this.adviser.advise(status, options);
  }

  /** Polls until the cluster is up. The leaders may be on other machines, so no local event signals that. */
  private async meetOthers(): Promise<undefined> {
    this.state = 'up';
    this.later(NEWS_MS, () => this.printNews());
    const status = await this.untilServing();
    if (status === undefined) return undefined;
    const machines = status.stores.filter(({ state }) => state === 'up');
    print(`Up: ${quantity(machines.length, 'store')} on several machines. Press Ctrl-C to stop those of this one.\n`);
    print(`Watch it: ${pageAddress(this.control!)}\n`);
    return undefined;
  }

  /**
   * Says what is missing until every key is served. It never gives up: the missing stores may start at any time.
   * @returns `undefined` if the cluster stops first
   */
  private untilServing(): Promise<ClusterStatus | undefined> {
    let status: ClusterStatus;
    const look = async (): Promise<Pending | { result: ClusterStatus | undefined }> => {
      status = await this.cluster.status();
      if (this.state === 'stopping') return { result: undefined };
      return (await pendingStart(status)) ?? { result: status };
    };
    const say = (line: string): void => {
      print(line);
      this.adviser.advise(status);
    };
    return waitUntil(look, { say, patienceMs: Infinity });
  }

  /** @throws UsageError if the port of the status page cannot be used. Called before any store starts. */
  private async checkStatusPort(): Promise<void> {
    const { statusPort } = this.flags;
    if (statusPort === undefined) return;
    await tryToListen({ host: '127.0.0.1', port: statusPort }).catch((error: Error) => {
      throw new UsageError(`--status-port ${statusPort}: ${error.message}`);
    });
  }

  private serveControl(): Promise<ControlServer> {
    const faults = new StoreFaults(this.cluster, (fault, storeId) => this.disturbed(fault, storeId));
    const routes = {
      ...pageRoutes(this.cluster, this.log, faults, this.load),
      'GET /status': () => this.cluster.status(),
      'POST /stores': async () => ({ store: await this.changes.add() }),
      'POST /stores/:id/remove': async (storeId: number) => {
        await this.changes.remove(storeId);
        return {};
      },
      'POST /stores/:id/replace': async (storeId: number) => ({ store: await this.changes.replace(storeId) }),
      'POST /stop': async () => {
        this.end(EXIT.pass);
        await this.stopped;
        return {};
      },
    };
    // A fixed port is meant for a monitoring system such as Prometheus, which runs as another user.
    const sharesMetrics = this.flags.statusPort !== undefined || this.flags.allowOtherUsers === true;
    return startControlServer(this.flags.directory, {
      routes,
      files: publicFiles(this.cluster),
      ownerOnly: sharesMetrics ? [] : [METRICS_PATH],
      port: this.flags.statusPort,
    });
  }

  /** Called when the user injects a fault with a button of the status page, or runs `restart-store`. */
  private disturbed(fault: Fault, storeId: number): void {
    if (fault === 'killed') this.news.ended(storeId, performance.now());
    if (fault === 'started') this.ended.delete(storeId);
    this.log.store(fault, storeId);
    print(`store ${storeId} was ${fault === 'started' ? 'restarted' : `${fault} on the status page`}.`);
  }

  private async stop(code: ExitCode): Promise<ExitCode> {
    this.state = 'stopping';
    for (const timer of this.timers) clearTimeout(timer);
    this.changes.close();
    this.load.stop();
    showInTerminal('Waiting for the stores to stop');
    await this.cluster.stop();
    this.hasStopped();
    await this.control?.close();
    if (code === EXIT.pass) print(`Stopped. The data stay in ${this.flags.directory}.`);
    return code;
  }

  private leads(storeId: number, term: number, region: PeerInspection): void {
    this.log.leads(storeId, region);
    const news = this.news.leads(storeId, region, performance.now());
    if (news !== undefined) print(news);
    // Report only the first region: with many regions, leaders change too often to print each change.
    if (region.regionId !== FIRST_REGION_ID || (this.state === 'up' && this.news.count > 1)) return;
    if (this.leader !== undefined && this.leader.term >= term) return;
    this.leader = { storeId, term };
    if (this.state !== 'starting') this.announce(this.leader);
  }

  private announce({ storeId, term }: { storeId: number; term: number }): void {
    if (this.state === 'up') return print(`store ${storeId} is leader in term ${term}.`);
    this.state = 'up';
    this.later(NEWS_MS, () => this.printNews());
    const directory =
      this.flags.directory === DEFAULT_DIRECTORY ? '' : `--directory ${shellCommand([this.flags.directory])} `;
    print(
      `Up: store ${storeId} is leader in term ${term}. Press Ctrl-C to stop. The next start continues with the data.\n`,
    );
    print(`  npx typekv kv ${directory}put greeting hello\n  npx typekv kv ${directory}get greeting\n`);
    print(`Watch it: ${pageAddress(this.control!)}\n`);
  }

  private printNews(): void {
    // Resume any pending removal of stores: since the last check, another machine may have joined the cluster, or may
    // have removed one of this machine's stores. Without TLS, this check is also how a first machine learns of a join.
    this.changes.resume();
    // Print no summary if the cluster spans several machines: this process does not know the remote leaders.
    const summary = this.cluster.others.addresses.size > 0 ? undefined : this.news.summary();
    if (summary !== undefined) print(summary);
    this.later(NEWS_MS, () => this.printNews());
  }

  private async storeEnded(storeId: number, end: StoreEnd): Promise<void> {
    if (this.state === 'stopping') return;
    this.news.ended(storeId, performance.now());
    this.log.store(end.signal === null ? 'ended' : 'killed', storeId);
    const code = await this.ended.ended(storeId, end);
    if (code !== undefined) this.end(code);
  }

  private later(delayMs: number, act: () => void): void {
    const timer = setTimeout(() => {
      this.timers.delete(timer);
      act();
    }, delayMs);
    this.timers.add(timer);
  }
}

function explained<Result>(make: () => Result): Result {
  try {
    return make();
  } catch (error) {
    throw error instanceof ClusterError ? new UsageError(error.message) : error;
  }
}
