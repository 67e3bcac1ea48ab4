import { createHash } from 'node:crypto';

import { Queue } from 'bullmq';
import type { Redis } from 'ioredis';

import type { GradeJob, JobEnd, JobQueue } from './job';
import { KILLED_TOO_OFTEN } from './local-queue';
import { connectToRedis, pack, queueName, resultsKey, unpackValue } from './redis';

const POLL_MS = 500;
const CLOSE_MS_MAX = 3_000;

/** Matches BullMQ's failure reason for a job whose workers died repeatedly. */
const STALLED = /stalled more than/;

/**
 * Runs jobs on the workers of any number of machines: `npx typekv worker`. The files of a submission are in the job,
 * and its results in Redis, so the machines share no folder.
 */
export class SharedQueue implements JobQueue {
  private readonly waiting = new Map<string, (end: JobEnd) => void>();
  private readonly timer = setInterval(() => this.startPoll(), POLL_MS);
  /** The poll in flight. */
  private polling: Promise<void> | undefined;

  private constructor(
    private readonly redis: Redis,
    private readonly queue: Queue,
  ) {}

  /** @throws UsageError if there is no server at this address */
  static async connect(url: string): Promise<SharedQueue> {
    const redis = await connectToRedis(url);
    return new SharedQueue(redis, new Queue(queueName(), { connection: redis }));
  }

  /** Runs a job. Equal jobs have equal ids, so a resumed run finds the results of its earlier jobs. */
  async run(job: GradeJob): Promise<JobEnd> {
    const id = createHash('sha256').update(JSON.stringify(job)).digest('hex');
    const end = new Promise<JobEnd>((resolve) => this.waiting.set(id, resolve));
    if ((await this.redis.exists(resultsKey(this.queue.name, id))) === 1) return end;
    // Remove an earlier job with this id, because a failed job would not run again. A running job is not removed.
    await this.queue.remove(id);
    await this.queue.add('grade', pack(job).toString('base64'), {
      jobId: id,
      removeOnComplete: true,
      removeOnFail: false,
    });
    return end;
  }

  /** The number of machines that take jobs. */
  workers(): Promise<number> {
    return this.queue.getWorkersCount();
  }

  /** Removes the jobs that have not started. Workers finish the others, for the next run. */
  async close(): Promise<void> {
    clearInterval(this.timer);
    // Use a timeout, because `leave` would wait forever if the Redis server is down.
    await Promise.race([this.leave(), new Promise((resolve) => setTimeout(resolve, CLOSE_MS_MAX).unref())]);
    this.redis.disconnect();
  }

  private async leave(): Promise<void> {
    // Wait for the poll in flight, which would fail if the connection closed.
    await this.polling;
    await Promise.all([...this.waiting.keys()].map((id) => this.queue.remove(id)));
    await this.queue.close();
  }

  private startPoll(): void {
    if (this.waiting.size > 0) this.polling ??= this.poll().finally(() => (this.polling = undefined));
  }

  /** Polls for results instead of subscribing to events, because events are missed while the connection is down. */
  private async poll(): Promise<void> {
    const ids = [...this.waiting.keys()];
    const found = await Promise.all(ids.map((id) => this.redis.exists(resultsKey(this.queue.name, id))));
    for (const id of ids.filter((_, i) => found[i] === 1)) await this.takeResults(id);
    for (const { id, failedReason } of await this.queue.getFailed()) await this.takeFailure(id!, failedReason);
  }

  private async takeResults(id: string): Promise<void> {
    const key = resultsKey(this.queue.name, id);
    const bytes = await this.redis.getBuffer(key);
    if (bytes === null) return;
    const end = unpackValue(bytes) as JobEnd;
    // Delete a failed result, so that the next run retries the job.
    if (end.kind === 'failed') await this.redis.del(key);
    this.finish(id, end);
  }

  private async takeFailure(id: string, reason: string): Promise<void> {
    if (!this.waiting.has(id)) return;
    await this.queue.remove(id);
    this.finish(id, STALLED.test(reason) ? KILLED_TOO_OFTEN : { kind: 'failed', reason });
  }

  private finish(id: string, end: JobEnd): void {
    this.waiting.get(id)?.(end);
    this.waiting.delete(id);
  }
}
