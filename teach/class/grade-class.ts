import { createHash } from 'node:crypto';
import { join } from 'node:path';

import { renderFiles } from '#grader/output/write-report';
import { omit, takeOmissions } from '#grader/run/explain/omissions';
import type { Selection } from '#grader/run/plan/plan';
import { UsageError } from '#grader/usage-error';
import { VERSION } from '#grader/version';
import { diskRemedy } from '#server/leveldb/level-error';
import { passedTests } from '#teach/course/work-score';
import { assumedFiles, hashOfFiles } from '#teach/hand-in/part-files';

import { type AttemptOutcome, bestAttempt, gradeRivals, needsInstructor } from './best-attempt';
import type { ClassFolder, FinishedSubmission } from './class-folder';
import { classOptions } from './jobs/class-options';
import { type Job, type JobEnd, type JobQueue, encodeFiles } from './jobs/job';
import { CLASS_FILE, readClassFile } from './read-results';
import type { ClassOptions, ClassResults, ClassTest, SubmissionResult, SubmissionTimes } from './results';
import type { FoundClass, Submission } from './submission';
import { type SubmissionHead, gradedResult, undecided, ungradedResult } from './submission-result';

export interface GradeClassOptions {
  readonly selection: Selection;
  /** The ids of the tests that do not count, and so need no verdict. Default: none. */
  readonly dropped?: readonly string[] | undefined;
  readonly folder: ClassFolder;
  readonly queue: JobQueue;
  /** The fingerprint of this TypeKV; `undefined` if it is not known. Only results with the same one are reused. */
  readonly typekv: string | undefined;
  /** Whether results of an earlier run are reused only if they were graded in the sandbox. */
  readonly requiresSandbox?: boolean;
  /** The error with which `queue` rejects all jobs, if it does. Then no type check runs either. */
  readonly refusal?: Error;
  /**
   * Type-checks submissions.
   * @param byHash the files of each submission, keyed by their hash, so that identical submissions are checked only
   *   once
   * @returns the type errors of each submission, keyed by the same hashes
   */
  readonly checkTypes: (
    byHash: ReadonlyMap<string, Submission['files']>,
  ) => Promise<ReadonlyMap<string, readonly string[]>>;
  /**
   * Called when a submission is done.
   * @param isKnown whether its result was reused from an earlier run
   */
  readonly finished: (submission: FinishedSubmission, isKnown: boolean) => void;
}

const NO_TIME: SubmissionTimes = { wallSeconds: 0, cpuSeconds: 0 };

/**
 * Grades all submissions, and stages the folder of each. A submission that an earlier run graded into the
 * same folder is skipped if its files, the options and TypeKV are unchanged.
 */
export async function gradeClass(
  { submissions, account, readAt }: FoundClass,
  settings: GradeClassOptions,
): Promise<ClassResults> {
  const begun = process.hrtime.bigint();
  const grading = new ClassGrading(settings);
  const stored = settings.refusal && (await grading.requireStored(submissions, settings.refusal));
  const chosen = submissions.map((submission) => grading.choose(submission));
  const [finished, typeErrors] = await Promise.all([
    Promise.all(chosen.map(async (each) => grading.grade(await each))),
    stored ?? Promise.all(chosen).then((all) => settings.checkTypes(filesByHash(all))),
  ]);
  finished.sort((left, right) => (left.result.key < right.result.key ? -1 : 1));
  const results: ClassResults = {
    schema: 1,
    version: VERSION,
    options: grading.options,
    possible: grading.tests.reduce((sum, test) => sum + test.points, 0),
    tests: grading.tests,
    submissions: finished.map(({ result }) => withTypeErrors(result, typeErrors)),
    account,
  };
  const times = Object.fromEntries(finished.map(({ result: { key }, times: own }) => [key, { ...own, readAt }]));
  settings.folder.stageTimes({ schema: 1, wallSeconds: secondsSince(begun), submissions: times });
  return results;
}

/** The work that becomes a row, and the attempts with which it has competed. */
interface ChosenWork extends Pick<SubmissionResult, 'gradedAttempts'> {
  readonly submission: Submission;
}

function filesByHash(chosen: readonly ChosenWork[]): ReadonlyMap<string, Submission['files']> {
  const submissions = chosen.map(({ submission }) => submission);
  return new Map(submissions.filter(({ files }) => files.size > 0).map(({ files }) => [hashOfFiles(files), files]));
}

type TypeErrorsByHash = ReadonlyMap<string | null, SubmissionResult['typeErrors']>;

function withTypeErrors(result: SubmissionResult, byHash: TypeErrorsByHash): SubmissionResult {
  const typeErrors = byHash.get(result.filesHash);
  return typeErrors === undefined ? result : { ...result, typeErrors };
}

/** @returns the files of the reports, and the end of the job without the reports that cannot be rendered */
function renderReports(end: JobEnd): { end: JobEnd; reportFiles: ReadonlyMap<string, string> } {
  if (end.kind !== 'graded') return { end, reportFiles: new Map() };
  omit(...(end.omissions ?? []));
  const rendered = end.reports.map(renderFiles);
  const reports = end.reports.filter((_, i) => rendered[i] !== undefined);
  return {
    end: { ...end, reports, omissions: takeOmissions() },
    reportFiles: new Map(rendered.flatMap((files) => [...(files ?? [])])),
  };
}

/**
 * Runs a step that stores or evaluates what one submission has produced. If it fails, only this submission has no
 * verdict. An error that would affect all submissions, such as a full disk, is thrown again.
 */
function orNoVerdict<Result>(head: SubmissionHead, step: () => Result): Result | SubmissionResult {
  try {
    return step();
  } catch (error) {
    const message = String(error);
    if (error instanceof UsageError || diskRemedy(message) !== undefined) throw error;
    const reason = `TypeKV could not store its files or its results (${message.slice(0, 200)}). Please report it.`;
    return ungradedResult(head, { state: 'no verdict', reason });
  }
}

class ClassGrading {
  readonly options: ClassOptions;
  readonly tests: readonly ClassTest[];
  private readonly assumedFiles: Job['assumedFiles'];
  /**
   * The outcome of each grading job, so that identical submissions are graded only once. Many students hand in the
   * unchanged stubs.
   */
  private readonly ends = new Map<string, Promise<JobEnd>>();

  constructor(private readonly settings: GradeClassOptions) {
    const { selection } = settings;
    this.options = classOptions(selection);
    const assumed = assumedFiles(selection);
    this.assumedFiles = assumed.size === 0 ? undefined : encodeFiles(assumed);
    this.tests = selection.tests.map(({ test: { id, part, title, points, references, gate } }) => ({
      id,
      part,
      name: title,
      points,
      references,
      ...(gate === true && { gate }),
    }));
  }

  /** Returns the stored type errors. If a grade or a type check is missing, it throws before anything is written. */
  async requireStored(submissions: readonly Submission[], refusal: Error): Promise<TypeErrorsByHash> {
    const { folder } = this.settings;
    const rows = readClassFile(join(folder.path, CLASS_FILE))?.submissions ?? [];
    const checked = new Map(rows.map(({ filesHash, typeErrors }) => [filesHash, typeErrors]));
    for (const each of submissions) {
      const { submission } = await this.choose(each);
      const { head, inputs } = this.describe(submission);
      const needsGrade = submission.problem === undefined && !this.ifReusable(folder.finished(head, inputs));
      if (head.filesHash !== null && (needsGrade || !checked.has(head.filesHash))) throw refusal;
    }
    return checked;
  }

  async choose(submission: Submission): Promise<ChosenWork> {
    const { rivals, people, byHand, personal, rosterProblem, namesake, isDraft, statedTime } = submission;
    if (rivals === undefined || needsInstructor(submission)) return { submission };
    const outcomes = await gradeRivals(rivals.attempts, this.tests, (each) => this.tryAttempt(each));
    const best = bestAttempt(rivals.assignment, this.tests, outcomes);
    const ofRow = { people, byHand, personal, rosterProblem, namesake, isDraft, statedTime };
    return { ...best, submission: { ...best.submission, ...ofRow } };
  }

  async grade({ submission, gradedAttempts }: ChosenWork): Promise<FinishedSubmission> {
    const { result, times } = await this.gradeOne(submission);
    return { result: gradedAttempts === undefined ? result : { ...result, gradedAttempts }, times };
  }

  /** Grades an attempt without writing its files. */
  private async tryAttempt(attempt: Submission): Promise<AttemptOutcome> {
    if (attempt.files.size === 0) return 'unreadable';
    const { head, inputs } = this.describe(attempt);
    const own = { ...head, key: `${head.key}.attempt-${head.filesHash!.slice(0, 12)}` };
    const known = this.ifReusable(this.settings.folder.cachedGrade(own, inputs));
    if (known !== undefined) return passedTests(known.result);
    const end = await this.runOnce(head.filesHash!, attempt.files);
    const result = orNoVerdict(own, () => this.resultOf(own, end));
    if (result.state !== 'graded') return 'no verdict';
    this.settings.folder.cacheGrade(own, inputs, { result, times: NO_TIME });
    return passedTests(result);
  }

  private ifReusable(saved: FinishedSubmission | undefined): FinishedSubmission | undefined {
    if (this.settings.typekv === undefined) return undefined;
    if (saved !== undefined && undecided(saved.result.tests, this.settings.dropped).length > 0) return undefined;
    return this.settings.requiresSandbox === true && saved?.result.sandboxed !== true ? undefined : saved;
  }

  /** @returns the row before its grade, and a hash of everything that the grade depends on */
  private describe(submission: Submission): { head: SubmissionHead; inputs: string } {
    const { files, partsWithWork: _parts, problem: _problem, timing: _timing, rivals: _rivals, ...origin } = submission;
    const filesHash = files.size === 0 ? null : hashOfFiles(files);
    const inputs = createHash('sha256')
      .update(
        JSON.stringify([
          this.settings.typekv,
          this.settings.selection.course.files,
          this.options,
          this.assumedFiles,
          filesHash,
        ]),
      )
      .digest('hex');
    return { head: { ...origin, filesHash, folder: `submissions/${origin.key}` }, inputs };
  }

  private async gradeOne(submission: Submission): Promise<FinishedSubmission> {
    const { head, inputs } = this.describe(submission);
    const known =
      submission.problem === undefined ? this.ifReusable(this.settings.folder.finished(head, inputs)) : undefined;
    const finished = known ?? (await this.gradeNew(head, inputs, submission));
    this.settings.finished(finished, known !== undefined);
    return finished;
  }

  private async gradeNew(
    head: SubmissionHead,
    inputs: string,
    { files, problem }: Submission,
  ): Promise<FinishedSubmission> {
    const { folder } = this.settings;
    const cleared = folder.clear(head);
    const unwritten = orNoVerdict(head, () => void cleared.writeFiles(files));
    if (unwritten !== undefined) return { result: unwritten, times: NO_TIME };
    if (problem !== undefined || head.filesHash === null) {
      const result = ungradedResult(head, problem ?? { state: 'unreadable', reason: 'There are no files.' });
      return { result, times: NO_TIME };
    }
    const { end, reportFiles } = renderReports(await this.runOnce(head.filesHash, files));
    const result = orNoVerdict(head, () => {
      const graded = this.resultOf(head, end);
      if (end.kind === 'graded') folder.writeGrade(graded, end.results, reportFiles);
      return graded;
    });
    const { wallSeconds, cpuSeconds } = end.kind === 'graded' ? end.results : NO_TIME;
    const finished = { result, times: { wallSeconds, cpuSeconds } };
    // Record only graded submissions as finished, so that the next run retries the others.
    if (result.state === 'graded') folder.finish(head, inputs, finished);
    return finished;
  }

  private resultOf(head: SubmissionHead, end: JobEnd): SubmissionResult {
    return { ...gradedResult(head, this.tests, end, this.settings.dropped), sandboxed: end.sandboxed };
  }

  private runOnce(filesHash: string, files: Submission['files']): Promise<JobEnd> {
    const known = this.ends.get(filesHash);
    if (known !== undefined) return known;
    const end = this.settings.queue.run({
      options: this.options,
      files: encodeFiles(files),
      assumedFiles: this.assumedFiles,
      extraTests: this.settings.selection.course.files,
    });
    this.ends.set(filesHash, end);
    return end;
  }
}

function secondsSince(begun: bigint): number {
  return Math.round(Number(process.hrtime.bigint() - begun) / 1e7) / 100;
}
