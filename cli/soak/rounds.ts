import { showCount } from '#cli/progress/progress';
import { testResult } from '#grader/run/collect';
import { type GradePool, makePool } from '#grader/run/make-pool';
import type { PlannedTest } from '#grader/run/plan/plan';
import type { GradedCode } from '#grader/run/explain/replay-command';
import type { TestResult } from '#grader/run/results';
import { runTests } from '#grader/run/run-tests';
import type { TestRun } from '#grader/run/test-run';
import { Reports } from '#grader/output/write-report';
import type { PartFolders } from '#grader/worker/task';

/** Runs the rounds of a soak. */
export interface Rounds {
  run(plans: readonly PlannedTest[]): Promise<void>;
  /** The results since the last call, also of a round that is still running. Writes the reports of failures. */
  take(): readonly TestResult[];
  close(): Promise<void>;
  /** One sentence for each reason why a job has no results, or a failure report could not be written. */
  readonly problems: readonly string[];
}

/** Rounds in the worker processes of this machine. */
export class LocalRounds implements Rounds {
  private readonly pool: GradePool;
  private readonly reports: Reports;
  /** The tests of the current round, with the seeds that have run so far. */
  private inFlight = new Map<string, TestRun>();

  constructor(
    private readonly folders: PartFolders,
    private readonly code: GradedCode,
    private readonly options: {
      readonly workers?: number;
      readonly loadsLaterParts: boolean;
      readonly reportFolder: string;
    },
  ) {
    this.reports = new Reports(options.reportFolder, code);
    this.pool = makePool(options.workers);
  }

  async run(plans: readonly PlannedTest[]): Promise<void> {
    const planned = plans.reduce((sum, { seeds }) => sum + seeds, 0);
    const noted = (run: TestRun): void => {
      this.inFlight.set(run.test.id, run);
      const done = [...this.inFlight.values()].reduce((sum, { seedsDone }) => sum + seedsDone, 0);
      showCount('Running a round', done, 'seeds', planned);
    };
    const { loadsLaterParts } = this.options;
    await runTests(this.pool, this.folders, plans, {
      course: this.code.course,
      progressed: noted,
      finished: noted,
      loadsLaterParts,
      // The failures of a soak are rare, and each may be another bug.
      shrinksAll: true,
    });
  }

  take(): readonly TestResult[] {
    const runs = [...this.inFlight.values()];
    this.inFlight = new Map();
    for (const run of runs) this.reports.write(run);
    return runs.map((run) => testResult(run, { code: this.code, reportOf: (failing) => this.reports.pathOf(failing) }));
  }

  close(): Promise<void> {
    this.pool.close();
    return Promise.resolve();
  }

  get problems(): readonly string[] {
    return this.reports.problems;
  }
}
