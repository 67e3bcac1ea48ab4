import { type ChildProcess, fork } from 'node:child_process';
import type { Readable } from 'node:stream';

import { NO_WINDOW } from '#server/system/system';
import type { CpuBudget } from '#harness/workers/pool/cpu-budget';
import { deathOf } from '#harness/workers/pool/death-of';
import { StartWatch } from '#harness/workers/pool/start-watch';
import { type PoolWorker, type TaskEnd, failedStart, overBudget } from '#harness/workers/pool/pool-worker';
import {
  type CpuUse,
  type Death,
  type FromChild,
  SPIN_CPU_SECONDS,
  type ToChild,
  WATCHDOG_DESCRIPTOR,
  WatchdogLines,
  type WatchdogReport,
  isRecord,
} from '#harness/workers/pool/protocol';
import { heapOptions, workerEnvironment } from '#harness/workers/pool/worker-environment';

export interface WorkerOptions<Task, Progress, Result> {
  /** The module that the child runs; it calls `serveTasks`. */
  readonly script: string;
  readonly execArgv: readonly string[];
  readonly maxMemoryMegabytes: number;
  /** CPU time that a task may use, all threads of the child together. */
  readonly cpuSecondsPerTask: number;
  /**
   * After this number of checks without a message from the child's watchdog, the child is killed. There is one check
   * per second. Default: 120.
   */
  readonly silentChecksMax?: number;
  /** Whether `value` is a message that a child may send in answer to `task`. Messages of a child are not trusted. */
  readonly isProgress: (value: unknown, task: Task) => value is Progress;
  readonly isResult: (value: unknown, task: Task) => value is Result;
}

/** A child is stopped if it prints more than this to its real output, bypassing the traced console. */
const MAX_OUTPUT_BYTES = 4_000_000;
const KEPT_STDERR_CHARACTERS = 20_000;

/** The interval at which the parent checks for heartbeats. A busy child's watchdog sends one per second. */
const CHECK_MS = 1_000;
const DEFAULT_SILENT_CHECKS_MAX = 120;

/** How long to wait for the remaining output of a child after it has exited. */
const LAST_WORDS_MS = 1_000;

/** The maximum number of progress messages per task. A child that sends more violates the protocol. */
const MAX_PROGRESS = 100_000;

/** A child process that runs one task at a time. It cannot be reused after it dies. */
export class WorkerProcess<Task, Progress, Result> implements PoolWorker<Task, Progress, Result> {
  private readonly child: ChildProcess;
  private readonly ready: Promise<void>;
  private readonly becomeReady: () => void;
  private state: 'starting' | 'idle' | 'busy' = 'starting';
  private task: Task | undefined;
  private finish: ((end: TaskEnd<Result>) => void) | undefined;
  private onProgress: (progress: Progress) => void = () => undefined;
  private onSpin?: (isSpinning: boolean) => void;
  private death: Death | undefined;
  private end: TaskEnd<Result> | undefined;
  private stderr = '';
  private outputBytes = 0;
  private progressCount = 0;
  private readonly watchdog = new WatchdogLines();
  private silentChecks = 0;
  private readonly start = new StartWatch();
  private isCompiling = false;
  private residentBytes = 0;
  private cpuSeconds = 0;
  private cpuSecondsBefore = 0;
  private budget: CpuBudget | undefined;

  constructor(private readonly options: WorkerOptions<Task, Progress, Result>) {
    this.child = fork(options.script, [String(process.pid)], {
      execArgv: [...options.execArgv, ...heapOptions(options.maxMemoryMegabytes)],
      env: workerEnvironment(),
      stdio: ['ignore', 'pipe', 'pipe', 'ipc', 'pipe'],
      // Traces contain byte arrays, which JSON serialization would not preserve.
      serialization: 'advanced',
      ...NO_WINDOW,
    });
    let becomeReady!: () => void;
    this.ready = new Promise((resolve) => (becomeReady = resolve));
    this.becomeReady = becomeReady;
    this.child.on('message', (message: unknown) => this.receive(message));
    this.child.on('error', (error) => (this.stderr += error.message));
    // The last output of a child often explains its exit, so wait for `close`, which fires after that output. Another
    // process may hold the pipe open and delay `close`, so `exit` starts a timeout.
    this.child.on('close', () => this.exited());
    this.child.on('exit', () => setTimeout(() => this.exited(), LAST_WORDS_MS).unref());
    // A process that could not be started has no streams.
    this.child.stdout?.on('data', (chunk: Buffer) => this.countOutput(chunk));
    this.child.stderr?.on('data', (chunk: Buffer) => {
      this.stderr = (this.stderr + chunk.toString()).slice(-KEPT_STDERR_CHARACTERS);
      this.countOutput(chunk);
    });
    (this.child.stdio?.[WATCHDOG_DESCRIPTOR] as Readable | undefined)?.on('data', (piece: Buffer) =>
      this.hearWatchdog(piece.toString()),
    );
    const checks = setInterval(() => this.checkAlive(), CHECK_MS);
    checks.unref();
    this.child.on('close', () => clearInterval(checks));
  }

  /**
   * Runs `task`, and returns how it ended. Never rejects.
   *
   * @param budget is charged with the task's CPU time; when it is used up, the task ends
   * @param spinCpuSeconds see `SubmitOptions`
   */
  async run(
    task: Task,
    onProgress: (progress: Progress) => void,
    budget?: CpuBudget,
    spinCpuSeconds = SPIN_CPU_SECONDS,
    onSpin?: (isSpinning: boolean) => void,
  ): Promise<TaskEnd<Result>> {
    if (this.end !== undefined) return this.end;
    const end = new Promise<TaskEnd<Result>>((resolve) => (this.finish = resolve));
    this.onProgress = onProgress;
    this.onSpin = onSpin;
    // The process may die, or the task may be abandoned, before the process has started.
    if ((await Promise.race([end, this.ready])) !== undefined || this.gone) return end;
    this.outputBytes = 0;
    this.progressCount = 0;
    this.cpuSecondsBefore = this.cpuSeconds;
    this.task = task;
    this.budget = budget;
    this.state = 'busy';
    this.send({ kind: 'task', task, spinCpuSeconds });
    return end;
  }

  /** CPU time of the child since its last task began; up to a second old. */
  get taskCpuSeconds(): number {
    return this.cpuSeconds - this.cpuSecondsBefore;
  }

  /** Whether the process has ended, or has been killed and will end. */
  get gone(): boolean {
    return this.child.killed || this.child.exitCode !== null || this.child.signalCode !== null;
  }

  /** Asks the child to stop its task early, because the result is no longer needed. */
  abandon(): void {
    if (this.state === 'starting') this.finish?.({ kind: 'broken', message: 'The task was abandoned.' });
    else this.send({ kind: 'abandon' });
  }

  kill(): void {
    if (this.child.pid !== undefined) this.child.kill('SIGKILL');
  }

  private send(message: ToChild<Task>): void {
    if (this.child.connected) this.child.send(message, () => undefined);
  }

  /** Handles a message from the child, after checking that it is allowed in the current state. */
  private receive(message: unknown): void {
    if (this.death !== undefined) return;
    if (!this.mayBeSaid(message)) return this.killFor({ kind: 'protocol', message: describeMessage(message) });
    if (message.kind !== 'progress') this.countCpu(message);
    if (message.kind === 'ready') {
      this.state = 'idle';
      this.becomeReady();
    } else if (message.kind === 'progress') {
      this.onProgress(message.progress);
    } else {
      this.state = 'idle';
      this.finish?.(
        message.kind === 'done'
          ? { kind: 'done', result: message.result }
          : { kind: 'broken', message: message.message },
      );
    }
  }

  private mayBeSaid(message: unknown): message is FromChild<Progress, Result> {
    if (!isRecord(message)) return false;
    const { isProgress, isResult } = this.options;
    switch (message.kind) {
      case 'ready':
        return this.state === 'starting' && isCpuUse(message);
      case 'progress':
        return (
          this.state === 'busy' && ++this.progressCount <= MAX_PROGRESS && isProgress(message.progress, this.task!)
        );
      case 'done':
        return this.state === 'busy' && isCpuUse(message) && isResult(message.result, this.task!);
      case 'broken':
        return this.state === 'busy' && isCpuUse(message) && typeof message.message === 'string';
      default:
        return false;
    }
  }

  private countOutput(chunk: Buffer): void {
    this.outputBytes += chunk.length;
    if (this.outputBytes > MAX_OUTPUT_BYTES) this.killFor({ kind: 'output' });
  }

  private hearWatchdog(piece: string): void {
    for (const report of this.watchdog.take(piece)) this.heed(report);
  }

  private heed(report: WatchdogReport | undefined): void {
    if (report === undefined) return this.killFor({ kind: 'protocol', message: 'an invalid line from the watchdog' });
    if (report.kind === 'compiling' || report.kind === 'compiled') {
      this.isCompiling = report.kind === 'compiling';
      return;
    }
    if (report.kind !== 'alive') return this.killFor(report);
    this.silentChecks = 0;
    this.residentBytes = report.residentBytes;
    this.countCpu(report);
    if (this.state === 'busy') this.onSpin?.(report.isSpinning === true);
    if (this.state === 'busy') this.checkBudgets();
  }

  /** Charges the child's CPU time to the running task. Time between two tasks is not charged. */
  private countCpu({ cpuMicroseconds }: CpuUse): void {
    const seconds = Math.max(this.cpuSeconds, cpuMicroseconds / 1e6);
    if (this.state === 'busy') this.budget?.spend(seconds - this.cpuSeconds);
    this.cpuSeconds = seconds;
  }

  private checkBudgets(): void {
    const budgetSeconds = this.options.cpuSecondsPerTask;
    if (this.taskCpuSeconds > budgetSeconds) return this.killFor({ kind: 'cpu', budgetSeconds, owner: 'task' });
    const exhausted = this.budget?.exhausted;
    if (exhausted !== undefined) this.killFor(overBudget(exhausted));
  }

  /**
   * Kills a child that sends no heartbeats. It counts checks instead of elapsed time, because the machine may have
   * slept or the parent may not have been scheduled.
   */
  private checkAlive(): void {
    const max = this.options.silentChecksMax ?? DEFAULT_SILENT_CHECKS_MAX;
    const hangsAtStart = this.state === 'starting' && this.start.hangs([this.child.pid!]);
    if (++this.silentChecks > max || hangsAtStart) this.killFor({ kind: 'unresponsive' });
  }

  private killFor(death: Death): void {
    this.death ??= this.state === 'starting' ? failedStart(`${death.kind}, before the test began`) : death;
    this.kill();
  }

  private exited(): void {
    const { exitCode: code, signalCode: signal } = this.child;
    const { stderr, residentBytes, isCompiling: wasCompiling } = this;
    const maxBytes = this.options.maxMemoryMegabytes * 1024 * 1024;
    const exit = { code, signal, stderr, ranTask: this.state === 'busy', wasCompiling, residentBytes, maxBytes };
    this.end ??= { kind: 'died', death: this.death ?? deathOf(exit) };
    this.finish?.(this.end);
  }
}

function isCpuUse(message: Readonly<Record<string, unknown>>): boolean {
  return Number.isSafeInteger(message.cpuMicroseconds) && (message.cpuMicroseconds as number) >= 0;
}

const MAX_DESCRIBED = 200;

function describeMessage(message: unknown): string {
  try {
    return (JSON.stringify(message) ?? String(message)).slice(0, MAX_DESCRIBED);
  } catch {
    return `a message of type ${typeof message}`;
  }
}
