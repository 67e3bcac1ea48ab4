import { existsSync, statSync } from 'node:fs';
import { basename, dirname, join } from 'node:path';

import { asJson, gradescope } from '#grader/output/write-results';
import type { GradeResults } from '#grader/run/results';
import { type Check, fields, optional } from '#grader/shapes';
import { assert } from '#kit/assert';
import { visibleTexts } from '#kit/visible-text';
import { removeFolder, removeIfEmpty, removeIfExists, replaceFile, syncFolder, writeFiles } from '#server/system/files';
import { listNames } from '#server/system/list-files';
import { makeFolder } from '#server/system/make-folder';
import { CLASS_TIMES, FINISHED_GRADE, ROW_KEY, type StoredResults, WRITTEN_FILES } from '#teach/stored/class-shapes';
import { unlistedFiles } from '#teach/stored/convert-class';
import { type FolderUse, refuseForeignFolder } from '#teach/stored/folder-lock';
import { FileHashes, moveAside } from '#teach/stored/own-files';
import { DamagedFile, readCachedJson, readStoredJson, writeWhole } from '#teach/stored/stored-files';

import { CLASS_FILE, FINISHED, readClassFile, recordPath } from './read-results';
import type { ClassTimes, SubmissionResult, SubmissionTimes } from './results';
import type { SubmissionHead } from './submission-result';

/** A submission that is done. */
export interface FinishedSubmission {
  readonly result: SubmissionResult;
  readonly times: SubmissionTimes;
}

interface CachedGrade {
  readonly inputs: string;
  readonly grade: Omit<SubmissionResult, keyof SubmissionHead>;
  readonly times: SubmissionTimes;
}

/** The files that TypeKV has written into the folder of a submission. It never deletes other files. */
export interface WrittenFiles {
  /** The hash of the student's files among them. */
  readonly filesHash: string | null;
  readonly names: readonly string[];
}

/** The new files of a submission, which wait in the staging folder until the commit. */
export interface StagedSubmission {
  readonly key: string;
  readonly files: WrittenFiles;
  /** Present if the submission has a grade. */
  readonly cached?: CachedGrade;
}

export const STAGED_SUBMISSION = fields<StagedSubmission>({
  key: ROW_KEY,
  files: WRITTEN_FILES,
  cached: optional(FINISHED_GRADE),
});

export interface StagedRun {
  readonly submissions: readonly StagedSubmission[];
  readonly times?: ClassTimes;
}

/** The staging folder, inside of `FINISHED`. It has a folder and a record per submission. */
const STAGED = '_staged';
/** The files that a run can make from `class.json` after its commit, beside the page of each submission. */
const VIEWS = [
  ...['index.html', 'similar.html', 'class.csv', 'import-blackboard.csv'],
  ...['canvas', 'moodle', 'brightspace'].flatMap((platform) => [`import-${platform}.csv`, `feedback-${platform}.zip`]),
];
const TIMES_FILE = 'times.json';

export const CLASS_USE: FolderUse = { command: 'class', marker: FINISHED };

export const WITHOUT_RECORD = 'delete it and grade the whole class again';

/** The output folder of `npx typekv class`. New results are staged, and only `writeClass` replaces earlier ones. */
export class ClassFolder {
  private readonly staged = new Map<string, StagedSubmission>();
  private readonly own: FileHashes;
  private times: ClassTimes | undefined;

  /** @throws UsageError if the folder contains other files, which ours could overwrite */
  constructor(readonly path: string) {
    refuseForeignFolder(path, CLASS_USE);
    makeFolder(join(path, FINISHED));
    this.own = new FileHashes(path, recordPath(path, '_hashes'));
  }

  /** @throws DamagedFile if `writeClass` would meet one */
  check(): void {
    readTimes(this.path);
    for (const name of listNames(join(this.path, FINISHED)))
      if (name.endsWith('.files.json')) writtenFiles(this.path, basename(name, '.files.json'));
  }

  /**
   * The result that an earlier run has recorded for these inputs. Only its grade is reused: the name, the attempt and
   * the notes are those of `head`. If that run was interrupted, its staged files become a part of this run.
   *
   * @param inputs a hash of everything that the grade depends on
   */
  finished(head: SubmissionHead, inputs: string): FinishedSubmission | undefined {
    const staged = this.readCache<StagedSubmission>(`${STAGED}/${head.key}`, STAGED_SUBMISSION);
    if (staged?.key === head.key && staged.cached?.inputs === inputs && this.isStaged(staged)) {
      this.staged.set(head.key, staged);
      return fromCache(head, staged.cached);
    }
    return existsSync(join(this.path, head.folder)) ? this.cachedGrade(head, inputs) : undefined;
  }

  /** Whether someone has deleted staged files of a submission before `writeClass` has installed them. */
  hasLostFiles(submission: StagedSubmission): boolean {
    const { key, files, cached } = submission;
    // Before it moves a file, `install` removes the earlier grade and lists the new files.
    const grade = this.readCache<CachedGrade>(key, FINISHED_GRADE);
    const hasEarlierGrade = grade !== undefined && grade.inputs !== cached?.inputs;
    const isListed = asJson(writtenFiles(this.path, key) ?? {}) === asJson(files);
    if (hasEarlierGrade || !isListed) return !this.isStaged(submission);
    // It removes the staging folder only after it has recorded the new grade.
    return cached !== undefined && grade === undefined && !existsSync(this.stagingFolder(key));
  }

  private isStaged({ key, files }: StagedSubmission): boolean {
    return files.names.every((name) => existsSync(join(this.stagingFolder(key), name)));
  }

  /** Like `finished`, for a caller that needs no files. */
  cachedGrade(head: SubmissionHead, inputs: string): FinishedSubmission | undefined {
    const cached = this.readCache<CachedGrade>(head.key, FINISHED_GRADE);
    return cached?.inputs === inputs ? fromCache(head, cached) : undefined;
  }

  /** The record is only a cache: if it is damaged, the submission is graded again. */
  private readCache<Content>(name: string, check: Check): Content | undefined {
    return readCachedJson(recordPath(this.path, name), check);
  }

  /**
   * Gives a submission an empty staging folder.
   * @returns the step that fills the folder. It is separate, because only its errors can be caused by the submission
   */
  clear({ key, folder, filesHash }: SubmissionHead): { writeFiles(files: ReadonlyMap<string, Uint8Array>): void } {
    const home = join(this.path, folder);
    if (existsSync(home) && !statSync(home).isDirectory())
      throw new DamagedFile(home, 'it is not a folder', 'rename it');
    this.discardStaged(key);
    makeFolder(this.stagingFolder(key));
    this.staged.set(key, { key, files: { filesHash, names: [] } });
    return {
      writeFiles: (files) => this.stage(key, new Map([...files].map(([name, bytes]) => [`labs/${name}`, bytes]))),
    };
  }

  /** @param reports the texts of the reports' files, by paths that start at the folder of the submission */
  writeGrade({ key, state }: SubmissionResult, results: GradeResults, reports: ReadonlyMap<string, string>): void {
    const files = new Map(reports);
    // Write the file only for a graded submission: Gradescope treats every valid file as a complete grade.
    if (state === 'graded') files.set('results.json', asJson(withoutTime(gradescope(visibleTexts(results)))));
    this.stage(key, files);
  }

  private stage(key: string, contents: ReadonlyMap<string, string | Uint8Array>): void {
    const { filesHash, names } = this.staged.get(key)!.files;
    const files: WrittenFiles = { filesHash, names: [...names, ...contents.keys()] };
    assert(WRITTEN_FILES(files), 'the name of a file is not valid');
    writeFiles(this.stagingFolder(key), contents, { flush: true });
    syncFoldersOf(this.stagingFolder(key), [...contents.keys()]);
    this.staged.set(key, { key, files });
  }

  /** Records a submission as finished. Call it after its other files are written. */
  finish(head: SubmissionHead, inputs: string, finished: FinishedSubmission): void {
    const staged: StagedSubmission = { ...this.staged.get(head.key)!, cached: toCache(head, inputs, finished) };
    this.writeRecord(`${STAGED}/${head.key}`, staged);
    this.staged.set(head.key, staged);
  }

  /** Like `finish`, for an attempt whose files are not written. */
  cacheGrade(head: SubmissionHead, inputs: string, finished: FinishedSubmission): void {
    this.writeRecord(head.key, toCache(head, inputs, finished));
  }

  /** The times of submissions that are not in this run stay, until `writeClass` finds that they have no row. */
  stageTimes(times: ClassTimes): void {
    this.times = { ...times, submissions: { ...readTimes(this.path)?.submissions, ...times.submissions } };
  }

  stagedRun(): StagedRun {
    return { submissions: [...this.staged.values()], times: this.times };
  }

  /**
   * Writes `class.json` and the staged files, and removes TypeKV's files that show earlier results. It can be repeated
   * after an interruption at any point.
   */
  writeClass(results: StoredResults, staged: StagedRun = this.stagedRun()): void {
    const rows = new Map(results.submissions.map((row) => [row.key, row]));
    const file = join(this.path, CLASS_FILE);
    const earlier = readClassFile(file)?.submissions ?? [];
    const replaced = [...earlier.filter(({ key }) => !rows.has(key)), ...staged.submissions];
    this.own.release(this.ownPaths([...replaced, ...rows.values()], replaced));
    for (const name of VIEWS) removeIfExists(join(this.path, name));
    makeFolder(join(this.path, 'submissions'));
    for (const before of earlier) {
      const after = rows.get(before.key);
      if (after === undefined) this.install({ key: before.key, files: { filesHash: null, names: [] } });
      else if (asJson(before) !== asJson(after)) removeIfExists(join(this.path, before.folder, 'index.html'));
    }
    for (const submission of staged.submissions) {
      this.install(submission);
      // Even a submission without files gets a page.
      makeFolder(join(this.path, 'submissions', submission.key));
    }
    removeIfEmpty(join(this.path, FINISHED, STAGED));
    writeWhole(file, asJson(results));
    const times = staged.times ?? readTimes(this.path);
    if (times === undefined) return;
    const submissions = Object.fromEntries(Object.entries(times.submissions).filter(([key]) => rows.has(key)));
    writeWhole(join(this.path, TIMES_FILE), asJson({ ...times, submissions }));
  }

  /** Call it when the views are written. */
  recordFiles({ submissions }: StoredResults): void {
    this.own.record(this.ownPaths(submissions, submissions));
  }

  private ownPaths(withPage: readonly { key: string }[], withFiles: readonly { key: string }[]): string[] {
    const files = withFiles.flatMap(({ key }) =>
      writtenNames(this.path, { key, folder: `submissions/${key}` }).map((name) => `submissions/${key}/${name}`),
    );
    return [...VIEWS, ...withPage.map(({ key }) => `submissions/${key}/index.html`), ...files];
  }

  /** Saves something for later runs. See `readRecord`. */
  writeRecord(name: string, content: object): void {
    writeWhole(recordPath(this.path, name), asJson(content));
  }

  /** Replaces TypeKV's files in the folder of a submission with the staged ones. */
  private install({ key, files, cached }: StagedSubmission): void {
    const home = join(this.path, 'submissions', key);
    // Remove the grade first, so that it never describes a folder with other files.
    removeIfExists(recordPath(this.path, key));
    const earlier = writtenNames(this.path, { key, folder: `submissions/${key}` });
    removeFiles(home, [...earlier.filter((name) => !files.names.includes(name)), 'index.html']);
    for (const name of files.names) if (!earlier.includes(name)) moveAside(join(home, name));

    // List the files before they arrive. Otherwise a repetition would take them for those of the staff.
    this.writeRecord(`${key}.files`, files);
    for (const name of files.names) {
      const source = join(this.stagingFolder(key), name);
      makeFolder(dirname(join(home, name)));
      if (existsSync(source)) replaceFile(source, join(home, name));
    }
    syncFoldersOf(home, files.names);
    if (cached !== undefined) this.writeRecord(key, cached);
    this.discardStaged(key);
  }

  private discardStaged(key: string): void {
    removeIfExists(recordPath(this.path, `${STAGED}/${key}`));
    removeFolder(this.stagingFolder(key));
    this.staged.delete(key);
  }

  private stagingFolder(key: string): string {
    return join(this.path, FINISHED, STAGED, key);
  }
}

/** Removes files of a folder, and then the folders that this leaves empty. */
function removeFiles(home: string, names: readonly string[]): void {
  for (const name of names) {
    removeIfExists(join(home, name));
    for (let folder = dirname(name); isGone(join(home, folder)) && folder !== '.';) folder = dirname(folder);
  }
}

/** An interrupted run may have removed a folder, but not yet its parent. */
function isGone(folder: string): boolean {
  return !existsSync(folder) || removeIfEmpty(folder);
}

/** Makes the paths of new files durable: syncs the folders that lead to them, from the parent of `home` on. */
function syncFoldersOf(home: string, names: readonly string[]): void {
  const foldersAbove = (name: string): string[] =>
    name === '.' ? ['..'] : [dirname(name), ...foldersAbove(dirname(name))];
  for (const folder of new Set(names.flatMap(foldersAbove))) syncFolder(join(home, folder));
}

function toCache(head: SubmissionHead, inputs: string, { result, times }: FinishedSubmission): CachedGrade {
  const grade = Object.fromEntries(Object.entries(result).filter(([field]) => !(field in head)));
  return { inputs, grade: grade as CachedGrade['grade'], times };
}

function fromCache(head: SubmissionHead, { grade, times }: CachedGrade): FinishedSubmission {
  return { result: { ...head, ...grade }, times };
}

/** @throws DamagedFile */
export function readTimes(folder: string): ClassTimes | undefined {
  return readStoredJson(join(folder, TIMES_FILE), CLASS_TIMES, WITHOUT_RECORD);
}

/**
 * What `writeRecord` has saved in a folder of results. Reading does not create the folder.
 * @throws DamagedFile
 */
export function readRecord<Content>(folder: string, name: string, check: Check): Content | undefined {
  return readStoredJson(recordPath(folder, name), check, WITHOUT_RECORD);
}

/** @returns `undefined` if the folder has no such list */
export function writtenFiles(folder: string, key: string): WrittenFiles | undefined {
  return readRecord(folder, `${key}.files`, WRITTEN_FILES);
}

export function writtenNames(
  out: string,
  { key, folder }: Pick<SubmissionResult, 'key' | 'folder'>,
): readonly string[] {
  return writtenFiles(out, key)?.names ?? unlistedFiles(join(out, folder));
}

/** Removes the execution time, which differs from run to run and which Gradescope does not need. */
function withoutTime({ execution_time: _, ...results }: ReturnType<typeof gradescope>): unknown {
  return results;
}
