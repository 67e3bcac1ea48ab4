import { type Job, Worker } from 'bullmq';
import type { Redis } from 'ioredis';

import type { GradeJob, JobQueue } from './job';
import { KILLS_MAX } from './local-queue';
import { connectToRedis, pack, queueName, resultsKey, unpackValue } from './redis';

export interface QueueWorkerOptions {
  /** The queue that runs the jobs on this machine. */
  readonly local: JobQueue;
  /** The number of jobs that run at the same time. */
  readonly size: number;
  /** Called after each job. */
  readonly finished?: () => void;
  /**
   * The lease on a job, in milliseconds. If a worker does not renew the job's lock within this time, the job moves to
   * another worker. Default: 20 s.
   */
  readonly lockMs?: number;
}

const DEFAULT_LOCK_MS = 20_000;
/** How long results stay in Redis, so that an interrupted run can resume. */
const RESULTS_SECONDS = 3_600;

/** Takes jobs from a shared queue and runs them on this machine. */
export class QueueWorker {
  private readonly queue = queueName();
  private readonly running = new Map<Job, string | undefined>();
  private readonly worker: Worker<string>;

  private constructor(
    private readonly redis: Redis,
    private readonly options: QueueWorkerOptions,
  ) {
    const { size, lockMs = DEFAULT_LOCK_MS } = options;
    this.worker = new Worker<string>(this.queue, (job, token) => this.run(job, token), {
      connection: redis,
      concurrency: size,
      lockDuration: lockMs,
      stalledInterval: lockMs / 2,
      // Subtract 1, because BullMQ counts only the retries of a job, not its first attempt.
      maxStalledCount: KILLS_MAX - 1,
    });
    // Ignore connection errors: the worker reconnects by itself.
    this.worker.on('error', () => undefined);
  }

  /** @throws UsageError if there is no server at this address */
  static async start(url: string, options: QueueWorkerOptions): Promise<QueueWorker> {
    return new QueueWorker(await connectToRedis(url), options);
  }

  /** Ends the jobs that are running, and gives them to other workers. */
  async close(): Promise<void> {
    await this.options.local.close();
    await Promise.all([...this.running].map(([job, token]) => job.moveToWait(token)));
    await this.worker.close(true);
    this.redis.disconnect();
  }

  private async run(job: Job<string>, token: string | undefined): Promise<void> {
    this.running.set(job, token);
    const end = await this.options.local.run(unpackValue(Buffer.from(job.data, 'base64')) as GradeJob);
    await this.redis.set(resultsKey(this.queue, job.id!), pack(end), 'EX', RESULTS_SECONDS);
    this.running.delete(job);
    this.options.finished?.();
  }
}
