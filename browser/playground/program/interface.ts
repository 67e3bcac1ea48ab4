import type { DebuggedRun } from '#cli/debug/messages';
import type { Precompiled } from '#cli/debug/precompiled';
import type { PartResult, TestResult } from '#grader/run/results';
import type { FailureReport, HelpLevel } from '#harness/report/report-data';
import type { Story } from '#harness/report/story/story';

/** Text files by path. */
export type Files = Readonly<Record<string, string>>;

/**
 * The interface between the playground's page and the grader. The grader is a separate script, so the page is usable
 * before it has loaded.
 */
export interface PlaygroundGrader {
  /** Starts to grade the simulated tests of a part. */
  grade(request: GradeRequest, events: GradeEvents): RunningGrade;
}

export interface GradeRequest {
  /** The name of the part: `lab2aa`. */
  readonly part: string;
  /** The ids of the tests to run; `undefined` for all tests of the part. */
  readonly tests: readonly string[] | undefined;
  /** Default: `full`. */
  readonly help?: HelpLevel;
  /** The solution: `lab1/raw-api.ts` → text. */
  readonly solution: Files;
  /** An entry for each file of `solution`. */
  readonly precompiled: Readonly<Record<string, Precompiled>>;
  /** The files of the reference solution for the parts that are listed in `assumed`. */
  readonly reference: Files;
  /** Names of the parts that are taken from the reference. */
  readonly assumed: readonly string[];
}

export interface GradeEvents {
  /** @param share the fraction of the seeds that are done, from 0 to 1 */
  progressed(share: number): void;
  /** Called when all seeds of a test have run. If the test failed, its failing run has not been shrunk yet. */
  finished(test: TestResult): void;
  /**
   * A test has not yielded for several seconds, but has no verdict yet.
   * @param place the location of its loop: `labs/lab1/raw-api.ts:33`
   */
  looping(place: string): void;
  /** Reports how many failures remain to be explained. */
  shrinking(left: number): void;
}

export interface RunningGrade {
  /** The outcome, or `undefined` if the grade was stopped. */
  readonly outcome: Promise<GradeOutcome | undefined>;
  stop(): void;
}

export interface GradeOutcome {
  readonly result: PartResult;
  /** The details of each failure, by test id. */
  readonly failures: Readonly<Record<string, FailureDetails>>;
  /** The ids of all tests in `result`: first those that failed, in the order in which to work on them. */
  readonly order: readonly string[];
  /** Tests that need the command line. They are not in `result`. */
  readonly elsewhere: readonly ElsewhereTest[];
  /** A run of one of the tests, if all of them passed. */
  readonly sample?: PassedRun | undefined;
  readonly seconds: number;
}

export interface PassedRun {
  /** The title of the test. */
  readonly title: string;
  readonly story: Story;
}

export interface ElsewhereTest {
  readonly id: string;
  readonly name: string;
  readonly points: number;
}

/** What the page shows about a failure besides the test's result. */
export interface FailureDetails {
  /** The documentation and the hint for the failure. */
  readonly help: FailureHelp;
  /** The failing run. Only that of the first failure is shrunk. */
  readonly report: FailureReport | undefined;
  /** That run, for opening it in the debugger. `undefined` if it has no events to step through. */
  readonly run: FailedRun | undefined;
}

export type FailedRun = Pick<DebuggedRun, 'testId' | 'seed' | 'variation'>;

export interface FailureHelp {
  /** The section to read: `docs/lab1.md#durability`. */
  readonly docs: string;
  readonly heading: string;
  /** The passage of the section about the function to write. */
  readonly quote: string;
  readonly hint: string | undefined;
  /** The function to write: `StandaloneStorage.write in labs/lab1/standalone-storage.ts:20`. */
  readonly stub: string | undefined;
}
