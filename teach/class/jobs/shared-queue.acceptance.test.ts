/**
 * Goal: a job gets its results whatever happens to the workers.
 * Method: run workers on a real Redis, with jobs that end immediately or never.
 */
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { join } from 'node:path';

import { RedisServer, hasRedis } from '#teach/class/testing/redis-server';
import { TYPESCRIPT_HOOK } from '#grader/root';

import type { GradeJob, JobEnd, JobQueue } from './job';
import { KILLED_TOO_OFTEN } from './local-queue';
import { QueueWorker } from './queue-worker';
import { SharedQueue } from './shared-queue';

const withRedis = hasRedis() ? describe : describe.skip;

const LOCK_MS = 500;

const job = (name: string): GradeJob => ({ options: { parts: [name], assumed: [], seeds: 1, seedBase: 1 }, files: {} });
const endOf = ({ options: { parts } }: GradeJob): JobEnd =>
  ({ kind: 'graded', results: parts, reports: [] }) as unknown as JobEnd;
const local: JobQueue = { run: (asked) => Promise.resolve(endOf(asked)), close: () => Promise.resolve() };

withRedis('a shared queue', () => {
  let server: RedisServer;
  let queue: SharedQueue;
  beforeEach(async () => {
    server = await RedisServer.start();
    queue = await SharedQueue.connect(server.url);
  });
  afterEach(async () => {
    await queue.close();
    server.stop();
  });

  const startWorker = (): Promise<QueueWorker> => QueueWorker.start(server.url, { local, size: 1, lockMs: LOCK_MS });

  /** Completes when a worker has taken a job and died. */
  async function workAndDie(): Promise<void> {
    const program = join(__dirname, '..', 'testing', 'dying-worker.ts');
    await once(spawn(process.execPath, ['-r', TYPESCRIPT_HOOK, program, server.url, String(LOCK_MS)]), 'exit');
  }

  test('each job has its own results, whichever worker runs it', async () => {
    const jobs = ['a', 'b', 'c', 'd'].map(job);
    const ends = Promise.all(jobs.map((each) => queue.run(each)));
    const workers = await Promise.all([startWorker(), startWorker()]);
    expect(await ends).toEqual(jobs.map(endOf));
    await Promise.all(workers.map((worker) => worker.close()));
  });

  test('a job whose worker died runs on another one', async () => {
    const end = queue.run(job('a'));
    await workAndDie();
    const worker = await startWorker();
    expect(await end).toEqual(endOf(job('a')));
    await worker.close();
  });

  test('a job that ends its workers again and again gets a reason', async () => {
    const end = queue.run(job('a'));
    for (let i = 0; i < 4; i++) await workAndDie();
    expect(await end).toEqual(KILLED_TOO_OFTEN);
  });

  test('a run that was interrupted finds the results of its jobs', async () => {
    const worker = await startWorker();
    expect(await queue.run(job('a'))).toEqual(endOf(job('a')));
    await worker.close();
    await queue.close();
    queue = await SharedQueue.connect(server.url);
    expect(await queue.run(job('a'))).toEqual(endOf(job('a')));
  });
});
