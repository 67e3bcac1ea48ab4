import { setTimeout as sleep } from 'node:timers/promises';

import { type Job as QueuedJob, Worker } from 'bullmq';
import type { Redis } from 'ioredis';

import type { Job, JobQueue } from './job';
import { KILLS_MAX } from './local-queue';
import { QueueServer } from './queue-server';
import { DATA_LOST, heartbeatKey, pack, queueName, resultsKey, unpackValue } from './redis';
import { ObstacleWait } from './wait';

export interface QueueWorkerOptions {
  /** The queue that runs the jobs on this machine. */
  readonly local: JobQueue;
  /** The number of jobs that run at the same time. */
  readonly size: number;
  /** Whether `local` has a sandbox. Only then does the worker take jobs that require one. */
  readonly hasSandbox: boolean;
  /** Gets a line for the user when the server fails, and when it works again. */
  readonly report: (line: string) => void;
  /** Called after each job. */
  readonly finished?: () => void;
  /**
   * The lease on a job, in milliseconds. If a worker does not renew the job's lock within this time, the job moves to
   * another worker. Default: 20 s.
   */
  readonly lockMs?: number;
}

const DEFAULT_LOCK_MS = 20_000;
/** How long results that nobody takes stay in Redis, so that an interrupted run can resume. */
const RESULTS_SECONDS = 3_600;
const RETRY_MS = 1_000;
const SERVER_WAIT_MS = 5 * 60_000;
const STORE_WAIT_MS = 60_000;

/** Takes jobs from a shared queue and runs them on this machine. */
export class QueueWorker {
  /** Resolves with the reason and advice if the server has failed for too long, or this machine cannot run jobs. */
  readonly failure: Promise<string>;
  private giveUp!: (reason: string) => void;
  private readonly running = new Map<QueuedJob, string | undefined>();
  private readonly connection: Redis;
  private readonly workers: readonly Worker<string>[];
  /** The last error with which the server answered BullMQ, since the last check. */
  private refusal: Error | undefined;
  private isClosed = false;

  private constructor(
    private readonly server: QueueServer,
    private readonly options: QueueWorkerOptions,
  ) {
    this.connection = server.waitingConnection();
    const queues = options.hasSandbox ? [queueName(), queueName(true)] : [queueName()];
    this.workers = queues.map((queue) => this.listen(queue));
    this.failure = new Promise((resolve) => (this.giveUp = resolve));
    void this.watchServer();
  }

  /** @throws UsageError if there is no usable server at this address */
  static async start(url: string, options: QueueWorkerOptions): Promise<QueueWorker> {
    return new QueueWorker(await QueueServer.connect(url), options);
  }

  /** Ends the jobs that are running, and gives them to other workers. */
  async close(): Promise<void> {
    this.isClosed = true;
    await this.options.local.close();
    await this.server.close(this.leave());
    this.connection.disconnect();
  }

  private async leave(): Promise<void> {
    // Pause first, so that this worker does not take its own jobs again.
    await Promise.all(this.workers.map((worker) => worker.pause(true)));
    const returned = Promise.allSettled([...this.running].map(([job, token]) => job.moveToWait(token)));
    await Promise.race([returned, sleep(RETRY_MS, undefined, { ref: false })]);
    await Promise.all(this.workers.map((worker) => worker.close(true)));
  }

  private listen(queue: string): Worker<string> {
    const { size, lockMs = DEFAULT_LOCK_MS } = this.options;
    const worker = new Worker<string>(queue, (job, token) => this.run(job, token), {
      connection: this.connection,
      concurrency: size,
      lockDuration: lockMs,
      stalledInterval: lockMs / 2,
      runRetryDelay: RETRY_MS,
      // Subtract 1, because BullMQ counts only the retries of a job, not its first attempt.
      maxStalledCount: KILLS_MAX - 1,
    });
    return worker.on('error', (error) => {
      // `watchServer` notices a lost connection, and the sender of a job notices a lost job.
      if (error.name !== 'ReplyError') return;
      this.refusal = error;
      // BullMQ would repeat a refused request for a job without any delay.
      void worker.pause(true);
    });
  }

  private async watchServer(): Promise<void> {
    const { report } = this.options;
    const wait = new ObstacleWait({ limitMs: SERVER_WAIT_MS, ended: "The queue's server works again.", report });
    const heartbeats = this.workers.map(({ name }) => heartbeatKey(name));
    for (;;) {
      const probeError = await this.server.probe(heartbeats).catch((error: unknown) => error);
      if (this.isClosed) return;
      const error = probeError ?? this.refusal;
      this.refusal = undefined;
      if (probeError === undefined) for (const worker of this.workers) if (worker.isPaused()) void worker.resume();
      if (error === undefined) wait.clear();
      const reason = error === undefined ? undefined : wait.blocked(this.server.describe(error));
      if (reason !== undefined) return this.giveUp(`${reason} Start the worker again when the server works.`);
      await sleep(RETRY_MS, undefined, { ref: false });
    }
  }

  private async run(job: QueuedJob<string>, token: string | undefined): Promise<void> {
    if (typeof job.data !== 'string') throw new Error(DATA_LOST);
    this.running.set(job, token);
    try {
      const end = await this.options.local.run(unpackValue(Buffer.from(job.data, 'base64')) as Job);
      // If several machines fail the same job, the job may be the cause, and must not stop all workers.
      if (end.kind === 'failed' && end.isOfMachine === true && job.attemptsStarted <= KILLS_MAX) {
        this.giveUp(`${end.reason} This worker stops, and gives its jobs back. Start it again after the repair.`);
        // The job stays in `running`, so that `close` gives it back.
        await new Promise(() => undefined);
      }
      await this.store(resultsKey(job.queueName, job.id!), pack(end));
      this.options.finished?.();
    } finally {
      this.running.delete(job);
    }
  }

  /** Stores the results of a job. They took long to compute, so a refused write is repeated for a while. */
  private async store(key: string, results: Buffer): Promise<void> {
    const wait = new ObstacleWait({
      limitMs: STORE_WAIT_MS,
      ended: 'The results are stored.',
      report: this.options.report,
    });
    for (;;) {
      try {
        // This connection waits while the server is away, so only refusals count against the time limit.
        await this.connection.set(key, results, 'EX', RESULTS_SECONDS);
        return wait.clear();
      } catch (error) {
        if (this.isClosed) throw error;
        const reason = wait.blocked(`A worker cannot store the results of a job. ${this.server.describe(error)}`);
        if (reason !== undefined) throw new Error(reason, { cause: error });
      }
      await sleep(RETRY_MS);
    }
  }
}
