import type { GradeOptions } from '#grader/run/plan/grade-options';
import type { CostAdvice } from '#grader/run/results';
import type { FigureValues } from '#harness/scenario/run-scenario';
import type { Cause } from '#harness/verdict/cause';
import type { Verdict } from '#harness/verdict/verdict';
import type { CourseProblem, HandPoints } from '#teach/course/course';
import type { FileAccount, RepositoryCommit } from '#teach/hand-in/hand-in';
import type { RosterEntry } from '#teach/term/roster-entry';

import type { Identity, Platform, PlatformDeadline } from './downloads/student';

/**
 * The results of a class, as `npx typekv class` writes them to `class.json` in its output folder. Within schema 1,
 * fields may be added but are never changed. A file that an earlier version has written lacks the newer fields.
 *
 * Two runs with the same submissions, options and TypeKV version write the same bytes. Timings, which differ from run
 * to run, are in `times.json`. All names and messages are untrusted text: escape them for the format in which you
 * output them.
 */
export interface ClassResults {
  /** The version of this format. */
  readonly schema: 1;
  /** The version of the TypeKV that graded. */
  readonly version: string;
  /** What was graded, and with which seeds. */
  readonly options: ClassOptions;
  /** The sum of the points of all tests. */
  readonly possible: number;
  /** The tests that were graded, in the order of the catalogue. */
  readonly tests: readonly ClassTest[];
  /** The results of all submissions, sorted by their keys. */
  readonly submissions: readonly SubmissionResult[];
  /** The input files that belong to no submission. Those that may be someone's work are ambiguous. */
  readonly account: readonly FileAccount[];
  /** The highest `score`. Only with a course file. */
  readonly possibleScore?: number;
  /** What the instructor must correct or add in the course file. Only with a course file. */
  readonly courseProblems?: readonly CourseProblem[];
  /** The assignment that was graded, and a hash of the instructor's own tests. Only with a course file. */
  readonly assignment?: { readonly name: string; readonly ownTestsHash?: string };
}

/** The options of the grade, of which three have another form here: see `jobs/class-options.ts`. */
export interface ClassOptions extends Omit<GradeOptions, 'assume' | 'seeds' | 'seedBase'> {
  /** The names of the labs or parts that were graded, such as `lab1` or `lab2aa`. */
  readonly parts: readonly string[];
  /** The parts that are taken from the reference solution instead of the submission. Their tests are not run. */
  readonly assumed: readonly string[];
  /** The number of seeds per test; `null` if each test uses its default number from the test catalogue. */
  readonly seeds: number | null;
  /** The first seed. */
  readonly seedBase: number;
  /** Present only if the course file switches guesses off. */
  readonly guesses?: false;
  /** Present only if the course file chooses the symptom first. */
  readonly help?: 'symptom-first';
  /** Present only if the course file leaves out the hints that give an algorithm. */
  readonly algorithmHints?: false;
}

export interface ClassTest {
  /** The id of the test: `lab1/acknowledged-survives-crash`. */
  readonly id: string;
  /** The name of the test's part. */
  readonly part: string;
  /** The test's title. */
  readonly name: string;
  /** The points that the test is worth. */
  readonly points: number;
  /** The literature about its property. */
  readonly references: string;
  /** Present only for a gate: while it fails, no test of its part earns points. */
  readonly gate?: true;
}

/**
 * - `graded`: the points count.
 * - `unreadable`: there are no files that could be graded; `reason` says why.
 * - `ambiguous`: it is not certain which files count, or whose they are; `reason` names the readings.
 * - `missing`: the student is on the roster, and has handed in nothing.
 * - `no verdict`: the grade failed for a reason outside the solution, or exceeded its limits; `reason` says why.
 *   Grade again.
 *
 * Only a submission that is `graded` has a grade. In every other state, `earned` means nothing.
 */
export type SubmissionState = 'graded' | 'unreadable' | 'ambiguous' | 'missing' | 'no verdict';

/** Who has handed in what. All of this is known before any test runs. */
export interface SubmissionOrigin extends Identity {
  /**
   * The submission's identifier. It is unique in the class, and stays the same in the next run. It consists of
   * lower-case ASCII letters, digits and `-`, so it can be used in file names and URLs.
   */
  readonly key: string;
  /** The student or group, as the roster, the learning platform or the folder names it. */
  readonly name: string;
  /** Where the submission was found, as a path that starts at the folder or archive given on the command line. */
  readonly source: string;
  /** The learning platform that made the download. */
  readonly platform?: Platform;
  /** The members of a group, if the platform lists several. */
  readonly members?: readonly Identity[];
  /** Present if the download shows that `id` is a group's. A student can have the same number. */
  readonly isGroup?: true;
  /** Why the student, or a member of the group, was not found on the roster. */
  readonly rosterProblem?: string;
  /** The key of an earlier row with other files, if only the name connects the two. */
  readonly namesake?: string;
  /** The `source` of an ambiguous submission that may belong to the same person of the roster. */
  readonly contestedBy?: string;
  /** The people of the roster who get the grade. Empty for a test student, or if the author has another hand-in. */
  readonly people?: readonly RosterEntry[];
  /** What decided the attempt and the commit. Only with a course file. */
  readonly choice?: WorkChoice;
  /** The work that the setting `submitted` dates. */
  readonly statedTime?: StatedTime;
  /** The regrade that the course file has for this row. In a group, it is for all members. */
  readonly byHand?: HandPoints;
  /** The student, or each member of the group. Only if one of them does not get the score of the row. */
  readonly personal?: readonly PersonalGrade[];
  /** Present if the graded parts have only untouched stubs. */
  readonly isUntouched?: true;
  /** Present if Moodle's worksheet shows the hand-in as a draft that was not submitted. */
  readonly isDraft?: true;
  /** For a row that is `missing`: what the roster says about the student's work. */
  readonly expected?: ExpectedWork;
  /** The attempt that counts. */
  readonly attempt?: CountedAttempt;
  /** The repository and the commit from which the files are taken. */
  readonly repository?: RepositoryCommit;
  /** What became of each file that the student has handed in. */
  readonly account?: readonly FileAccount[];
  /** What the instructor should know about the files, in sentences: `There is no lab2a/.` */
  readonly notes: readonly string[];
}

export interface ExpectedWork extends PlatformDeadline {
  /** Present if the roster names a repository that `class` was not given. */
  readonly hasRepository?: true;
  /** The platform's status of the work, such as `Reopened`. Missing if it says that there is no work. */
  readonly status?: string;
  /** The student's cell in the gradebook's column, unless it is empty. */
  readonly grade?: string;
  /** The maximum of that column. */
  readonly gradeMax?: number;
}

/** A time that was entered by hand dates one upload. */
export interface StatedTime {
  /** The value of `submitted`, in ISO 8601. */
  readonly time: string;
  /** The hash of the files for which it was entered. */
  readonly filesHash: string;
  /** Present if other files have taken their place. The grade is then doubtful. */
  readonly isReplaced?: true;
}

/** What one person gets for a hand-in. */
export interface PersonalGrade extends Identity {
  /** Present if the person gets no grade. */
  readonly state?: 'excused' | 'withdrawn';
  /** The points by hand for this member alone. Only the member's page of `npx typekv term` has their reason. */
  readonly points?: { readonly score?: number; readonly add?: number };
}

export interface CountedAttempt {
  /** Its position among the student's attempts in the download. The oldest is 1. */
  readonly number: number;
  /** The number of the student's attempts in the download. */
  readonly count: number;
  /** When it was handed in, in ISO 8601. It has no offset if the platform names no time zone. */
  readonly time?: string;
  /** Whether the platform says that it is late. */
  readonly isLate?: boolean;
  /** The delay that Moodle's worksheet states; 0 if it does not call the hand-in late. */
  readonly lateSeconds?: number;
}

/** With these facts, `term` sees whether a changed course file would choose other work. */
export interface WorkChoice {
  /** All attempts, the oldest first. */
  readonly attempts: readonly RecordedAttempt[];
  /** The rule for a repository, such as `last`, `until TIME` or `revision NAME`. */
  readonly commit: string;
  /** The student's setting `use`. */
  readonly use?: string;
  /** Whether the best commit counts by default. Missing in the rows of versions up to 0.11.0. */
  readonly takesBestCommit?: boolean;
}

export interface RecordedAttempt extends PlatformDeadline, Omit<CountedAttempt, 'number' | 'count'> {
  /** Present if `use` names a path in this attempt. */
  readonly isNamed?: true;
}

/** One of the attempts of which the best counts. An attempt with a repository can occur with several commits. */
export interface GradedAttempt {
  /** Its position among the student's attempts in the download. The oldest is 1. */
  readonly number: number;
  /** The repository and the commit from which its files are taken. */
  readonly repository?: RepositoryCommit;
  /** The ids of the tests that passed; `null` if it has no grade. */
  readonly passed: readonly string[] | null;
}

/** How late a submission is by the deadline of the course file. */
export interface Lateness {
  /** The days after the student's deadline. A day that has begun counts. */
  readonly days: number;
  /** What the delay costs, in the unit of `score`. It is already subtracted. */
  readonly penalty: number;
}

export interface SubmissionCosts extends CostAdvice {
  /** The part that has passed. */
  readonly part: string;
}

export interface SubmissionResult extends SubmissionOrigin {
  /** Only a submission that is `graded` has a grade. In every other state, `earned` means nothing. */
  readonly state: SubmissionState;
  /** Why the submission was not graded, as a sentence; `null` if it was graded. */
  readonly reason: string | null;
  /** The sum of the points of the tests that pass, except in parts with a failed gate. */
  readonly earned: number;
  /**
   * The grade by the weights and deadlines of the course file. Only with a course file, and only if it is graded
   * and it is known what its time costs. It includes the points by hand. A row that is `missing` has it once
   * you have confirmed it or given it by hand.
   */
  readonly score?: number;
  /** How late it is by the deadline of the course file. Only if it is late. */
  readonly lateness?: Lateness;
  /** Why the grade is doubtful, or how the platform contradicts a row that is `missing`. */
  readonly toCheck?: string;
  /** The score that the instructor has confirmed for a doubtful grade; without a course file, the points. */
  readonly confirmedScore?: number;
  /** Present if the grade is doubtful and not confirmed. Do not import it. */
  readonly isWithheld?: true;
  /** What is missing from the explanations, such as a report, and why. The points do not depend on it. */
  readonly unexplained?: string;
  /** The advice about costs, as in `parts[].costs` of a grade. Present only if there is some. It changes no points. */
  readonly costs?: readonly SubmissionCosts[];
  /** Why only `npx typekv term` can give the score. */
  readonly leftToTerm?: string;
  /** Why a row that is `missing` is not on the list to confirm yet, and what to do. */
  readonly whyNotZero?: string;
  /** Present while a row that is `missing` is on the list to confirm: the end of the student's last day. */
  readonly missingAt?: string;
  /** All attempts that were graded. Only if several attempts or commits compete. */
  readonly gradedAttempts?: readonly GradedAttempt[];
  /** SHA-256 of the student's files, in hexadecimal digits; `null` if there are none. Equal files have equal hashes. */
  readonly filesHash: string | null;
  /**
   * The folder of this submission, relative to `class.json`: `submissions/KEY`. It has the student's files in
   * `labs/lab1/` and so on, the reports of failures in `reports/`, and `results.json` in the format of Gradescope.
   */
  readonly folder: string;
  /**
   * The compiler's errors in the graded parts, one per line: `labs/lab1/raw-api.ts(3,1): error TS…`. They cost no
   * points. Missing if the files cannot be read, or if the compiler fails on them.
   */
  readonly typeErrors?: readonly string[];
  /** Whether the code ran in the sandbox, on the machine that graded it. Missing if no grade of it has ended. */
  readonly sandboxed?: boolean;
  /** The results of the tests, in the order of the catalogue. Tests that did not finish are omitted. */
  readonly tests: readonly SubmissionTest[];
}

export interface SubmissionTest {
  /** The test's id. */
  readonly id: string;
  /** The result of the test. */
  readonly verdict: Verdict;
  /** Either all points of the test, or 0. */
  readonly earned: number;
  /** The number of seeds up to and including the smallest failing one, or all seeds if none failed. */
  readonly seedsRun: number;
  /** The number of events in these seeds. */
  readonly events: number;
  /** The trace hash, as 16 hexadecimal digits; `null` for a test on real sockets. */
  readonly traceHash: string | null;
  /** Present only if the test did not pass. */
  readonly failure?: SubmissionFailure;
  /** Present only for a gate. */
  readonly gate?: true;
  /** The ids of the failed gates that withhold the points of this test. Present only if the test itself passed. */
  readonly withheldBy?: readonly string[];
  /** The mean of each measurement over the seeds. Present only if the test takes measurements, and passed. */
  readonly figures?: FigureValues;
}

export interface SubmissionFailure {
  /** The failing seed; `null` for a test on real sockets. */
  readonly seed: number | null;
  /** The violated property. */
  readonly rule: string;
  /** How it was violated. */
  readonly message: string;
  /** Whether the run has shown harm. Present only for a violation. */
  readonly unsafe?: boolean;
  /** The function that broke a promise of its doc comment, and what it did. Present only if one is known. */
  readonly clause?: string;
  /** Present only for some common kinds of mistakes. */
  readonly cause?: Cause;
  /** A command that reproduces the failure in the student's project. */
  readonly replay: string;
  /** The documentation page and heading that explain the failure. */
  readonly docs: string;
  /** The path of the failure's HTML report, relative to `class.json`; `null` if there is none. */
  readonly report: string | null;
}

/** `times.json`: what differs from run to run. */
export interface ClassTimes {
  readonly schema: 1;
  readonly wallSeconds: number;
  /** The times of each submission, by its key. */
  readonly submissions: Readonly<Record<string, SubmissionTimes>>;
}

export interface SubmissionTimes {
  /** When the hand-in was last read, in ISO 8601. */
  readonly readAt?: string;
  readonly wallSeconds: number;
  /** The CPU time that the grader's workers spent on this submission's tests. */
  readonly cpuSeconds: number;
}
