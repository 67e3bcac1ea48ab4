/** What a folder of results remembers about its rows, so that a later run can keep them without their hand-ins. */
import { existsSync } from 'node:fs';
import { join } from 'node:path';

import { CLASS_FILE, readRecord } from '#teach/class/class-folder';
import type { Student } from '#teach/class/downloads/student';
import { platformId } from '#teach/class/match-rows';
import { readClassResults } from '#teach/class/read-results';
import type { ClassResults, SubmissionResult } from '#teach/class/results';
import { withoutCredentials } from '#teach/hand-in/git-addresses';

/** The name of the record. No key has `_`. */
export const CLASS_RECORD = '_class';

export interface ClassRecord {
  /** The options that a run must repeat if it keeps rows: `--roster`. */
  readonly options: readonly string[];
  /** By key. */
  readonly rows: Readonly<Record<string, RowRecord>>;
}

export interface RowRecord {
  /** The student as the download has described them, without what the roster adds. */
  readonly student: Student;
  /** A hash of what the course file has said about the row. Released versions did not record it. */
  readonly course?: string;
  /** The same for the roster. */
  readonly roster?: string;
  /** The hash of the TypeKV that has graded the row. */
  readonly typekv?: string;
}

export interface SavedRow extends RowRecord {
  readonly result: SubmissionResult;
}

export interface SavedClass {
  readonly results: ClassResults;
  readonly options: readonly string[];
  /** The rows with a hand-in. */
  readonly rows: readonly SavedRow[];
}

/** @returns `undefined` if no run has ended in this folder */
export function readSavedClass(folder: string): SavedClass | undefined {
  if (!existsSync(join(folder, CLASS_FILE))) return undefined;
  const results = readClassResults('--out', join(folder, CLASS_FILE));
  const record = readRecord<ClassRecord>(folder, CLASS_RECORD);
  const records = new Map(Object.entries(record?.rows ?? {}));
  const handedIn = results.submissions.filter(({ state }) => state !== 'missing');
  return {
    results,
    options: record?.options ?? (handedIn.length < results.submissions.length ? ['--roster'] : []),
    rows: handedIn.map((result) => ({ ...(records.get(result.key) ?? { student: studentOf(result) }), result })),
  };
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
