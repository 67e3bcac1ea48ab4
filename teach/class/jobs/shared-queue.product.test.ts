/**
 * Goal: a job gets its results whatever happens to the workers and the server, or else a reason.
 * Method: run workers on a real Redis, with jobs that end immediately or never.
 */
import { spawn } from 'node:child_process';
import { randomBytes } from 'node:crypto';
import { once } from 'node:events';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';

import { RedisServer, withRedis } from '#teach/class/testing/redis-server';
import { TYPESCRIPT_HOOK } from '#grader/root';

import type { GradeJob, JobEnd, JobQueue } from './job';
import { KILLED_TOO_OFTEN } from './local-queue';
import { QueueWorker, type QueueWorkerOptions } from './queue-worker';
import { queueName } from './redis';
import { SharedQueue } from './shared-queue';

const LOCK_MS = 500;

const job = (name: string): GradeJob => ({ options: { parts: [name], assumed: [], seeds: 1, seedBase: 1 }, files: {} });
const endOf = ({ options: { parts } }: GradeJob): JobEnd =>
  ({ kind: 'graded', results: parts, reports: [] }) as unknown as JobEnd;
const running = (run: (asked: GradeJob) => Promise<JobEnd>): JobQueue => ({
  run: run as JobQueue['run'],
  close: () => Promise.resolve(),
});
const local = running((asked) => Promise.resolve(endOf(asked)));

async function until(condition: () => boolean): Promise<void> {
  while (!condition()) await sleep(50);
}

withRedis().describe('a shared queue', () => {
  let lines: string[];
  const report = (line: string): void => void lines.push(line);
  let server: RedisServer;
  let queue: SharedQueue;
  beforeEach(async () => {
    lines = [];
    server = await RedisServer.start();
    queue = await SharedQueue.connect(server.url, { report });
  });
  afterEach(async () => {
    await queue.close();
    server.stop();
  });

  const startWorker = (options?: Partial<QueueWorkerOptions>): Promise<QueueWorker> =>
    QueueWorker.start(server.url, { local, size: 1, lockMs: LOCK_MS, hasSandbox: false, report, ...options });
  const waitingJobs = (): number => Number(server.command('llen', `bull:${queueName()}:wait`));

  /** Completes when a worker has taken a job and died. */
  async function workAndDie(): Promise<void> {
    const program = join(__dirname, '..', 'testing', 'dying-worker.ts');
    await once(spawn(process.execPath, ['-r', TYPESCRIPT_HOOK, program, server.url, String(LOCK_MS)]), 'exit');
  }

  test('jobs wait for workers, and each has its own results, whichever worker runs it', async () => {
    const jobs = ['a', 'b', 'c', 'd'].map(job);
    const ends = Promise.all(jobs.map((each) => queue.run(each)));
    await until(() => lines.length > 0);
    expect(lines).toEqual([expect.stringContaining('No worker')]);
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

  test('a worker whose machine fails a job stops, and another one runs the job', async () => {
    const end = queue.run(job('a'));
    const full = running(() => Promise.resolve({ kind: 'failed', reason: 'The disk is full.', isOfMachine: true }));
    const first = await startWorker({ local: full, lockMs: 600_000 });
    const failure = await Promise.race([first.failure, end]);
    await first.close();
    expect(failure).toMatch(/^The disk is full/);
    const second = await startWorker();
    expect(await end).toEqual(endOf(job('a')));
    await second.close();
  });

  test('a worker in another database of the server does not count', async () => {
    const worker = await startWorker();
    await queue.run(job('a'));
    const other = await SharedQueue.connect(`${server.url}/1`, { report, workerWaitMs: 0 });
    const end = await other.run(job('a'));
    await Promise.all([other.close(), worker.close()]);
    expect(end).toEqual({ kind: 'failed', reason: expect.stringContaining('No worker') });
  });

  test('a job that ends its workers again and again gets a reason', async () => {
    const end = queue.run(job('a'));
    for (let i = 0; i < 4; i++) await workAndDie();
    expect(await end).toEqual(KILLED_TOO_OFTEN);
  });

  test('a run that was interrupted finds the results of its jobs', async () => {
    void queue.run(job('a'));
    let isDone = false;
    const run = (asked: GradeJob): Promise<JobEnd> => queue.close().then(() => endOf(asked));
    const worker = await startWorker({ local: running(run), finished: () => (isDone = true) });
    await until(() => isDone);
    await worker.close();
    queue = await SharedQueue.connect(server.url, { report });
    expect(await queue.run(job('a'))).toEqual(endOf(job('a')));
  });

  test('jobs are sent again after an eviction and after a restart without data, and the worker resumes', async () => {
    const end = queue.run(job('a'));
    await until(() => waitingJobs() === 1);
    const id = server.command('lindex', `bull:${queueName()}:wait`, '0');
    server.command('del', `bull:${queueName()}:${id}`);
    let runs = 0;
    async function run(asked: GradeJob): Promise<JobEnd> {
      if (++runs > 1) return endOf(asked);
      server = await server.restart();
      return new Promise(() => undefined);
    }
    const worker = await startWorker({ local: running(run), size: 2 });
    expect(await end).toEqual(endOf(job('a')));
    expect(lines.filter((line) => line.includes('has lost 1 job'))).toHaveLength(2);
    await worker.close();
  });

  test('jobs that do not fit into the server together all get their results', async () => {
    const worker = await startWorker();
    await queue.run(job('first'));
    const usedBytes = Number(/used_memory:(\d+)/.exec(server.command('info', 'memory'))![1]);
    server.command('config', 'set', 'maxmemory', String(usedBytes + 2_000_000));
    await worker.close();
    const files = { 'a.ts': randomBytes(200_000).toString('base64') };
    const jobs = Array.from({ length: 12 }, (_, i) => ({ ...job(String(i)), files }));
    const ends = Promise.all(jobs.map((each) => queue.run(each)));
    await until(() => lines.some((line) => line.includes('is full')));
    const second = await startWorker();
    expect(await ends).toEqual(jobs.map(endOf));
    await second.close();
  });

  test('a job that requires the sandbox runs only on a worker with one', async () => {
    const without = await startWorker();
    const strict = await SharedQueue.connect(server.url, { report, requiresSandbox: true, workerWaitMs: 0 });
    expect(await strict.run(job('a'))).toEqual({ kind: 'failed', reason: expect.stringMatching(/No worker.*sandbox/) });
    await strict.close();
    const second = await SharedQueue.connect(server.url, { report, requiresSandbox: true });
    const worker = await startWorker({ hasSandbox: true });
    expect(await second.run(job('a'))).toEqual(endOf(job('a')));
    await Promise.all([second.close(), worker.close(), without.close()]);
  });

  test('a missing worker is noticed even if the server does not list its clients', async () => {
    server.command('acl', 'setuser', 'default', '-client|list');
    const without = await startWorker();
    const strict = await SharedQueue.connect(server.url, { report, requiresSandbox: true, workerWaitMs: 0 });
    const end = await strict.run(job('a'));
    await Promise.all([strict.close(), without.close()]);
    expect(end).toEqual({ kind: 'failed', reason: expect.stringMatching(/No worker.*--allow-no-sandbox/) });
  });

  test('an unusable server is named with the reason, and without the password', async () => {
    const connect = (password: string): Promise<SharedQueue> =>
      SharedQueue.connect(server.url.replace('//', `//:${password}@`), { report, serverWaitMs: 0 });
    server.command('config', 'set', 'requirepass', 'right');
    await expect(connect('secret')).rejects.toThrow(/^(?!.*secret).*refuses the login/);
    const impatient = await connect('right');
    server.stop();
    expect(await impatient.run(job('a'))).toEqual({
      kind: 'failed',
      reason: expect.stringMatching(/cannot be reached.*Gave up/),
    });
    await impatient.close();
  });
});
