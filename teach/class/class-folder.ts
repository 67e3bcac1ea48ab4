import { existsSync, readFileSync, readdirSync, rmSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';

import { replaceFile } from '#server/system/files';
import { asJson, gradescope } from '#grader/output/write-results';
import type { ReportSource } from '#grader/output/report-source';
import { writeReport } from '#grader/output/write-report';
import type { GradeResults } from '#grader/run/results';
import { UsageError } from '#grader/usage-error';
import { isRecord } from '#harness/workers/pool/protocol';
import { decodeText } from '#kit/decode-text';
import { makeFolder } from '#kit/engines/make-folder';
import { visibleTexts } from '#kit/visible-text';

import type { ClassResults, ClassTimes, SubmissionResult, SubmissionTimes } from './results';
import type { SubmissionHead } from './submission-result';

/** A submission that is done. */
export interface FinishedSubmission {
  readonly result: SubmissionResult;
  readonly times: SubmissionTimes;
}

const CLASS_FILE = 'class.json';
/** The name under which finished submissions are recorded, so that an interrupted run can resume. */
const FINISHED = '.finished';

/** The output folder of `npx typekv class`. */
export class ClassFolder {
  /** @throws UsageError if the folder contains other files, which ours could overwrite */
  constructor(readonly path: string) {
    makeFolder(path);
    if (readdirSync(path).length > 0 && !existsSync(join(path, FINISHED)))
      throw new UsageError(`--out ${path}: this folder has other files. Name a new folder.`);
    makeFolder(join(path, FINISHED));
  }

  /**
   * The result that an earlier run has recorded for these inputs. Only its grade is reused: the name, the attempt and
   * the notes are those of `head`.
   *
   * @param inputs a hash of everything that the grade depends on
   */
  finished(head: SubmissionHead, inputs: string): FinishedSubmission | undefined {
    const record = readJson(this.recordOf(head.key));
    if (record?.['inputs'] !== inputs || !existsSync(join(this.path, head.folder))) return undefined;
    const result = { ...head, ...(record['grade'] as object) } as SubmissionResult;
    return { result, times: record['times'] as SubmissionTimes };
  }

  /**
   * Replaces the output folder of a submission with one that contains these files.
   * @param files the contents of the files, keyed by paths such as `lab1/raw-api.ts`
   */
  writeFiles({ key, folder }: SubmissionHead, files: ReadonlyMap<string, Uint8Array>): void {
    this.remove(key);
    makeFolder(join(this.path, folder));
    for (const [name, bytes] of files) {
      const file = join(this.path, folder, 'labs', name);
      makeFolder(dirname(file));
      writeFileSync(file, bytes);
    }
  }

  writeGrade({ folder, state }: SubmissionResult, results: GradeResults, reports: readonly ReportSource[]): void {
    const home = join(this.path, folder);
    for (const report of reports) writeReport({ ...report, base: join(home, report.base) });
    // Write the file only for a graded submission: Gradescope treats every valid file as a complete grade.
    if (state === 'graded')
      writeFileSync(join(home, 'results.json'), asJson(withoutTime(gradescope(visibleTexts(results)))));
  }

  /** Records a submission as finished. Call it after its other files are written. */
  finish(head: SubmissionHead, inputs: string, { result, times }: FinishedSubmission): void {
    const grade = Object.fromEntries(Object.entries(result).filter(([field]) => !(field in head)));
    writeWhole(this.recordOf(head.key), asJson({ inputs, grade, times }));
  }

  writeTimes(times: ClassTimes): void {
    writeWhole(join(this.path, 'times.json'), asJson(times));
  }

  /** Writes `class.json`, and removes the folders of submissions that only earlier runs had. */
  writeClass(results: ClassResults): void {
    const keys = new Set(results.submissions.map(({ key }) => key));
    makeFolder(join(this.path, 'submissions'));
    for (const entry of readdirSync(join(this.path, 'submissions'), { withFileTypes: true }))
      if (entry.isDirectory() && !keys.has(entry.name)) this.remove(entry.name);
    writeWhole(join(this.path, CLASS_FILE), asJson(results));
  }

  /** Removes the record first, so that it never describes a folder with other files. */
  private remove(key: string): void {
    rmSync(this.recordOf(key), { force: true });
    rmSync(join(this.path, 'submissions', key), { recursive: true, force: true });
  }

  private recordOf(key: string): string {
    return join(this.path, FINISHED, `${key}.json`);
  }
}

/** Removes the execution time, which differs from run to run and which Gradescope does not need. */
function withoutTime({ execution_time: _, ...results }: ReturnType<typeof gradescope>): unknown {
  return results;
}

/** Writes a file atomically, by renaming a temporary file, so that an interrupted run leaves no partial file. */
function writeWhole(file: string, text: string): void {
  writeFileSync(`${file}.new`, text);
  replaceFile(`${file}.new`, file);
}

function readJson(file: string): Readonly<Record<string, unknown>> | undefined {
  try {
    const content = JSON.parse(decodeText(readFileSync(file))) as unknown;
    return isRecord(content) ? content : undefined;
  } catch {
    return undefined;
  }
}
