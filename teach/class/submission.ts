import type { RowSettings } from '#teach/course/counting-work';
import type { Assignment, CourseProblem } from '#teach/course/course';
import type { WorkTiming } from '#teach/course/work-score';
import type { Gradebook } from '#teach/gradebook/gradebook';
import type { FileAccount } from '#teach/hand-in/hand-in';

import type { RepositoryLog } from './regrade/repository-log';
import type { SubmissionOrigin, SubmissionState } from './results';

/** A row of the results before any test runs: a student or a group, and the files to grade. */
export interface Submission extends SubmissionOrigin {
  /** Keyed and sorted by paths such as `lab1/raw-api.ts`. Empty if there is a problem. */
  readonly files: ReadonlyMap<string, Uint8Array>;
  /** The names of the graded parts on which the files have work. */
  readonly partsWithWork?: readonly string[];
  /** Why it cannot be graded. The reason says what to do. */
  readonly problem?: { readonly state: Exclude<SubmissionState, 'graded' | 'no verdict'>; readonly reason: string };
  /** How late it is by the course file. Only with a course file. */
  readonly timing?: WorkTiming;
  /** If the best attempt or commit counts, all that compete, the oldest first. The row itself is one of them. */
  readonly rivals?: { readonly assignment: Assignment; readonly attempts: readonly Submission[] };
}

/** The rows of the students who have handed in something. */
export function handedIn({ submissions }: FoundClass): readonly Submission[] {
  return submissions.filter(({ problem }) => problem?.state !== 'missing');
}

/** Everything that was found in the arguments of `class`. */
export interface FoundClass {
  readonly submissions: readonly Submission[];
  /** When the reading began, in ISO 8601. */
  readonly readAt?: string;
  /** What the course file says about each row, by key. */
  readonly settings?: ReadonlyMap<string, RowSettings>;
  /** Whether an entry of `students` in the course file cannot take effect. */
  readonly hasUnusedEntries?: boolean;
  /** What the repositories have contained in this run and in earlier ones. */
  readonly repositories?: RepositoryLog;
  /** The input files that belong to no submission. */
  readonly account: readonly FileAccount[];
  /** Writes the file for the learning platform. Its students are the first of `submissions`, in the same order. */
  readonly gradebook?: Gradebook;
  /** The scores that the instructor has confirmed, by key. */
  readonly confirmed?: ReadonlyMap<string, readonly number[]>;
  /** The time under which `confirm-missing` names a student, by key. */
  readonly confirmedMissing?: ReadonlyMap<string, number>;
  /** What the instructor must correct or add in the course file. */
  readonly courseProblems?: readonly CourseProblem[];
}
