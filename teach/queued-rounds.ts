import { readFileSync } from 'node:fs';

import type { SoakedCode } from '#cli/checkout';
import { print } from '#cli/print';
import type { Rounds } from '#cli/soak/rounds';
import { writeReport } from '#grader/output/write-report';
import { omit } from '#grader/run/explain/omissions';
import type { PlannedTest } from '#grader/run/plan/plan';
import type { TestResult } from '#grader/run/results';
import { findHelpers } from '#harness/workers/loader/helper-files';

import { toStored } from './class/jobs/class-options';
import { type GradeJob, type JobEnd, encodeFiles } from './class/jobs/job';
import { loadSharedQueue } from './class/jobs/load-redis-queue';
import type { SharedQueue } from './class/jobs/shared-queue';
import { assumedFiles, filesOfPart } from './hand-in/part-files';

/** @throws UsageError if there is no server at this address */
export async function queuedRounds(
  url: string,
  { solution, folders, selection: { course, parts, assumed }, loadsLaterParts }: SoakedCode,
): Promise<Rounds> {
  const files = Object.entries(folders).flatMap(([part, folder]) => [...filesOfPart(folder, part)]);
  for (const [path, file] of findHelpers(Object.values(folders), course.folders))
    files.push([path, readFileSync(file)]);
  const names = parts.map(({ name }) => name);
  const { SharedQueue } = loadSharedQueue();
  return new QueuedRounds(await SharedQueue.connect(url, { report: print }), {
    options: toStored(names, { assume: [...assumed].join(',') || undefined }),
    files: encodeFiles(files),
    assumedFiles: encodeFiles(assumedFiles({ course, assumed })),
    solution: solution.name,
    loadsLaterParts,
    extraTests: course.files,
    courseOptions: course.findOptions,
  });
}

/** Runs the rounds of a soak on the workers of a shared queue, with one job per test. */
class QueuedRounds implements Rounds {
  /** Why jobs have no results. */
  private readonly reasons = new Set<string>();
  private finished: TestResult[] = [];

  /** @param job the job with the solution's files. Each round adds its own tests and seeds to it */
  constructor(
    private readonly queue: SharedQueue,
    private readonly job: GradeJob,
  ) {}

  async run(plans: readonly PlannedTest[]): Promise<void> {
    await Promise.all(
      plans.map(async ({ test, firstSeed, seeds }) =>
        this.add(await this.queue.run({ ...this.job, only: { test: test.id, firstSeed, seeds } })),
      ),
    );
  }

  take(): readonly TestResult[] {
    const results = this.finished;
    this.finished = [];
    return results;
  }

  get problems(): readonly string[] {
    return [...this.reasons].map((reason) => `A job of the soak has no results. ${reason}`);
  }

  close(): Promise<void> {
    // A soak that ends while its queue is blocked has not passed.
    const { obstacle } = this.queue;
    if (obstacle !== undefined) this.reasons.add(obstacle);
    return this.queue.close();
  }

  private add(end: JobEnd): void {
    if (end.kind === 'failed') return void this.reasons.add(end.reason);
    omit(...(end.omissions ?? []));
    for (const report of end.reports) writeReport(report);
    this.finished.push(...end.results.parts.flatMap((part) => part.tests));
  }
}
