import type { GradeLimits } from './grade-process';
import type { FailedEnd, Job, JobEnd, JobQueue } from './job';
import { KILLED, RunningJob } from './run-job';
import type { Sandbox } from './sandbox';

/** A job whose process was killed from outside is retried. After this many kills, the cause is probably permanent. */
export const KILLS_MAX = 3;

export const KILLED_TOO_OFTEN: FailedEnd = {
  kind: 'failed',
  reason: `The process of the job was killed ${KILLS_MAX} times. Perhaps the machine has too little memory.`,
};

interface WaitingJob {
  readonly job: Job;
  readonly resolve: (end: JobEnd<Job>) => void;
}

/** Runs jobs in processes of this machine. */
export class LocalQueue implements JobQueue {
  private readonly waiting: WaitingJob[] = [];
  private readonly running = new Set<RunningJob>();
  private isClosed = false;

  /** @param size the number of jobs that run at once */
  constructor(
    private readonly size: number,
    private readonly limits: GradeLimits,
    private readonly sandbox: Sandbox | undefined,
  ) {}

  run<Asked extends Job>(job: Asked): Promise<JobEnd<Asked>> {
    return new Promise((resolve) => {
      this.waiting.push({ job, resolve: (end) => resolve(end as JobEnd<Asked>) });
      this.dispatch();
    });
  }

  close(): Promise<void> {
    this.isClosed = true;
    for (const job of this.running) job.kill();
    return Promise.resolve();
  }

  private dispatch(): void {
    while (!this.isClosed && this.running.size < this.size && this.waiting.length > 0) {
      const { job, resolve } = this.waiting.shift()!;
      void this.runOne(job).then((end) => {
        if (this.isClosed) return;
        resolve({ ...end, sandboxed: this.sandbox !== undefined });
        this.dispatch();
      });
    }
  }

  private async runOne(job: Job): Promise<JobEnd<Job>> {
    for (let kills = 0; kills < KILLS_MAX && !this.isClosed; kills++) {
      const running = new RunningJob(job, this.limits, this.sandbox);
      this.running.add(running);
      const end = await running.end;
      this.running.delete(running);
      if (end !== KILLED) return end;
    }
    return KILLED_TOO_OFTEN;
  }
}
