import type { CpuBudget } from '#harness/workers/pool/cpu-budget';
import type { Death } from '#harness/workers/pool/protocol';

export type TaskEnd<Result> =
  | { readonly kind: 'done'; readonly result: Result }
  | { readonly kind: 'died'; readonly death: Death }
  | { readonly kind: 'broken'; readonly message: string };

/**
 * A worker of the pool: a process, or a thread in a browser. It runs one task at a time, and cannot be reused after it
 * dies.
 */
export interface PoolWorker<Task, Progress, Result> {
  /** Whether the worker has ended, and cannot run any more tasks. */
  readonly gone: boolean;
  /**
   * Runs `task`, and returns how it ended. Never rejects.
   *
   * @param budget is charged with the task's CPU time; when it is used up, the task ends
   * @param spinCpuSeconds see `SubmitOptions`
   */
  run(
    task: Task,
    onProgress: (progress: Progress) => void,
    budget?: CpuBudget,
    spinCpuSeconds?: number,
    onSpin?: (isSpinning: boolean) => void,
  ): Promise<TaskEnd<Result>>;
  /** Asks the worker to stop its task early, because the result is no longer needed. */
  abandon(): void;
  /** Kills the worker immediately. */
  kill(): void;
}

export function failedStart(how: string): Death {
  return { kind: 'killed', how, isFailedStart: true };
}

export function overBudget({ seconds, owner }: CpuBudget): Death {
  return { kind: 'cpu', budgetSeconds: seconds, owner };
}
