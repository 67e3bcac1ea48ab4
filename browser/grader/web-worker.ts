import type { GradeTask, TaskResult } from '#grader/worker/task';
import type { CpuBudget } from '#harness/workers/pool/cpu-budget';
import type { PoolWorker, TaskEnd } from '#harness/workers/pool/pool-worker';
import { type Death, SPIN_CPU_SECONDS, type StackFrame } from '#harness/workers/pool/protocol';

import type { FromWorker } from '#browser/worker/messages';

import { GradingThread, type WorkerThread } from './grading-thread';

/**
 * The interval of the liveness check. A thread sends a heartbeat every second; silence means that its code never
 * yields, or that the machine is busy.
 */
const CHECK_MS = 1_000;
/** After this many seconds of silence, a second thread is started to locate the loop. */
const SUSPECT_SECONDS = 2;
/** The time limit for a thread with instrumented loops. It reports an endless loop after two seconds. */
const WATCHED_SECONDS_MAX = 6;

/**
 * One worker of the page. It has no CPU budget, because a page cannot measure CPU time.
 *
 * A thread that never yields cannot be asked for its stack. So a second thread, the probe, runs the same task with
 * instrumented loops. The first thread continues meanwhile, and keeps its full time limit. This way, the many tasks
 * without an endless loop are not slowed down.
 */
export class WebWorker implements PoolWorker<GradeTask, number, TaskResult> {
  gone = false;
  /** Called as soon as the probe has found a loop. The task may still end within its limit. */
  onLoop: (stack: readonly StackFrame[]) => void = () => undefined;
  private finish: ((end: TaskEnd<TaskResult>) => void) | undefined;
  private onProgress: (progress: number) => void = () => undefined;
  private readonly checks: ReturnType<typeof setInterval>;
  private thread: GradingThread;
  private probe: GradingThread | undefined;
  /** Where the probe has found a loop. */
  private loop: readonly StackFrame[] | undefined;
  private task: GradeTask | undefined;

  /** @param startThread starts the program of `browser/worker/worker.ts` */
  constructor(
    private readonly startThread: () => WorkerThread,
    private files: Readonly<Record<string, string>>,
  ) {
    this.thread = this.connect();
    this.checks = setInterval(() => this.checkAlive(), CHECK_MS);
  }

  private connect(): GradingThread {
    const thread: GradingThread = new GradingThread(this.startThread(), (message) =>
      thread === this.probe ? this.receiveFromProbe(message) : this.receive(message),
    );
    thread.send({ kind: 'files', files: this.files });
    return thread;
  }

  /** Adds files, or replaces their contents. The next task sees them. */
  write(files: Readonly<Record<string, string>>): void {
    this.files = { ...this.files, ...files };
    this.thread.send({ kind: 'files', files });
  }

  /**
   * @param spinSeconds the time limit for code that never yields. It is below the default if the grade has already
   *   found an endless loop; the task then runs with instrumented loops from the start
   */
  run(
    task: GradeTask,
    onProgress: (progress: number) => void,
    budget?: CpuBudget,
    spinSeconds = SPIN_CPU_SECONDS,
  ): Promise<TaskEnd<TaskResult>> {
    void budget;
    const watchesLoops = spinSeconds < SPIN_CPU_SECONDS;
    if (!this.thread.canRun({ watchesLoops })) this.replaceThread(this.connect());
    this.onProgress = onProgress;
    this.task = task;
    this.thread.run(task, { watchesLoops });
    return new Promise((resolve) => (this.finish = resolve));
  }

  get busy(): boolean {
    return this.finish !== undefined;
  }

  /** Ends the worker and its task. */
  die(death: Death): void {
    this.kill();
    this.end({ kind: 'died', death });
  }

  abandon(): void {
    for (const thread of [this.thread, this.probe]) thread?.send({ kind: 'abandon' });
  }

  kill(): void {
    this.gone = true;
    clearInterval(this.checks);
    this.thread.terminate();
    this.endProbe();
  }

  private receive(message: FromWorker<TaskResult>): void {
    // The code has yielded, so it is not in an endless loop.
    this.endProbe();
    if (message.kind === 'spinning') this.die(message);
    else if (message.kind === 'progress') this.onProgress(message.progress);
    else if (message.kind === 'done' || message.kind === 'broken') this.end(message);
  }

  /**
   * Handles a message from the probe. If the probe finishes the task, the machine was merely busy, and its result is
   * used.
   */
  private receiveFromProbe(message: FromWorker<TaskResult>): void {
    if (message.kind === 'spinning') {
      this.endProbe();
      this.loop = message.stack;
      this.onLoop(message.stack);
    } else if (message.kind === 'done' || message.kind === 'broken') {
      this.replaceThread(this.probe!);
      this.probe = undefined;
      this.end(message);
    }
  }

  private replaceThread(thread: GradingThread): void {
    this.thread.terminate();
    this.thread = thread;
  }

  private endProbe(): void {
    this.probe?.terminate();
    this.probe = undefined;
    this.loop = undefined;
  }

  private end(end: TaskEnd<TaskResult>): void {
    this.finish?.(end);
    this.finish = undefined;
  }

  private checkAlive(): void {
    if (this.finish === undefined) return;
    const { thread, probe, loop } = this;
    for (const each of [thread, probe]) each?.countSecond();
    if (thread.watchesLoops || !thread.hasLoaded) {
      if (thread.isSilentFor(WATCHED_SECONDS_MAX)) this.die({ kind: 'silent', seconds: thread.silentSeconds - 1 });
    } else if (probe === undefined && loop === undefined) {
      if (thread.isSilentFor(SUSPECT_SECONDS)) this.startProbe();
    } else if (thread.isSilentFor(SPIN_CPU_SECONDS)) {
      if (loop !== undefined) this.die({ kind: 'spinning', stack: loop });
      else if (probe!.isSilentFor(WATCHED_SECONDS_MAX)) this.die({ kind: 'silent', seconds: SPIN_CPU_SECONDS });
    }
  }

  private startProbe(): void {
    this.probe = this.connect();
    this.probe.run(this.task!, { watchesLoops: true });
  }
}
