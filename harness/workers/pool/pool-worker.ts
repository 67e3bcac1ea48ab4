import type { CpuBudget } from '#harness/workers/pool/cpu-budget';
import type { Death } from '#harness/workers/pool/protocol';

export type TaskEnd<Result> =
  | { readonly kind: 'done'; readonly result: Result }
  | { readonly kind: 'died'; readonly death: Death }
  | { readonly kind: 'broken'; readonly message: string };

/**
 * What the pool needs of a worker: a process, or a thread of a page. It takes one task at a time. After a death it is
 * of no more use.
 */
export interface PoolWorker<Task, Progress, Result> {
  /** It can take no more task. */
  readonly gone: boolean;
  /**
   * Runs `task`, and says how it ended. Never rejects.
   *
   * @param budget pays for the task's CPU time; when it is used up, the task ends
   * @param spinCpuSeconds see `SubmitOptions`
   */
  run(
    task: Task,
    onProgress: (progress: Progress) => void,
    budget?: CpuBudget,
    spinCpuSeconds?: number,
  ): Promise<TaskEnd<Result>>;
  /** The running task's answer is no longer wanted. */
  abandon(): void;
  /** Ends the worker, whatever it does. */
  kill(): void;
}

export function overBudget({ seconds, owner }: CpuBudget): Death {
  return { kind: 'cpu', budgetSeconds: seconds, owner };
}
