/**
 * A program that takes a job from a shared queue, and dies. Its arguments are the address of the server and the
 * duration of the job's lock.
 */
import { Worker } from 'bullmq';
import { Redis } from 'ioredis';

import { queueName } from '#teach/class/jobs/redis';

function work(url: string, lockMs: number): void {
  const connection = new Redis(url, { maxRetriesPerRequest: null });
  const die = (): void => void process.kill(process.pid, 'SIGKILL');
  const worker = new Worker(queueName(), async () => die(), {
    connection,
    lockDuration: lockMs,
    stalledInterval: lockMs / 2,
    maxStalledCount: 2,
  });
  worker.on('failed', die);
}

work(process.argv[2]!, Number(process.argv[3]));
