/**
 * A program that takes a job from a shared queue, and dies. Its arguments are the address of the server and the
 * duration of the job's lock.
 */
import { Worker } from 'bullmq';

import { connectToRedis, queueName } from '#teach/class/jobs/redis';

async function work(url: string, lockMs: number): Promise<void> {
  const connection = await connectToRedis(url);
  const die = (): void => void process.kill(process.pid, 'SIGKILL');
  const worker = new Worker(queueName(), async () => die(), {
    connection,
    lockDuration: lockMs,
    stalledInterval: lockMs / 2,
    maxStalledCount: 2,
  });
  worker.on('failed', die);
}

void work(process.argv[2]!, Number(process.argv[3]));
