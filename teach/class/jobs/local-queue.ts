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

/** If the machine fails this many jobs in a row, each of which ran alone, the waiting jobs are not tried. */
const MACHINE_FAILURES_MAX = 3;

interface WaitingJob {
  readonly job: Job;
  readonly resolve: (end: JobEnd<Job>) => void;
}

/** Runs jobs in processes of this machine. At a limit of the machine, it continues with fewer jobs at once. */
export class LocalQueue implements JobQueue {
  private readonly waiting: WaitingJob[] = [];
  private readonly running = new Set<RunningJob>();
  private machineFailures = 0;
  private isClosed = false;

  /** @param size the number of jobs that run at once */
  constructor(
    private size: number,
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
      void this.serve(this.waiting.shift()!);
    }
  }

  private async serve(waiting: WaitingJob): Promise<void> {
    const isAlone = this.size === 1;
    const end = await this.runOne(waiting.job);
    if (this.isClosed) return;
    const isOfMachine = end.kind === 'failed' && end.isOfMachine === true;
    if (isOfMachine && !isAlone) {
      this.size = Math.max(1, this.running.size);
      this.waiting.unshift(waiting);
    } else {
      waiting.resolve({ ...end, sandboxed: this.sandbox !== undefined });
      this.machineFailures = isOfMachine ? this.machineFailures + 1 : 0;
      if (this.machineFailures >= MACHINE_FAILURES_MAX) for (const { resolve } of this.waiting.splice(0)) resolve(end);
    }
    this.dispatch();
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
