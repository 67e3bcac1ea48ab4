import type { CpuBudget } from '#harness/workers/pool/cpu-budget';
import { type PoolWorker, type TaskEnd, overBudget } from '#harness/workers/pool/pool-worker';

export interface SubmitOptions<Progress> {
  readonly onProgress?: (progress: Progress) => void;
  /** Pays for the task's CPU time; the task does not start when it is used up, and ends when that happens later. */
  readonly budget?: CpuBudget;
  /**
   * CPU time without an event after which the task is taken to spin; called when the task starts. Default:
   * `SPIN_CPU_SECONDS`.
   */
  readonly spinCpuSeconds?: () => number;
  /** Of the waiting tasks, one with the lowest number starts first. Default: 0. */
  readonly order?: number;
}

interface Job<Task, Progress, Result> extends SubmitOptions<Progress> {
  readonly task: Task;
  /** Where it runs: with all tasks, with the tasks that run apart, or in a process of its own. */
  readonly process: 'shared' | 'apart' | 'fresh';
  readonly resolve: (end: TaskEnd<Result> | undefined) => void;
  /** How often its process was killed from outside. */
  kills: number;
  /** The worker that runs it; `undefined` before and after. */
  worker?: PoolWorker<Task, Progress, Result> | undefined;
}

/** A submitted task. */
export interface TaskHandle<Result> {
  /** How it ended; `undefined` if it was cancelled before it started. */
  readonly end: Promise<TaskEnd<Result> | undefined>;
  /** Removes the task from the queue, or asks the worker to stop it early. */
  cancel(): void;
}

/**
 * A task whose process is killed from outside runs again. After this number of times, the task fails: the reason is
 * probably permanent.
 */
const KILLS_MAX = 3;

/**
 * Runs tasks in at most `size` child processes. The first one starts at once, the others when there are tasks for them.
 * Of the tasks with the same `order`, the first one starts first. A child that dies is replaced by the next task. If
 * one is killed from outside, mostly because the machine has no memory left, its task runs again, and one process less
 * runs at a time.
 */
export class WorkerPool<Task, Progress, Result> {
  private readonly idle: PoolWorker<Task, Progress, Result>[] = [];
  /** Idle processes for tasks that run apart. */
  private readonly idleApart: PoolWorker<Task, Progress, Result>[] = [];
  private readonly busy = new Set<PoolWorker<Task, Progress, Result>>();
  private readonly queue: Job<Task, Progress, Result>[] = [];
  private closed = false;

  constructor(
    private readonly start: () => PoolWorker<Task, Progress, Result>,
    private size: number,
  ) {
    this.idle.push(start());
  }

  submit(task: Task, options: SubmitOptions<Progress> = {}): TaskHandle<Result> {
    return this.enqueue({ ...options, task, process: 'shared' });
  }

  /**
   * Runs `task` in a process that never runs a task of `submit`, so that it shares nothing with the earlier runs of
   * that task. Meanwhile one of the other processes waits.
   */
  async runApart(task: Task, budget?: CpuBudget): Promise<TaskEnd<Result>> {
    // It is never cancelled, so it has an end.
    return (await this.enqueue({ task, budget, process: 'apart' }).end)!;
  }

  /** Runs `task` in a new process, and ends the process afterwards. */
  async runFresh(task: Task): Promise<TaskEnd<Result>> {
    return (await this.enqueue({ task, process: 'fresh' }).end)!;
  }

  private enqueue(asked: Omit<Job<Task, Progress, Result>, 'resolve' | 'kills'>): TaskHandle<Result> {
    let job!: Job<Task, Progress, Result>;
    const end = new Promise<TaskEnd<Result> | undefined>((resolve) => (job = { ...asked, resolve, kills: 0 }));
    const later = this.queue.findIndex((other) => orderOf(other) > orderOf(job));
    this.queue.splice(later < 0 ? this.queue.length : later, 0, job);
    // Later, so that `order` also decides among tasks that are submitted together.
    queueMicrotask(() => this.dispatch());
    return { end, cancel: () => this.cancel(job) };
  }

  /** Ends all children immediately. Running tasks never end. */
  close(): void {
    this.closed = true;
    for (const worker of [...this.idle, ...this.idleApart, ...this.busy]) worker.kill();
  }

  private cancel(job: Job<Task, Progress, Result>): void {
    const waiting = this.queue.indexOf(job);
    if (waiting < 0) return job.worker?.abandon();
    this.queue.splice(waiting, 1);
    job.resolve(undefined);
  }

  private dispatch(): void {
    while (!this.closed && this.busy.size < this.size && this.queue.length > 0) {
      const job = this.queue.shift()!;
      const exhausted = job.budget?.exhausted;
      if (exhausted === undefined) void this.run(job, this.idleFor(job));
      else job.resolve({ kind: 'died', death: overBudget(exhausted) });
    }
  }

  private idleFor({ process }: Job<Task, Progress, Result>): PoolWorker<Task, Progress, Result>[] {
    if (process === 'fresh') return [];
    return process === 'apart' ? this.idleApart : this.idle;
  }

  /** @param idle the processes for this kind of task */
  private async run(job: Job<Task, Progress, Result>, idle: PoolWorker<Task, Progress, Result>[]): Promise<void> {
    const free = idle.pop();
    // A child may die while it is idle.
    const worker = free === undefined || free.gone ? this.start() : free;
    this.busy.add(worker);
    job.worker = worker;
    const end = await worker.run(job.task, job.onProgress ?? (() => undefined), job.budget, job.spinCpuSeconds?.());
    this.busy.delete(worker);
    // A late cancellation must not reach the worker's next task.
    job.worker = undefined;
    if (this.closed) return;
    if (end.kind === 'died' && end.death.kind === 'killed' && ++job.kills < KILLS_MAX) return this.runAgain(job);
    if (job.process === 'fresh') worker.kill();
    else if (end.kind !== 'died') idle.push(worker);
    job.resolve(end);
    this.dispatch();
  }

  private runAgain(job: Job<Task, Progress, Result>): void {
    this.size = Math.max(1, this.size - 1);
    this.queue.unshift(job);
    this.dispatch();
  }
}

function orderOf({ order = 0 }: Pick<SubmitOptions<unknown>, 'order'>): number {
  return order;
}
