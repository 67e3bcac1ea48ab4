/** What a folder of results remembers about its rows, so that a later run can keep them without their hand-ins. */
import { join } from 'node:path';

import { readRecord } from '#teach/class/class-folder';
import type { Student } from '#teach/class/downloads/student';
import { platformId } from '#teach/class/match-rows';
import { CLASS_FILE, hasClassResults, readClassResults } from '#teach/class/read-results';
import type { ClassResults, SubmissionResult } from '#teach/class/results';
import { withoutCredentials } from '#teach/hand-in/git-addresses';
import type { StoredOwnTests } from '#teach/own-tests/same-tests';
import { STUDENT } from '#teach/stored/class-shapes';
import { fields, isObject, list, optional, table, text } from '#grader/shapes';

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
}

export interface RowRecord {
  /** The student as the download has described them, without what the roster adds. */
  readonly student: Student;
  /** What the course file has said about the row. Versions up to 0.5.0 did not record it. */
  readonly rules?: RowRules;
  /** Versions 0.3.0 to 0.5.0 recorded this hash instead: see `releasedHashes`. */
  readonly course?: string;
  /** A hash of what the roster has said about the row. Versions up to 0.2.0 did not record it. */
  readonly roster?: string;
  /** The hash of the TypeKV that has graded the row. */
  readonly typekv?: string;
  /** The version of that TypeKV, if it is known. */
  readonly version?: string;
  /** The source of the hand-in that these files have replaced, if only the name has matched them. */
  readonly replaces?: string;
}

const maybeText = optional(text);

export const CLASS_RECORD_SHAPE = fields<ClassRecord>({
  options: list(text),
  ownSourcesHash: maybeText,
  removed: optional(list(text)),
  rows: table(
    fields<RowRecord>({
      student: STUDENT,
      rules: optional(isObject),
      course: maybeText,
      roster: maybeText,
      typekv: maybeText,
      version: maybeText,
      replaces: maybeText,
    }),
  ),
});

/** @throws DamagedFile */
export function readClassRecord(folder: string): ClassRecord | undefined {
  return readRecord(folder, CLASS_RECORD, CLASS_RECORD_SHAPE);
}

export interface SavedRow extends RowRecord {
  readonly result: SubmissionResult;
}

export interface SavedClass {
  readonly results: ClassResults;
  readonly options: readonly string[];
  readonly ownTests: StoredOwnTests;
  /** See `ClassRecord`. */
  readonly removed: readonly string[];
  /** The rows with a hand-in. */
  readonly rows: readonly SavedRow[];
}

/** @returns `undefined` if no run has ended in this folder */
export function readSavedClass(folder: string): SavedClass | undefined {
  if (!hasClassResults(folder)) return undefined;
  const results = readClassResults('--out', join(folder, CLASS_FILE));
  const record = readClassRecord(folder);
  const records = new Map(Object.entries(record?.rows ?? {}));
  const handedIn = results.submissions.filter(({ state }) => state !== 'missing');
  // `class.json` has the version of the last run. It is that of each row only if one TypeKV has graded all of them.
  const isOfOneTypekv = new Set([...records.values()].map(({ typekv }) => typekv)).size <= 1;
  const version = isOfOneTypekv ? results.version : undefined;
  return {
    results,
    removed: record?.removed ?? [],
    ownTests: storedOwnTests(results, record),
    options: record?.options ?? (handedIn.length < results.submissions.length ? ['--roster'] : []),
    rows: handedIn.map((result) => {
      const row: RowRecord = records.get(result.key) ?? { student: studentOf(result) };
      return { ...row, version: row.rules === undefined ? version : row.version, result };
    }),
  };
}

export function storedOwnTests({ assignment }: ClassResults, record: ClassRecord | undefined): StoredOwnTests {
  return { ownTestsHash: assignment?.ownTestsHash, ownSourcesHash: record?.ownSourcesHash };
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

/** The student of a row that has no record. */
function studentOf(row: SubmissionResult): Student {
  const { name, email, login, platform, members, source, repository } = row;
  const items =
    repository === undefined
      ? []
      : [{ kind: 'repository' as const, address: repository.address, isFromStudent: false, source }];
  return { name, id: platformId(row), email, login, platform, members, notes: [], attempts: [{ items, source }] };
}
