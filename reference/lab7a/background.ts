/**
 * The work that no caller waits for, and the first failure of the engine.
 *
 * After a failed write or sync, nobody knows what the file contains, and a second sync proves
 * nothing (Rebello et al., Can Applications Recover from fsync Failures?, 2020). So the engine
 * refuses all later writes. It still reads, and the next `open` recovers.
 */
export class Background {
  private readonly jobs: Set<Promise<void>>;
  private failure: { readonly error: unknown } | undefined;

  constructor() {
    this.jobs = new Set();
  }

  /** Whether anything has failed. */
  get hasFailed(): boolean {
    return this.failure !== undefined;
  }

  /** Records a failure. */
  fail(error: unknown): void {
    this.failure ??= { error };
  }

  /** Throws the first failure, if there was one. */
  throwIfFailed(): void {
    if (this.failure !== undefined) throw this.failure.error;
  }

  /** Tracks `work`, and records its failure. The result completes with it, and never rejects. */
  track(work: Promise<void>): Promise<void> {
    const job: Promise<void> = work
      .catch((error: unknown) => this.fail(error))
      .finally(() => this.jobs.delete(job));
    this.jobs.add(job);
    return job;
  }

  /** Completes when no job is running. */
  async idle(): Promise<void> {
    while (this.jobs.size > 0) await Promise.all(this.jobs);
  }
}
