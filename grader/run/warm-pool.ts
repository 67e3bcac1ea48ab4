import type { GradeTask } from '#grader/worker/task';

import { type GradePool, makePool } from './make-pool';

/**
 * Workers that outlive a save, for the watch modes. A new worker needs about a second to start and to load the tests,
 * and its first runs are slow.
 *
 * A warm worker gives the results of a new one. Each round has its own `revision`, at which a worker drops its module
 * loaders, and so resolves and reads all files again. What it keeps, such as compiled code, is used only for the same
 * text. No state of a solution survives, because none survives a single run: see `harness/workers/loader/`.
 */
export class WarmPool {
  private readonly pool: ReturnType<typeof makePool>;
  private revision = 0;

  /** @param size see `makePool` */
  constructor(size: number | undefined) {
    this.pool = makePool(size);
  }

  /**
   * Returns the pool for the files as they are now. Its `close` ends only the round: the workers stay, and its tasks
   * never end. A round also ends when the next one begins.
   */
  nextRound(): GradePool {
    this.endRound();
    const { pool, revision } = this;
    const isOpen = (): boolean => this.revision === revision;
    const marked = (task: GradeTask): GradeTask => ({ ...task, revision });
    const never = (): Promise<never> => new Promise(() => undefined);
    return {
      submit: (task, options) => (isOpen() ? pool.submit(marked(task), options) : { end: never(), cancel() {} }),
      runApart: (task, budget) => (isOpen() ? pool.runApart(marked(task), budget) : never()),
      runFresh: (task) => (isOpen() ? pool.runFresh(marked(task)) : never()),
      close: () => (isOpen() ? this.endRound() : undefined),
    };
  }

  /** Ends all workers. */
  close(): void {
    this.pool.close();
  }

  private endRound(): void {
    this.revision++;
    this.pool.abandonAll();
  }
}
