import type { GradeTask, TaskResult } from '#grader/worker/task';
import type { CpuBudget } from '#harness/workers/pool/cpu-budget';
import type { PoolWorker, TaskEnd } from '#harness/workers/pool/pool-worker';
import { type Death, SPIN_CPU_SECONDS, type StackFrame } from '#harness/workers/pool/protocol';

import type { FromWorker } from '#browser/worker/messages';

import { GradingThread, type WorkerThread } from './grading-thread';

/** A thread says once per second that it is alive. If it is silent, its code does not pause, or the machine is busy. */
const CHECK_MS = 1_000;
/** After this silence, a second thread looks for the loop. */
const SUSPECT_SECONDS = 2;
/** A thread that watches its loops says after two seconds where its code does not pause. */
const WATCHED_SECONDS_MAX = 6;

/**
 * One worker of the page. It has no CPU budget, because a page cannot measure CPU time.
 *
 * A thread that does not pause cannot be asked where it is. So a second thread, the probe, runs the same task with code
 * that watches its loops. The first thread continues meanwhile, and has its whole time limit. Most tasks pause, and
 * their code is not slowed down.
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
   * @param spinSeconds below the default if the grade has already found an endless loop. Then the task watches its
   *   loops from the start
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
    // The code has paused.
    this.endProbe();
    if (message.kind === 'spinning') this.die(message);
    else if (message.kind === 'progress') this.onProgress(message.progress);
    else if (message.kind === 'done' || message.kind === 'broken') this.end(message);
  }

  /** If the task ends in the probe, the machine was busy, and the result counts. */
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
