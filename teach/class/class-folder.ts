import { existsSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';

import { removeIfExists, writeFiles } from '#server/system/files';
import { asJson, gradescope } from '#grader/output/write-results';
import type { GradeResults } from '#grader/run/results';
import { assert } from '#kit/assert';
import { makeFolder } from '#kit/engines/make-folder';
import { visibleTexts } from '#kit/visible-text';
import { CLASS_TIMES, FINISHED_GRADE, WRITTEN_FILES } from '#teach/stored/class-shapes';
import { type FolderUse, refuseForeignFolder } from '#teach/stored/folder-lock';
import type { Check } from '#grader/shapes';
import { DamagedFile, readStoredJson, writeWhole } from '#teach/stored/stored-files';

import { filesOfRelease, moveAside, removeFiles } from './own-files';
import { readClassResults } from './read-results';
import type { ClassResults, ClassTimes, SubmissionResult, SubmissionTimes } from './results';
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

export const CLASS_FILE = 'class.json';
/** The name under which finished submissions are recorded, so that an interrupted run can resume. */
const FINISHED = '.finished';
const TIMES_FILE = 'times.json';

export const CLASS_USE: FolderUse = { command: 'class', marker: FINISHED };

const WITHOUT_RECORD = 'delete it and grade the whole class again';

/** The output folder of `npx typekv class`. */
export class ClassFolder {
  /** @throws UsageError if the folder contains other files, which ours could overwrite */
  constructor(readonly path: string) {
    refuseForeignFolder(path, CLASS_USE);
    makeFolder(join(path, FINISHED));
  }

  /**
   * The result that an earlier run has recorded for these inputs. Only its grade is reused: the name, the attempt and
   * the notes are those of `head`.
   *
   * @param inputs a hash of everything that the grade depends on
   */
  finished(head: SubmissionHead, inputs: string): FinishedSubmission | undefined {
    const record = this.cachedGrade(head.key);
    if (record?.inputs !== inputs || !existsSync(join(this.path, head.folder))) return undefined;
    return { result: { ...head, ...record.grade }, times: record.times };
  }

  /** The record is only a cache: if it is damaged, the submission is graded again. */
  private cachedGrade(key: string): CachedGrade | undefined {
    try {
      return readRecord(this.path, key, FINISHED_GRADE);
    } catch (error) {
      if (error instanceof DamagedFile) return undefined;
      throw error;
    }
  }

  /**
   * Removes TypeKV's files from the output folder of a submission, or creates that folder.
   * @returns the step that fills the folder. It is separate, because only its errors can be caused by the submission
   */
  clear(head: SubmissionHead): { writeFiles(files: ReadonlyMap<string, Uint8Array>): void } {
    this.remove(head.key);
    makeFolder(join(this.path, head.folder));
    return { writeFiles: (files) => this.writeFiles(head, files) };
  }

  /** @param files the contents of the files, keyed by paths such as `lab1/raw-api.ts` */
  private writeFiles({ key, folder, filesHash }: SubmissionHead, files: ReadonlyMap<string, Uint8Array>): void {
    this.claim(
      key,
      filesHash,
      [...files.keys()].map((name) => `labs/${name}`),
    );
    writeFiles(join(this.path, folder, 'labs'), files);
  }

  /** @param reports the texts of the reports' files, by paths that start at the folder of the submission */
  writeGrade(result: SubmissionResult, results: GradeResults, reports: ReadonlyMap<string, string>): void {
    const { key, folder, state, filesHash } = result;
    const home = join(this.path, folder);
    const names = [...reports.keys()];
    this.claim(key, filesHash, state === 'graded' ? [...names, 'results.json'] : names);
    writeFiles(home, reports);
    // Write the file only for a graded submission: Gradescope treats every valid file as a complete grade.
    if (state === 'graded')
      writeFileSync(join(home, 'results.json'), asJson(withoutTime(gradescope(visibleTexts(results)))));
  }

  /** Lists files as TypeKV's. Call it before they are written, so that the list is complete after an interruption. */
  private claim(key: string, filesHash: string | null, names: readonly string[]): void {
    assert(WRITTEN_FILES({ filesHash, names }), 'the name of a file is not valid');
    for (const name of names) moveAside(join(this.path, 'submissions', key, name));
    const written: WrittenFiles = { filesHash, names: [...(writtenFiles(this.path, key)?.names ?? []), ...names] };
    this.writeRecord(`${key}.files`, written);
  }

  /** Records a submission as finished. Call it after its other files are written. */
  finish(head: SubmissionHead, inputs: string, { result, times }: FinishedSubmission): void {
    const grade = Object.fromEntries(Object.entries(result).filter(([field]) => !(field in head)));
    this.writeRecord(head.key, { inputs, grade, times });
  }

  /** The times of submissions that are not in this run stay, until `writeClass` finds that they have no row. */
  writeTimes(times: ClassTimes): void {
    const submissions = { ...readTimes(this.path)?.submissions, ...times.submissions };
    writeWhole(join(this.path, TIMES_FILE), asJson({ ...times, submissions }));
  }

  /** Writes `class.json`, and removes TypeKV's files of the rows that it no longer has. */
  writeClass(results: ClassResults): void {
    const keys = new Set(results.submissions.map(({ key }) => key));
    const file = join(this.path, CLASS_FILE);
    const before = existsSync(file) ? readClassResults('--out', file).submissions : [];
    makeFolder(join(this.path, 'submissions'));
    for (const { key } of before) if (!keys.has(key)) this.remove(key);
    writeWhole(file, asJson(results));
    const times = readTimes(this.path);
    if (times === undefined) return;
    const submissions = Object.fromEntries(Object.entries(times.submissions).filter(([key]) => keys.has(key)));
    writeWhole(join(this.path, TIMES_FILE), asJson({ ...times, submissions }));
  }

  /** Saves something for later runs. See `readRecord`. */
  writeRecord(name: string, content: object): void {
    writeWhole(recordPath(this.path, name), asJson(content));
  }

  /** Removes the record first, so that it never describes a folder with other files. */
  private remove(key: string): void {
    const home = join(this.path, 'submissions', key);
    removeIfExists(recordPath(this.path, key));
    removeFiles(home, [...(writtenFiles(this.path, key)?.names ?? filesOfRelease(home)), 'index.html']);
    this.writeRecord(`${key}.files`, { filesHash: null, names: [] } satisfies WrittenFiles);
  }
}

/** @throws DamagedFile */
export function readTimes(folder: string): ClassTimes | undefined {
  return readStoredJson(join(folder, TIMES_FILE), CLASS_TIMES, WITHOUT_RECORD);
}

export function recordPath(folder: string, name: string): string {
  return join(folder, FINISHED, `${name}.json`);
}

/**
 * What `writeRecord` has saved in a folder of results. Reading does not create the folder.
 * @throws DamagedFile
 */
export function readRecord<Content>(folder: string, name: string, check: Check): Content | undefined {
  return readStoredJson(recordPath(folder, name), check, WITHOUT_RECORD);
}

/** @returns `undefined` if a released version has written the files */
export function writtenFiles(folder: string, key: string): WrittenFiles | undefined {
  return readRecord(folder, `${key}.files`, WRITTEN_FILES);
}

/** Removes the execution time, which differs from run to run and which Gradescope does not need. */
function withoutTime({ execution_time: _, ...results }: ReturnType<typeof gradescope>): unknown {
  return results;
}
