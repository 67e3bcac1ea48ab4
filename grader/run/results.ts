import type { ComparedValue } from '#harness/report/story/comparison';
import type { FigureValues } from '#harness/scenario/run-scenario';
import type { PrintedFrame } from '#harness/trace/stack-frame';
import type { Cause } from '#harness/verdict/cause';
import type { CourseRule } from '#harness/verdict/course-rules';
import type { Verdict } from '#harness/verdict/verdict';

/**
 * The results of a grade, in the format that `--json` writes. In schema 1, fields may be added but are never changed.
 */
export interface GradeResults {
  /** The version of this format. */
  readonly schema: 1;
  /** The version of the TypeKV that graded: `0.13.0`. */
  readonly version: string;
  /** The points earned in total. */
  readonly earned: number;
  /** The points of all selected tests. */
  readonly possible: number;
  /** Real time. Two equal grades differ only in this field, in `cpuSeconds` and in `interrupted`. */
  readonly wallSeconds: number;
  /** CPU time of the workers for the finished tests. */
  readonly cpuSeconds: number;
  /** The CPU budget of all tests together. `null` if there are only budgets per test, as in a soak run. */
  readonly cpuBudgetSeconds: number | null;
  /** Whether Ctrl-C or `SIGTERM` ended the grade. Tests that had not finished are omitted. */
  readonly interrupted: boolean;
  /** The parts, in the order of the course. */
  readonly parts: readonly PartResult[];
}

export interface PartResult {
  /** The part's name, for example `lab1`. */
  readonly part: string;
  /** The points earned in this part. */
  readonly earned: number;
  /** The points of its selected tests. */
  readonly possible: number;
  /** Whether this part was assumed. Then it earns no points and adds nothing to `possible`. */
  readonly assumed: boolean;
  /** The properties whose violations have shown harm. Present only if there are any; otherwise safety is unknown. */
  readonly unsafe?: readonly string[];
  /** Its tests, in the order of the catalogue. */
  readonly tests: readonly TestResult[];
  /** Advice about a function that is too expensive. Present only if the part passes, was measured, and has one. */
  readonly costs?: CostAdvice;
  /** What a part of labs 5 and 6 gains. Present only if the part passes, and was measured. */
  readonly gains?: readonly Gain[];
}

/** What the measurements of a part have found. */
export type PartCosts = Pick<PartResult, 'costs' | 'gains'>;

/** A cost of the solution, beside that of the same work without the part's feature, or beside the reference's. */
export interface Gain {
  /** What was counted, for example `messages for 20 reads at once`. It is for people, and may be reworded. */
  readonly what: string;
  /** The count for the solution. Less is better. */
  readonly value: number;
  /** With what it is compared, for example `without PreVote`. It is for people, too. */
  readonly baseline: string;
  /** The count for the baseline. */
  readonly baselineValue: number;
}

/** A cost that is many times the reference's, or grows with unrelated data. It changes no points. */
export interface CostAdvice {
  /** The function that was called, for example `rawScan`. The cost includes all code that it triggers. */
  readonly function: string;
  /** What the function was called for. It is for people, and may be reworded. */
  readonly work: string;
  /** What was counted, for example `records read` or `syncs`. Less is better, except for `requests at once`. */
  readonly unit: string;
  /** The count for the solution. */
  readonly value: number;
  /** The count for the reference, with the same data. */
  readonly reference: number;
  /** Present only if the cost grows with unrelated data. `value` is then the count with much of these data. */
  readonly growth?: CostGrowth;
  /** For `objects kept`: the variable or field that has the largest collection, if its name is known. */
  readonly holder?: string;
  /** The page and heading that explain the cost. */
  readonly docs: string;
}

export interface CostGrowth {
  /** The data with which the cost grows, for example `other keys`. */
  readonly unrelated: string;
  /** The count for the solution with little of these data. */
  readonly from: number;
}

export interface TestResult {
  /** The test's id, for example `lab1/acknowledged-survives-crash`. It never changes. */
  readonly id: string;
  /** The test's title. It is for people, and may be reworded. */
  readonly name: string;
  /** The points that the test is worth. */
  readonly points: number;
  /** Either `points` or 0. */
  readonly earned: number;
  /** The result of the test. */
  readonly verdict: Verdict;
  /**
   * The number of seeds up to and including the smallest failing one, or all seeds if none failed. 0 for a test on real
   * sockets. `virtualSeconds`, `events` and `traceHash` cover the same seeds.
   */
  readonly seedsRun: number;
  /** The virtual time of these seeds. */
  readonly virtualSeconds: number;
  /** The number of events in these seeds. */
  readonly events: number;
  /** The hash of the runs' event traces, as 16 hexadecimal digits; `null` for a test on real sockets. */
  readonly traceHash: string | null;
  /** The CPU time of all runs of the test, including shrinking. It varies from grade to grade. */
  readonly cpuSeconds: number;
  /** Present only if the test did not pass. */
  readonly failure?: TestFailure;
  /** Present only for a hidden test of an instructor. */
  readonly hidden?: true;
  /** Present only for a gate: while it fails, no test of its part earns points. */
  readonly gate?: true;
  /** The ids of the failed gates that withhold the points of this test. Present only if the test itself passed. */
  readonly withheldBy?: readonly string[];
  /** The mean of each measurement over the seeds. Present only if the test takes measurements, and passed. */
  readonly figures?: FigureValues;
  /** The coverage points that were reached. Present only for a suite that has no score. */
  readonly coverage?: Coverage;
}

/**
 * The coverage points that the solution must reach, split into covered and missing, in the order in which the test
 * lists them.
 */
export interface Coverage {
  /** The coverage points that the seeds have covered. */
  readonly covered: readonly string[];
  /** The other coverage points. */
  readonly missing: readonly string[];
}

export interface TestFailure {
  /** The smallest failing seed; `null` for a test on real sockets. */
  readonly seed: number | null;
  // Everywhere else this is called a property. The field keeps its name, because instructors' scripts read it.
  /** The violated property. */
  readonly rule: string;
  /** How it was violated. The text may have several lines. */
  readonly message: string;
  /** Whether the run has shown harm, such as lost data or a wrong answer. Present only for a violation. */
  readonly unsafe?: boolean;
  /** Present only for some common kinds of mistakes. Read it instead of the message, which may be reworded. */
  readonly cause?: Cause;
  /** The calls of the solution in which the failure arose, innermost first. Present only if they are known. */
  readonly stack?: readonly PrintedFrame[];
  /** The sentence of the case that has failed. Present only if the test is a list of cases, and is not hidden. */
  readonly case?: string;
  /**
   * The line of the test that has made the failed check, or else the line that defines its case or the test. Missing
   * for a hidden test.
   */
  readonly testPlace?: { readonly file: string; readonly line: number };
  /** A command that reproduces the failure. Empty if the test is hidden from the reader. */
  readonly replay: string;
  /** The page and heading that explain the failure. */
  readonly docs: string;
  /** The literature about the property. */
  readonly references: string;
  /** The path of the HTML report, beside which are its text and its replay file; `null` if there is none. */
  readonly report: string | null;
  /**
   * The number of events in the shrunk run. The message and the report describe that run. `null` if the run was not
   * shrunk.
   */
  readonly eventsShrunk: number | null;
  /** Present only if the run was not shrunk because another failure is shown first. `replay` shrinks it. */
  readonly unshrunk?: true;
  /** The broken promise of a doc comment that the failure marks. Present only if one is known. */
  readonly clause?: FailedClause;
  /**
   * The id of a failing test of an earlier part whose code this run uses.
   * Present only if there is one. If the failure marks a clause, that test breaks the same clause.
   */
  readonly earlierTest?: string;
  /**
   * The last lines that the solution printed in the run of the report. Present only if there are any, and the test is
   * not hidden.
   */
  readonly printed?: readonly string[];
}

export interface FailedClause {
  /** The function and what it did, without values. It is equal for the same mistake, and may be reworded. */
  readonly text: string;
  /** The function's name, without its class. */
  readonly function: string;
  /** The path of its file. */
  readonly file: string;
  /** Its first line. */
  readonly line: number;
  /** A question about the promise that does not give the solution away. */
  readonly hint: string;
  /** What the function got, in words. May be empty. */
  readonly given?: string;
  /** The expected values and those of the solution, as text. */
  readonly values?: readonly ComparedValue[];
  /** The name of the rule, if the promise is a rule of this course that other systems do not have. */
  readonly courseRule?: CourseRule;
}
