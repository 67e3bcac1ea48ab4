/** An assignment of the course file, as `readAssignment` returns it. `docs/course-file.md` describes the keys. */
import type { HelpSettings } from '#grader/catalogue/course';
import type { OwnLabSource } from '#grader/catalogue/own-labs';
import type { GradeOptionName, GradeOptions } from '#grader/run/plan/grade-options';

/** Where something is written, for messages: `course.yml:12`. */
export type Place = string;

export interface Assignment {
  readonly name: string;
  readonly place: Place;
  /** The IANA name of the time zone of all times without an offset. */
  readonly zone: string;
  /** They are the same for all assignments of a file. */
  readonly helpSettings: HelpSettings;
  /** The late time that a student can spend in the term. It is the same for all assignments of a file. */
  readonly lateBudget?: LateBudget;
  /** The students who have left the course. They are the same for all assignments of a file. */
  readonly withdrawn?: readonly NamedStudent[];
  /** The instructor's own labs. They are the same for all assignments of a file. */
  readonly labs?: readonly OwnLabSource[];
  /** Empty if all scores are given by hand, as for an exam. */
  readonly parts: readonly WeightedParts[];
  /** The title or id of the gradebook's column that gets the scores, unless `--column` names another. */
  readonly column?: string;
  /** The highest score of an assignment without parts. */
  readonly outOf?: number;
  /** The values of `assume`, `seeds` and `seed-base`. `assume` lists single parts, in the order of the course. */
  readonly gradeOptions?: GradeOptions;
  /** Where the file sets each of these options. The command line can choose only the others. */
  readonly optionPlaces?: Partial<Record<GradeOptionName, Place>>;
  /** The tests that do not count for the score. */
  readonly dropped: readonly { readonly id: string; readonly place: Place }[];
  /**
   * The last instant that is on time, in milliseconds since 1970. It includes the grace period. Without it, nothing is
   * late.
   */
  readonly deadline?: number;
  readonly late: LatePolicy;
  /** Whether a hand-in is on time if the download says nothing about its time. */
  readonly isUndatedOnTime: boolean;
  readonly attempt: 'last' | 'first' | 'last-on-time' | 'best';
  /** A revision is a tag or a branch. `best` applies if the file sets none of `attempt`, `commit` and `revision`. */
  readonly commit: 'best' | 'last' | 'last-on-time' | { readonly revision: string };
  readonly students: readonly StudentSettings[];
  readonly confirmations?: readonly Confirmation[];
  readonly confirmedMissing?: readonly MissingConfirmation[];
  readonly tests: readonly OwnTestFile[];
}

/** A lab, a folder or a part, as one entry of `parts` names it. */
export interface WeightedParts {
  readonly name: string;
  /** The names of its parts. */
  readonly parts: readonly string[];
  /** The score for all points of these parts. Default: their points. */
  readonly weight?: number;
}

/** Days are counted from the student's deadline, for this assignment alone. All are 0 if late work is not accepted. */
export interface LatePolicy {
  readonly freeDays: number;
  /** The share of the score that each started day after the free days costs. */
  readonly penaltyPercent: number;
  /** Work that is more days late has the score 0. */
  readonly lastDay: number;
  /** The limit of the penalty. Default: 100. */
  readonly penaltyPercentMax?: number;
  /** The grace period, which the deadline and the extensions already include. */
  readonly graceMinutes?: number;
  /** Present if the budget of the term pays for the time after the free days, up to `max` units. */
  readonly budget?: { readonly unit: LateBudget['unit']; readonly max?: number };
}

export interface LateBudget {
  /** A unit that has begun is spent whole. */
  readonly unit: 'day' | 'hour';
  readonly amount: number;
  /** The students who have another amount. */
  readonly students: readonly (NamedStudent & { readonly amount: number })[];
}

/** A score or a correction that the instructor has entered. */
export interface HandPoints {
  /** It replaces the score after the penalty. */
  readonly score?: number;
  /** It is added last, and can be negative. */
  readonly add?: number;
  /** Why the points were given. The student's page shows it. */
  readonly reason: string;
}

/** The assignment does not count for a student. */
export interface Excuse {
  readonly reason?: string;
}

/** What applies to one person, even if they have worked in a group. */
export interface PersonalSettings {
  readonly byHand?: HandPoints;
  readonly excuse?: Excuse;
  readonly isWithdrawn?: boolean;
}

/** An entry of `students`. */
export interface NamedStudent {
  /** An id, an email address, a login, a name or the key of a row. */
  readonly id: string;
  readonly place: Place;
}

/** An entry of `confirm`. It has several scores if the late budgets of a group's members differ. */
export interface Confirmation extends NamedStudent {
  readonly scores: readonly number[];
}

/** A student under `confirm-missing`. */
export interface MissingConfirmation extends NamedStudent {
  /** The student had handed in nothing at this time, in milliseconds since 1970. */
  readonly time: number;
}

export interface StudentSettings extends NamedStudent, Omit<PersonalSettings, 'isWithdrawn'> {
  /** The student's own deadline with the grace period, in milliseconds since 1970. */
  readonly extension?: number;
  /** The time of the hand-in, in milliseconds since 1970. It replaces the times of the download and of the commit. */
  readonly submitted?: number;
  /** A path in the hand-in, an address, or the absolute path of a replacement on disk. */
  readonly use?: string;
  /** The branch, tag or commit that counts in the student's repository. */
  readonly revision?: string;
}

/** A file with tests of the instructor's own. */
export interface OwnTestFile {
  /** An absolute path. */
  readonly file: string;
  /** Set if the file is missing in the folder of a lab. See `OwnLabSource.mistake`. */
  readonly mistake?: string | undefined;
  readonly hidden: boolean;
  readonly place: Place;
}

/** Something that the instructor must correct or add in the course file. */
export interface CourseProblem {
  /** An entry with its line, or the key of a row. */
  readonly subject: string;
  /** What is wrong or missing. */
  readonly reason: string;
}

/** The name of the gradebook's column for an assignment. If the gradebook has no such column, it gets a new one. */
export function columnOf({ column, name }: Assignment): string {
  return column ?? `TypeKV ${name}`;
}
