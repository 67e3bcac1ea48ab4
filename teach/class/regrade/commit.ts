/**
 * Replaces the results of a folder atomically, although they are several files. A write-ahead record has all that a
 * run stores, or names its staged files, and it is removed when the files are in place. After an interruption, readers
 * refuse the folder, and the next run repeats these writes.
 */
import { removeIfExists } from '#server/system/files';
import type { SubmissionChange } from '#teach/class/changes';
import {
  type ClassFolder,
  STAGED_SUBMISSION,
  type StagedRun,
  WITHOUT_RECORD,
  readRecord,
} from '#teach/class/class-folder';
import { PENDING, recordPath } from '#teach/class/read-results';
import { CHANGES, CLASS_RESULTS, CLASS_TIMES, type StoredResults } from '#teach/stored/class-shapes';
import { DamagedFile } from '#teach/stored/stored-files';
import { fields, list, optional, text } from '#grader/shapes';

import { appendChanges } from './change-log';
import { CLASS_RECORD, CLASS_RECORD_SHAPE, type ClassRecord } from './saved-class';

const LAST_CHANGES = '_changes';

export interface ClassCommit {
  readonly results: StoredResults;
  readonly record: ClassRecord;
  readonly changes: readonly SubmissionChange[];
  /** See `changeLines`. */
  readonly logLines: string;
  /** Versions up to 0.7.0 staged nothing: they replaced these files before the commit. */
  readonly staged?: StagedRun;
}

const COMMIT = fields<ClassCommit>({
  results: CLASS_RESULTS,
  record: CLASS_RECORD_SHAPE,
  changes: CHANGES,
  logLines: text,
  staged: optional(fields<StagedRun>({ submissions: list(STAGED_SUBMISSION), times: optional(CLASS_TIMES) })),
});

export function commitClass(folder: ClassFolder, commit: ClassCommit): void {
  folder.writeRecord(PENDING, commit);
  apply(folder, commit);
}

/**
 * @returns the changes of the interrupted run, if there was one
 * @throws DamagedFile
 */
export function finishInterruptedCommit(folder: ClassFolder): readonly SubmissionChange[] {
  const commit = readRecord<ClassCommit>(folder.path, PENDING, COMMIT);
  if (commit === undefined) return [];
  const lost = commit.staged?.submissions.find((submission) => folder.hasLostFiles(submission));
  if (lost !== undefined)
    throw new DamagedFile(recordPath(folder.path, PENDING), `the new files of ${lost.key} are missing`, WITHOUT_RECORD);
  apply(folder, commit);
  return commit.changes;
}

/** The changes of the last run that had any. */
export function lastChanges(folder: ClassFolder): readonly SubmissionChange[] {
  return readRecord<readonly SubmissionChange[]>(folder.path, LAST_CHANGES, CHANGES) ?? [];
}

function apply(folder: ClassFolder, { results, record, changes, logLines, staged }: ClassCommit): void {
  appendChanges(folder.path, logLines);
  if (changes.length > 0) folder.writeRecord(LAST_CHANGES, changes);
  folder.writeClass(results, staged);
  folder.writeRecord(CLASS_RECORD, record);
  removeIfExists(recordPath(folder.path, PENDING));
}
