import { lstatSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { dirname, join, normalize } from 'node:path';

import { EXTRA_TESTS_FILE } from '#grader/catalogue/tests-of-edition';
import { areOmissions } from '#grader/run/explain/omissions';
import { discardFiles, makeTemporaryFolder } from '#server/system/files';
import { PROJECT_ROOT } from '#grader/root';
import { isRecord } from '#harness/workers/pool/protocol';
import { assert } from '#kit/assert';
import { decodeText } from '#kit/decode-text';
import { makeFolder } from '#kit/engines/make-folder';
import { GRADE_RESULTS } from '#teach/stored/class-shapes';

import { type GradeLimits, GradeProcess } from './grade-process';
import type { Job, JobEnd, JobResults } from './job';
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
  private readonly folder = makeTemporaryFolder('typekv-grade-');
  private readonly process: GradeProcess;

  constructor(
    { files, assumedFiles = {}, extraTests, ...settings }: Job,
    limits: GradeLimits,
    sandbox: Sandbox | undefined,
  ) {
    mkdirSync(join(this.folder, 'labs'));
    writeFiles(join(this.folder, 'labs'), files);
    writeFiles(join(this.folder, 'reference'), assumedFiles);
    // The tests are passed in a file, because the length of an argument is limited, and other users can see it.
    if (extraTests !== undefined) writeFileSync(join(this.folder, EXTRA_TESTS_FILE), JSON.stringify(extraTests));
    this.process = new GradeProcess(this.folder, RESULTS_FILE, settings, limits, sandbox);
    this.end = this.finish(settings.exam !== undefined).finally(() => discardFiles(this.folder));
  }

  kill(): void {
    this.process.kill();
  }

  private async finish(isExam: boolean): Promise<JobEnd<Job> | typeof KILLED> {
    const end = await this.process.end;
    if (end.kind === 'killed') return KILLED;
    if (end.kind === 'failed') return end;
    const written = this.readResults();
    if (isExam && isRecord(written)) return { kind: 'examined', exam: written };
    if (!isGrade(written)) return { kind: 'failed', reason: `The ${isExam ? 'job' : 'grade'} wrote no results.` };
    const { results, reports, omissions } = written;
    return { kind: 'graded', results, reports, omissions: areOmissions(omissions) ? omissions : [] };
  }

  /** Reads the results, but only from a regular file: a link could lead to a file of the instructor. */
  private readResults(): unknown {
    const file = join(this.folder, RESULTS_FILE);
    const status = lstatSync(file, { throwIfNoEntry: false });
    if (status?.isFile() !== true || status.size > RESULTS_BYTES_MAX) return undefined;
    try {
      return JSON.parse(withoutMachinePaths(decodeText(readFileSync(file)), this.folder, PROJECT_ROOT));
    } catch {
      return undefined;
    }
  }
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
