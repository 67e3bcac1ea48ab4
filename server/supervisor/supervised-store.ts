import { type ChildProcess, fork } from 'node:child_process';
import { createInterface } from 'node:readline';
import { setTimeout as sleep } from 'node:timers/promises';
import { ClusterError } from '#server/system/cluster-error';
import type { PeerInspection, StoreInspection } from '#server/store-process/store-inspection';
import {
  failureOf,
  type FromStore,
  type StoreFailure,
  type StoreProcessOptions,
  type ToStore,
} from '#server/store-process/store-messages';
import { type Exit, NO_WINDOW, type System, THIS_SYSTEM } from '#server/system/system';
import { GaveUp, waitFor } from '#server/system/waiting';

/** The program of a store's process. */
export interface StoreProgram {
  /** A module that calls `serveStoreProcess` with the options in the first argument of its command line. */
  readonly script: string;
  /** The command-line arguments for the script, which follow the JSON argument with the store's options. */
  readonly words: readonly string[];
  /** Whether the code can compact logs and send snapshots (lab2c). Otherwise the stores keep all entries. */
  readonly compacts: boolean;
  /** Whether the code can split and move regions. Otherwise the cluster has one region and no scheduler. */
  readonly changesRegions: boolean;
  /** Whether the code has PreVote (lab5a). */
  readonly preVote: boolean;
  /** Whether the code can read without the log (lab5b). */
  readonly readsWithoutLog: boolean;
  /** Whether the code has learners and joint configurations (lab5c). */
  readonly jointConsensus: boolean;
  /** The value of `--solution`, unless all code is the reference's. */
  readonly solution?: string | undefined;
  /** The options of Node itself, such as those that load the compiler. */
  readonly execArgv: readonly string[];
  readonly env: NodeJS.ProcessEnv;
}

/** How a process ended. */
export interface StoreEnd {
  /** The error that it reported; undefined if it was stopped or killed. */
  readonly failure: StoreFailure | undefined;
  readonly code: number | null;
  readonly signal: NodeJS.Signals | null;
}

export interface StoreProcessEvents {
  /** Called when the store has initialized its disk. If it throws, the store does not start. */
  readonly initialized: () => void;
  /** Called when the store has learned the identity of its cluster. */
  readonly identified?: (identity: string) => void;
  /** Called when the store becomes the leader of a region, or when a region that it leads changes. */
  readonly leads: (region: PeerInspection) => void;
  readonly output: (line: string) => void;
  /** Called with a line for the user if the start or the stop takes long. */
  readonly waits?: (line: string) => void;
}

/** The timeout of `inspect`, in milliseconds. It is needed because a paused process never answers. */
const INSPECT_TIMEOUT_MS = 2_000;

/**
 * A store that has not stopped after this time is killed, in milliseconds. That loses nothing, because every
 * acknowledged write is on disk.
 */
const STOP_MS = 5_000;

/** The process of one store, as seen by the process that started it. */
export class StoreProcess {
  /** Completes when the process has ended. */
  readonly ended: Promise<StoreEnd>;
  /** Whether `pause` was called, and the process has not continued since. */
  isPaused = false;
  private readonly child: ChildProcess;
  private readonly started: Promise<void>;
  private hasStarted = false;
  /** The progress that the store has last reported during its start. */
  private work: number | undefined;
  private failure: StoreFailure | undefined;
  /** The pending calls of `inspect`. The responses arrive in the same order. */
  private readonly inspecting: ((inspection: StoreInspection) => void)[] = [];

  constructor(
    private readonly options: StoreProcessOptions,
    { script, words, execArgv, env }: StoreProgram,
    private readonly events: StoreProcessEvents,
    private readonly system: System = THIS_SYSTEM,
  ) {
    this.child = fork(script, [JSON.stringify(options), ...words], {
      execArgv: [...execArgv],
      env,
      stdio: ['ignore', 'pipe', 'pipe', 'ipc'],
      ...NO_WINDOW,
    });
    system.endWithThisProcess(this.child);
    this.started = new Promise((resolve) =>
      this.child.on('message', (message: FromStore) => this.hear(message, resolve, events)),
    );
    for (const stream of [this.child.stdout!, this.child.stderr!])
      createInterface({ input: stream }).on('line', events.output);
    // `close` comes after all messages and output of the process.
    this.ended = new Promise((resolve) =>
      this.child.on('close', (code, signal) => resolve(this.endOf({ code, signal }))),
    );
    this.child.on('error', () => undefined);
  }

  get pid(): number {
    return this.child.pid!;
  }

  /**
   * Waits for the store to start. Resolves to `undefined` once it accepts requests, or to its exit status if the
   * process ends first. A store whose start makes no progress is killed.
   */
  async untilStarted(): Promise<StoreEnd | undefined> {
    const what = `store ${this.options.storeId} to load its code and open its data`;
    const advice = `Its process ${this.pid} was paused or stuck, and is now killed.`;
    try {
      const outcome = Promise.race([this.started.then(() => undefined), this.ended]);
      return await waitFor(outcome, () => ({ what, progress: this.work }), { say: this.events.waits, advice });
    } catch (error) {
      if (!(error instanceof GaveUp)) throw error;
      this.failure = { name: 'GaveUp', code: undefined, message: error.message, stack: undefined };
      await this.kill();
      return this.ended;
    }
  }

  /** Resolves to the exit status if the process ends in this time, and to `undefined` otherwise. */
  async endWithin(durationMs: number): Promise<StoreEnd | undefined> {
    return durationMs === 0 ? undefined : Promise.race([this.ended, sleep(durationMs, undefined, { ref: false })]);
  }

  /** The state of the store; `undefined` if its process has ended, or does not answer in time. */
  async inspect(): Promise<StoreInspection | undefined> {
    if (!this.child.connected) return undefined;
    const answered = new Promise<StoreInspection>((resolve) => this.inspecting.push(resolve));
    // The user may resume the process with `kill -CONT`.
    if (this.isPaused) void answered.then(() => (this.isPaused = false));
    this.child.send({ kind: 'inspect' } satisfies ToStore, () => undefined);
    let timer: NodeJS.Timeout | undefined;
    const late = new Promise<undefined>(
      (resolve) => (timer = setTimeout(() => resolve(undefined), INSPECT_TIMEOUT_MS)),
    );
    return Promise.race([answered, this.ended.then(() => undefined), late]).finally(() => clearTimeout(timer));
  }

  get hasEnded(): boolean {
    return this.child.exitCode !== null || this.child.signalCode !== null;
  }

  /** Stops the store, or kills it if it does not react. Completes when its process has ended. */
  async stop(): Promise<void> {
    // Resume first, because a paused process would never read the message.
    this.resume();
    if (this.child.connected) this.child.send({ kind: 'stop' } satisfies ToStore, () => undefined);
    const what = `store ${this.options.storeId} to stop`;
    const advice = 'Its process is killed. Every acknowledged write is on disk.';
    await waitFor(this.ended, () => ({ what }), { patienceMs: STOP_MS, advice }).catch(({ message }: Error) => {
      this.events.waits?.(message);
      return this.kill();
    });
  }

  /** Kills the process immediately, as `kill -9` does. */
  async kill(): Promise<void> {
    this.child.kill('SIGKILL');
    await this.ended;
  }

  /**
   * Suspends the process. Does nothing if it has ended.
   * @throws ClusterError if this system cannot pause a process
   */
  pause(): void {
    const reason = this.system.whyNot('pause');
    if (reason !== undefined)
      throw new ClusterError(`A store cannot be paused here: ${reason}. Kill and restart it instead.`);
    this.system.pause(this.child);
    this.isPaused = true;
  }

  /** Does nothing if the process is not paused. */
  resume(): void {
    this.system.resume(this.child);
    this.isPaused = false;
  }

  /**
   * Determines how the process ended. On Windows, a kill and an uncaught error can have the same exit code. A started
   * store reports every error in a message, so its exit without one can be a kill. Before the start, errors may go
   * unreported, so no kill is assumed.
   */
  private endOf(exit: Exit): StoreEnd {
    const { failure, hasStarted } = this;
    return { failure, code: exit.code, signal: this.system.signalOf(exit, failure !== undefined || !hasStarted) };
  }

  private hear(message: FromStore, started: () => void, events: StoreProcessEvents): void {
    this.hasStarted ||= message.kind === 'started';
    if (message.kind === 'initialized') this.record(events);
    else if (message.kind === 'identified') events.identified?.(message.identity);
    else if (message.kind === 'starting') this.work = message.work;
    else if (message.kind === 'started') started();
    else if (message.kind === 'leads') events.leads(message.region);
    else if (message.kind === 'inspection') this.inspecting.shift()?.(message.inspection);
    else this.failure = message.failure;
  }

  private record({ initialized }: StoreProcessEvents): void {
    try {
      initialized();
      this.child.send({ kind: 'recorded' } satisfies ToStore, () => undefined);
    } catch (error) {
      this.failure = failureOf(error);
      this.child.kill('SIGKILL');
    }
  }
}
