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
  private round = new AbortController();

  /** @param size see `makePool` */
  constructor(size: number | undefined) {
    this.pool = makePool(size);
  }

  /**
   * Returns the pool for the files as they are now. Its `close` ends only the round: the workers stay, and its
   * unfinished and later tasks reject with an `AbortError`. A round also ends when the next one begins.
   */
  nextRound(): GradePool {
    this.endRound();
    this.round = new AbortController();
    const { pool } = this;
    const { signal } = this.round;
    const revision = ++this.revision;
    const marked = (task: GradeTask): GradeTask => ({ ...task, revision });
    const refuse = async (): Promise<never> => {
      throw signal.reason;
    };
    return {
      submit: (task, options) => (signal.aborted ? { end: refuse(), cancel() {} } : pool.submit(marked(task), options)),
      runApart: (task, budget) => (signal.aborted ? refuse() : pool.runApart(marked(task), budget)),
      runFresh: (task) => (signal.aborted ? refuse() : pool.runFresh(marked(task))),
      close: () => (signal.aborted ? undefined : this.endRound()),
    };
  }

  /** Ends the round and all workers. */
  close(): void {
    this.endRound();
    this.pool.close();
  }

  private endRound(): void {
    this.round.abort();
    this.pool.abandonAll(this.round.signal.reason);
  }
}
