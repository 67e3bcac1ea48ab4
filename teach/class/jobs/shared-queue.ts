import { createHash } from 'node:crypto';

import { Queue } from 'bullmq';

import { quantity } from '#kit/quantity';

import type { FailedEnd, Job, JobEnd, JobQueue } from './job';
import { KILLED_TOO_OFTEN } from './local-queue';
import { QueueServer, isFull } from './queue-server';
import { DATA_LOST, heartbeatKey, pack, queueName, resultsKey, unpackValue } from './redis';
import { ObstacleWait } from './wait';

export interface SharedQueueOptions {
  /** Whether only workers with a sandbox may run the jobs. Default: false. */
  readonly requiresSandbox?: boolean;
  /** Gets a line for the user when the queue waits for something, or sends jobs again. */
  readonly report: (line: string) => void;
  /** How long the server may fail before all jobs fail. Default: 60 s. */
  readonly serverWaitMs?: number;
  /** How long there may be no worker before all jobs fail. Default: 30 minutes. */
  readonly workerWaitMs?: number;
}

const POLL_MS = 500;
/** Workers need a moment to connect again after a restart of the server. */
const RECONNECT_MS = 4_000;
/** A job that the server loses this often will probably be lost again. */
const LOSSES_MAX = 5;
const LOSS_ADVICE = 'The server must keep its data: set its maxmemory-policy to noeviction.';
const SANDBOX_ADVICE = 'A worker without a sandbox gets jobs only if this command has --allow-no-sandbox, too. ';

/** Matches BullMQ's failure reason for a job whose workers died repeatedly. */
const STALLED = /stalled more than/;

/** A job without results. */
interface OpenJob {
  readonly id: string;
  readonly data: string;
  readonly resolvers: ((end: JobEnd<Job>) => void)[];
  isSent: boolean;
  losses: number;
}

/**
 * Runs jobs on the workers of any number of machines: `npx typekv worker`. The files of a submission are in the job,
 * and its results in Redis, so the machines share no folder.
 *
 * The server may lose any key at any time. So this process keeps the open jobs, and compares them with the server's
 * state in each poll. It does not use BullMQ's events: they are trimmed, and a lost job has none.
 */
export class SharedQueue implements JobQueue {
  private readonly open = new Map<string, OpenJob>();
  private readonly timer = setInterval(() => this.startPoll(), POLL_MS);
  private readonly queue: Queue;
  private readonly serverWait: ObstacleWait;
  private readonly workerWait: ObstacleWait;
  /** The number of jobs that may be on the server. It is halved when the server is full, and grows with each result. */
  private window = Infinity;
  /** The poll in flight. */
  private polling: Promise<void> | undefined;

  private constructor(
    private readonly server: QueueServer,
    private readonly options: SharedQueueOptions,
  ) {
    const { requiresSandbox, report, serverWaitMs = 60_000, workerWaitMs = 30 * 60_000 } = options;
    this.serverWait = new ObstacleWait({ limitMs: serverWaitMs, ended: "The queue's server works again.", report });
    this.workerWait = new ObstacleWait({
      limitMs: workerWaitMs,
      quietMs: RECONNECT_MS,
      ended: 'A worker is there.',
      report,
    });
    this.queue = new Queue(queueName(requiresSandbox), { connection: server.redis });
    // The commands of a poll fail with the same errors. Without a listener, BullMQ would print their stacks.
    this.queue.on('error', () => undefined);
  }

  /** @throws UsageError if there is no usable server at this address */
  static async connect(url: string, options: SharedQueueOptions): Promise<SharedQueue> {
    return new SharedQueue(await QueueServer.connect(url), options);
  }

  /** Runs a job. Equal jobs have equal ids, so a resumed run finds the jobs that the workers have finished since. */
  run<Asked extends Job>(job: Asked): Promise<JobEnd<Asked>> {
    const id = createHash('sha256').update(JSON.stringify(job)).digest('hex');
    if (!this.open.has(id))
      this.open.set(id, { id, data: pack(job).toString('base64'), resolvers: [], isSent: false, losses: 0 });
    return new Promise((resolve) => this.open.get(id)!.resolvers.push((end) => resolve(end as JobEnd<Asked>)));
  }

  /** Why the jobs cannot run now, if they cannot. */
  get obstacle(): string | undefined {
    return this.open.size === 0 ? undefined : (this.serverWait.obstacle ?? this.workerWait.obstacle);
  }

  /** Removes the jobs that have not started. Workers finish the others, for the next run. */
  close(): Promise<void> {
    clearInterval(this.timer);
    return this.server.close(this.leave());
  }

  private async leave(): Promise<void> {
    // Wait for the poll in flight, which could send more jobs.
    await this.polling;
    await Promise.all(this.sent().map(({ id }) => this.queue.remove(id)));
    await this.queue.close();
  }

  private sent(): readonly OpenJob[] {
    return [...this.open.values()].filter(({ isSent }) => isSent);
  }

  private startPoll(): void {
    if (this.open.size > 0) this.polling ??= this.poll().finally(() => (this.polling = undefined));
  }

  private async poll(): Promise<void> {
    try {
      await this.collect();
      await this.server.probe();
      await this.send();
      this.serverWait.clear();
      await this.checkWorkers();
    } catch (error) {
      await this.giveUp(this.serverWait.blocked(this.server.describe(error)));
      // If this fails too, the next poll tries again.
      if (isFull(error)) await this.makeRoom().catch(() => undefined);
    }
  }

  /** Takes results and failures, and notices lost jobs. */
  private async collect(): Promise<void> {
    const { redis } = this.server;
    const jobs = [...this.open.values()];
    // Read the queue before the results. A worker stores the results before the job leaves the queue, so a job that is
    // in neither place is lost.
    const queued = new Set(await this.queue.getRanges(['waiting', 'active'], 0, -1));
    const failures = new Map((await this.queue.getFailed()).map((job) => [job?.id, job?.failedReason]));
    const results = await Promise.all(jobs.map(({ id }) => redis.getBuffer(resultsKey(this.queue.name, id))));
    let lost = 0;
    for (const [i, job] of jobs.entries()) {
      const failure = failures.get(job.id) ?? DATA_LOST;
      if (results[i] !== null) await this.take(job, unpackValue(results[i]!) as JobEnd<Job>);
      else if (!job.isSent || queued.has(job.id)) continue;
      else if (failure !== DATA_LOST) await this.take(job, STALLED.test(failure) ? KILLED_TOO_OFTEN : failed(failure));
      else if (await this.withdraw(job)) {
        if (++job.losses < LOSSES_MAX) lost++;
        else this.finish(job, failed(`The queue's server lost the job ${LOSSES_MAX} times. ${LOSS_ADVICE}`));
      }
    }
    if (lost > 0) this.options.report(`The queue's server has lost ${quantity(lost, 'job')}. Sending again.`);
  }

  /** Finishes a job and deletes it from the server, so that it needs no memory there and a later run repeats it. */
  private async take(job: OpenJob, end: JobEnd<Job>): Promise<void> {
    this.finish(job, end);
    this.window++;
    this.serverWait.clear();
    await this.server.redis.del(resultsKey(this.queue.name, job.id));
    await this.queue.remove(job.id);
  }

  private async send(): Promise<void> {
    const unsent = [...this.open.values()].filter(({ isSent }) => !isSent);
    for (const job of unsent.slice(0, Math.max(0, this.window - this.sent().length))) {
      // Remove an earlier job with this id, because a failed job would not run again. A running job is not removed.
      await this.queue.remove(job.id);
      await this.queue.add('grade', job.data, { jobId: job.id, removeOnComplete: true, removeOnFail: { age: 3_600 } });
      job.isSent = true;
    }
  }

  /** Takes back the later half of the jobs, because the workers need memory on the server for their results. */
  private async makeRoom(): Promise<void> {
    const sent = this.sent();
    this.window = Math.max(1, Math.floor(sent.length / 2));
    for (const job of sent.slice(this.window)) await this.withdraw(job);
  }

  /** @returns false if the job stays on the server, because a worker has its lock */
  private async withdraw(job: OpenJob): Promise<boolean> {
    job.isSent = (await this.queue.remove(job.id)) === 0;
    return !job.isSent;
  }

  private async checkWorkers(): Promise<void> {
    const hasWorker = (await this.server.redis.exists(heartbeatKey(this.queue.name))) > 0;
    if (this.open.size === 0 || hasWorker) return this.workerWait.clear();
    const [sandbox, others] = this.options.requiresSandbox === true ? [' and a sandbox', SANDBOX_ADVICE] : ['', ''];
    const obstacle =
      `No worker with this version of TypeKV${sandbox} is connected. ${others}` +
      'Start one on each machine, with the same URL: npx typekv worker --queue URL.';
    await this.giveUp(this.workerWait.blocked(obstacle));
  }

  /** Fails all open jobs, if there is a reason. */
  private async giveUp(reason: string | undefined): Promise<void> {
    if (reason === undefined) return;
    this.options.report(reason);
    const removed = Promise.allSettled(this.sent().map(({ id }) => this.queue.remove(id)));
    for (const job of this.open.values()) this.finish(job, failed(reason));
    await removed;
  }

  private finish({ id, resolvers }: OpenJob, end: JobEnd<Job>): void {
    this.open.delete(id);
    for (const resolve of resolvers) resolve(end);
  }
}

function failed(reason: string): FailedEnd {
  return { kind: 'failed', reason };
}
