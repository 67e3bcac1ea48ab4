/** The command `grade`: chooses the tests, and starts a `Grading` for each round. */
import { courseFor } from '#cli/checkout';
import { endCommand } from '#cli/end-command';
import { EXIT, type ExitCode } from '#cli/exit-codes';
import { Corrections } from '#cli/grade/correction';
import { type GradeFlags, type Graded, Grading } from '#cli/grade/grading';
import { LastFailure } from '#cli/grade/last-failure';
import { partsOfFile } from '#cli/grade/problems';
import type * as TestFile from '#cli/grade/test-file';
import { printOwnLabs } from '#cli/parts/print-own-labs';
import { print } from '#cli/print';
import { watchSolution } from '#cli/watch-solution';
import type { Course } from '#grader/catalogue/course';
import { optional } from '#grader/run/explain/omissions';
import { failedTests, reasonsOf } from '#grader/output/failure-reasons';
import { styleFor } from '#grader/output/terminal';
import { checkWritable } from '#grader/output/write-results';
import { partOf } from '#grader/run/gates';
import type { GradePool } from '#grader/run/make-pool';
import { select } from '#grader/run/plan/plan';
import { type Solution, findSolution, foldersFor } from '#grader/run/plan/solution';
import { wrap } from '#harness/report/text/wrap';

/**
 * Grades once, or with `--watch` after each change.
 *
 * @param takePool returns the worker pool for one grade. The grade closes the pool. It gets the failure that the grade
 *   repeats, if any
 * @throws UsageError for an invalid name or file
 */
export async function gradeParts(
  named: readonly string[],
  given: GradeFlags,
  takePool: (repeated?: LastFailure) => GradePool,
): Promise<ExitCode> {
  const base = courseFor(given.course);
  const solution = findSolution(given.solution, base);
  const { parts, flags, course: chosen } = chooseRun(named, given, solution, base);
  const course = withFile(solution.name === 'reference' ? withAllVerdicts(chosen) : chosen, flags);
  const selection = select({ parts, ...flags }, course, course.suites);
  checkWritable(flags);
  const isDefault = parts.length === 0 && (flags.test ?? flags.replay ?? flags.file) === undefined;
  const corrections = new Corrections();
  const run = async (signal?: AbortSignal): Promise<ExitCode> => {
    const repeated = flags.lastFailure === true ? new LastFailure(solution, course) : undefined;
    const grading = new Grading(selection, solution, flags, takePool(repeated));
    const interrupt = (): void => grading.interrupt();
    const stopListening = (): void => void process.off('SIGINT', interrupt).off('SIGTERM', interrupt);
    // Use `on`, not `once`: Ctrl-C arrives twice, from the terminal and from npm. The second signal must not kill the
    // process.
    process.on('SIGINT', interrupt).on('SIGTERM', interrupt);
    signal?.addEventListener('abort', stopListening);
    const graded = await grading.run(signal);
    const code = grading.print(graded);
    if (code === EXIT.interrupted) return endCommand(code);
    stopListening();
    if (flags.watch === true) optional('hints', () => printCorrection(graded, corrections, course));
    if (isDefault) process.stdout.write(printOwnLabs('grade', { course, solution, assumed: selection.assumed }));
    return code;
  };
  if (flags.watch !== true) return run();
  // Refuse a wrong `--assume` or `--solution` at once, as without `--watch`.
  foldersFor(solution, selection.parts, selection.assumed);
  return watchSolution(solution.folder, run);
}

function printCorrection({ results, clauses }: Graded, corrections: Corrections, course: Course): void {
  const failed = reasonsOf(failedTests(results), course).flat();
  const failures = failed.map((test) => ({ test, clauses: clauses?.get(test.id) }));
  const marked = failures.find(({ test }) => test.id === corrections.markedTest);
  const correction = corrections.next(failures[0], course.help, marked);
  if (correction !== undefined) print(wrap(correction, styleFor(process.stdout).columns).join('\n'));
}

type ChosenRun = { readonly parts: readonly string[]; readonly flags: GradeFlags; readonly course: Course };

/** Replaces `--part-of` and `--last-failure` with the parts and options that they stand for. */
function chooseRun(parts: readonly string[], flags: GradeFlags, solution: Solution, course: Course): ChosenRun {
  if (flags.partOf !== undefined) return { parts: partsOfFile(flags.partOf, solution, course), flags, course };
  if (flags.lastFailure !== true) return { parts, flags, course };
  const run = new LastFailure(solution, course).read();
  const ofRun = run.course === undefined ? course : courseFor(run.course);
  return { parts: [partOf(run.test)], flags: { ...flags, ...run }, course: ofRun };
}

/** The reference shows its own failures, also in an edition that knows them. */
function withAllVerdicts(course: Course): Course {
  const { files } = course;
  return files?.withoutVerdict === undefined ? course : course.with({ files: { ...files, withoutVerdict: undefined } });
}

function withFile(course: Course, { file }: GradeFlags): Course {
  // Loaded only when it is needed, so that a grade starts fast.
  // eslint-disable-next-line @typescript-eslint/no-require-imports
  return file === undefined ? course : (require('#cli/grade/test-file') as typeof TestFile).withTestFile(course, file);
}
