/** What a folder of results remembers about its rows, so that a later run can keep them without their hand-ins. */
import type { Student } from '#teach/class/downloads/student';
import type { ClassResults, SubmissionResult } from '#teach/class/results';
import { withoutCredentials } from '#teach/hand-in/git-addresses';
import type { StoredOwnTests } from '#teach/own-tests/same-tests';
import { STUDENT } from '#teach/stored/class-shapes';
import { fields, isObject, list, optional, table, text } from '#grader/shapes';

import { LOGGED_SNAPSHOT, type LoggedSnapshot } from './repository-log';
import type { RowRules } from './row-rules';

/** The name of the record. No key has `_`. */
export const CLASS_RECORD = '_class';

export interface ClassRecord extends Pick<StoredOwnTests, 'ownSourcesHash'> {
  /** The options that a run must repeat if it keeps rows: `--roster`. */
  readonly options: readonly string[];
  /** The keys that the last run has given to `--remove`, so that the same command can run again. */
  readonly removed?: readonly string[];
  /** By key. */
  readonly rows: Readonly<Record<string, RowRecord>>;
  /** What the repositories contained in each run. It outlives the rows. Missing if there were none. */
  readonly repositories?: readonly LoggedSnapshot[];
}

export interface RowRecord {
  /** The student as the download has described them, without what the roster adds. */
  readonly student: Student;
  /** What the course file has said about the row. Missing if that is not known. */
  readonly rules?: RowRules;
  /** A hash of what the roster has said about the row. Missing if that is not known. */
  readonly roster?: string;
  /** The hash of the TypeKV that has graded the row. */
  readonly typekv?: string;
  /** The version of that TypeKV, if it is known. */
  readonly version?: string;
}

const maybeText = optional(text);

export const CLASS_RECORD_SHAPE = fields<ClassRecord>({
  options: list(text),
  ownSourcesHash: maybeText,
  removed: optional(list(text)),
  repositories: optional(list(LOGGED_SNAPSHOT)),
  rows: table(
    fields<RowRecord>({
      student: STUDENT,
      rules: optional(isObject),
      roster: maybeText,
      typekv: maybeText,
      version: maybeText,
    }),
  ),
});

export interface SavedRow extends RowRecord {
  readonly result: SubmissionResult;
}

export interface SavedClass {
  readonly results: ClassResults;
  readonly options: readonly string[];
  readonly ownTests: StoredOwnTests;
  /** See `ClassRecord`. */
  readonly removed: readonly string[];
  readonly repositories: readonly LoggedSnapshot[];
  /** The rows with a hand-in. */
  readonly rows: readonly SavedRow[];
}

/** A student as the record stores them: the addresses of repositories lose their passwords. */
export function forRecord(student: Student): Student {
  const attempts = student.attempts.map((attempt) => ({
    ...attempt,
    items: attempt.items.map((item) =>
      item.kind === 'repository' ? { ...item, address: withoutCredentials(item.address) } : item,
    ),
  }));
  return { ...student, attempts };
}
