import { lstatSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { dirname, join, normalize } from 'node:path';

import { EXTRA_TESTS_FILE } from '#grader/catalogue/tests-of-edition';
import { isFileError, isSpawnError, reasonOf } from '#grader/file-error';
import { PROJECT_ROOT } from '#grader/root';
import { areOmissions } from '#grader/run/explain/omissions';
import { isRecord } from '#harness/workers/pool/protocol';
import { assert } from '#kit/assert';
import { discardFiles, makeTemporaryFolder } from '#server/system/files';
import { makeFolder } from '#server/system/make-folder';
import { GRADE_RESULTS } from '#teach/stored/class-shapes';

import { type GradeLimits, GradeProcess, type ProcessEnd } from './grade-process';
import {
  type Job,
  type JobEnd,
  type JobResults,
  describeDiskFailure,
  describeFailedStart,
  machineFailure,
} from './job';
import { withoutMachinePaths } from './machine-paths';
import type { Sandbox } from './sandbox';

/**
 * The outcome of a job whose process was killed by another program or the operating system. Such a job can be retried.
 */
export const KILLED = Symbol('killed');

const RESULTS_FILE = 'results.json';
/** The maximum size of a results file. With the reports of many failures, it has some megabytes. */
const RESULTS_BYTES_MAX = 500_000_000;

/** A job that runs on this machine. */
export class RunningJob {
  readonly end: Promise<JobEnd<Job> | typeof KILLED>;
  private process: GradeProcess | undefined;

  constructor(
    job: Job,
    private readonly limits: GradeLimits,
    private readonly sandbox: Sandbox | undefined,
  ) {
    this.end = this.run(job).catch(describeError);
  }

  kill(): void {
    this.process?.kill();
  }

  private async run({ files, assumedFiles = {}, extraTests, ...settings }: Job): Promise<JobEnd<Job> | typeof KILLED> {
    const folder = makeTemporaryFolder('typekv-grade-');
    try {
      mkdirSync(join(folder, 'labs'));
      writeFiles(join(folder, 'labs'), files);
      writeFiles(join(folder, 'reference'), assumedFiles);
      // The tests are passed in a file, because the length of an argument is limited, and other users can see it.
      if (extraTests !== undefined) writeFileSync(join(folder, EXTRA_TESTS_FILE), JSON.stringify(extraTests));
      this.process = new GradeProcess(folder, RESULTS_FILE, settings, this.limits, this.sandbox);
      return this.finish(await this.process.end, folder, settings.exam !== undefined);
    } finally {
      discardFiles(folder);
    }
  }

  private finish(end: ProcessEnd, folder: string, isExam: boolean): JobEnd<Job> | typeof KILLED {
    if (end.kind === 'killed') return KILLED;
    if (end.kind === 'failed') return end;
    const written = this.readResults(folder);
    if (isExam && isRecord(written)) return { kind: 'examined', exam: written };
    if (!isGrade(written)) return { kind: 'failed', reason: `The ${isExam ? 'job' : 'grade'} wrote no results.` };
    const { results, reports, omissions } = written;
    return { kind: 'graded', results, reports, omissions: areOmissions(omissions) ? omissions : [] };
  }

  /** Reads the results, but only from a regular file: a link could lead to a file of the instructor. */
  private readResults(folder: string): unknown {
    const file = join(folder, RESULTS_FILE);
    const status = lstatSync(file, { throwIfNoEntry: false });
    if (status?.isFile() !== true || status.size > RESULTS_BYTES_MAX) return undefined;
    try {
      return JSON.parse(withoutMachinePaths(readFileSync(file, 'utf8'), folder, PROJECT_ROOT));
    } catch {
      return undefined;
    }
  }
}

function describeError(error: unknown): JobEnd<Job> {
  const reason = isSpawnError(error) ? describeFailedStart(String(error)) : describeDiskFailure(error);
  if (reason !== undefined) return machineFailure(reason);
  if (!isFileError(error)) throw error;
  const failure = `The temporary folder cannot take the files of a job: ${reasonOf(error)}.`;
  // Once the job has a folder, the name of one of its files may be the cause.
  return (error as NodeJS.ErrnoException).syscall === 'mkdtemp'
    ? machineFailure(failure)
    : { kind: 'failed', reason: failure };
}

function writeFiles(folder: string, files: Job['files']): void {
  for (const [path, bytes] of Object.entries(files)) {
    assert(!normalize(path).startsWith('..'), 'a file of a job is outside of its folder');
    const file = join(folder, path);
    makeFolder(dirname(file));
    writeFileSync(file, Buffer.from(bytes, 'base64'));
  }
}

function isGrade(written: unknown): written is JobResults {
  return isRecord(written) && GRADE_RESULTS(written['results']) && Array.isArray(written['reports']);
}
