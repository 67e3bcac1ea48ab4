import { join } from 'node:path';

import type { Command } from 'commander';

import type { Action } from '#cli/commands';
import { endCommand } from '#cli/end-command';
import { EXIT, type ExitCode } from '#cli/exit-codes';
import { type OptionRules, always, sameRule } from '#cli/option-rules';
import { addGradeOptions, courseOption, listOption, positiveInteger, repeatable, workersOption } from '#cli/options';
import { stubTexts } from '#cli/pack/stub-texts';
import { print } from '#cli/print';
import { showProgress } from '#cli/progress/progress';
import { QUEUE_RULES, queueOption, queuePasswordOption } from '#cli/queue-options';
import { SANDBOX_RULES, allowNoSandboxOption } from '#cli/sandbox-options';
import { typekvFingerprint } from '#grader/result-cache/fingerprint';
import { runningCode } from '#grader/result-cache/running-code';
import { GRADE_OPTION_NAMES, type GradeOptions } from '#grader/run/plan/grade-options';
import { type Selection, select } from '#grader/run/plan/plan';
import { UsageError } from '#grader/usage-error';
import { quantity } from '#kit/quantity';
import type { SubmissionChange } from '#teach/class/changes';
import { CLASS_USE, ClassFolder } from '#teach/class/class-folder';
import { ClassProgress } from '#teach/class/class-progress';
import { type GradeClassOptions, gradeClass } from '#teach/class/grade-class';
import { DEFAULT_LIMITS } from '#teach/class/jobs/grade-process';
import { whileSameCode } from '#teach/class/jobs/same-code-queue';
import { type QueueFlags, checkFirstRun, openQueue } from '#teach/class/open-queue';
import { readClass } from '#teach/class/read-class';
import { hasUnfinishedCommit, readClassResults } from '#teach/class/read-results';
import { changeLines, checkChangeLog } from '#teach/class/regrade/change-log';
import { commitClass, finishInterruptedCommit, lastChanges } from '#teach/class/regrade/commit';
import { Regrade } from '#teach/class/regrade/regrade';
import type { ClassResults } from '#teach/class/results';
import { readEarlierTerms } from '#teach/class/similarity/earlier-terms';
import { type FoundClass, handedIn } from '#teach/class/submission';
import { type Summary, changedGradeLines, dryRunSummary, gradeSummary, withRemarks } from '#teach/class/summary';
import { typeErrorsOf } from '#teach/class/type-errors';
import { writeViews } from '#teach/class/write-views';
import { foreseenConflicts, withMissingScores, withScores } from '#teach/course/class-scores';
import { confirmationLines, foreseenDoubts, parseConfirmations, withConfirmations } from '#teach/course/confirmations';
import type { Assignment, Confirmation } from '#teach/course/course';
import {
  COURSE_RULES,
  type CourseFlags,
  assignmentOption,
  optionsToGrade,
  partsToGrade,
  readAssignment,
} from '#teach/course/course-options';
import { checkedMaximum } from '#teach/course/work-score';
import { withGradebookPlan, writeGradebook } from '#teach/gradebook/class-gradebook';
import { type Roster, readRoster } from '#teach/gradebook/roster';
import { askWitness } from '#teach/own-tests/ask-witness';
import { courseToGrade } from '#teach/own-tests/own-tests';
import { userName, withFolderLock } from '#teach/stored/folder-lock';

interface ClassFlags extends QueueFlags, CourseFlags, GradeOptions {
  readonly out?: string;
  readonly remove?: string;
  readonly confirm?: string;
  readonly dryRun?: boolean;
  readonly parts?: string;
  readonly roster?: string;
  readonly column?: string;
  readonly since?: string;
  readonly compareWith?: readonly string[];
}

export function define(command: Command): Action {
  command
    .argument(
      '[submissions...]',
      'any folders, .zip and .tar.gz files, or git repositories; each may contain many submissions',
    )
    .option(
      '--out <dir>',
      'folder for the results; required, except with --dry-run. Run the command again to continue an ' +
        'interrupted run. The results of students who are not in this run are kept',
    )
    .addOption(listOption('--remove <keys>', 'remove these students from the results in --out (comma-separated keys)'))
    .addOption(listOption('--confirm <key=points>', 'import these doubtful points (comma-separated)'))
    .option(
      '--dry-run',
      'list the students, the use of each file and the problems; grade nothing, write nothing, and clone no ' +
        'remote repository',
    )
    .addOption(listOption('--parts <parts>', 'labs or parts (comma-separated; default: all but optional ones)'))
    .addOption(courseOption())
    .addOption(assignmentOption())
    .option('--roster <file>', 'the export of your gradebook, or a table of the students (CSV)')
    .option(
      '--column <name>',
      "the gradebook's column for the grades, by its title or id; any other name makes a new column " +
        "(default: the assignment's column in the course file, or a new one)",
    )
    .option(
      '--since <file>',
      'the class.json of an earlier run: the overview shows who has handed in other files, and which points ' +
        'changed',
    )
    .addOption(
      repeatable<readonly string[]>(
        '--compare-with <path>',
        'results or hand-ins of an earlier term: they are searched for similar code, and are not graded',
        (path, before = []) => [...before, path],
      ),
    );
  addGradeOptions(command)
    .option(
      '--minutes <n>',
      'the time that the grade of one submission may take',
      positiveInteger,
      DEFAULT_LIMITS.minutes,
    )
    .addOption(workersOption())
    .addOption(allowNoSandboxOption())
    .option('--require-sandbox', 'accept no stored result that was graded without the sandbox: grade it again')
    .addOption(queueOption('grade on the workers of this'))
    .addOption(queuePasswordOption());
  return gradeAll;
}

export const optionRules: OptionRules<ClassFlags> = {
  ...COURSE_RULES,
  // With --dry-run, these options describe the run that it previews.
  ...always('out', 'dryRun', 'parts', 'roster', 'column', 'since', ...GRADE_OPTION_NAMES),
  ...always('compareWith'),
  ...SANDBOX_RULES,
  ...QUEUE_RULES,
  remove: ({ out }) => out === undefined && 'without --out',
  confirm: ({ course }) => course !== undefined && "with --course. Use the assignment's setting confirm",
  ...sameRule(
    ['minutes', 'workers'],
    ({ queue }: ClassFlags) => queue !== undefined && 'with --queue. Give it to npx typekv worker',
  ),
};

const NO_GRADE =
  'Unless the course file lists such a test under drop, nobody gets a grade. Correct the test or your solution, or ' +
  'drop the test, and run this command again.';

/** What the options and their files say. */
interface ClassRun {
  readonly paths: readonly string[];
  readonly remove: readonly string[];
  readonly confirmations: readonly Confirmation[];
  readonly assignment: Assignment | undefined;
  readonly selection: Selection;
  readonly earlier: ClassResults | undefined;
  readonly roster: Roster | undefined;
}

/** Options and their files are checked first, so that a mistake in them costs no time. */
async function gradeAll(paths: readonly string[], flags: ClassFlags): Promise<ExitCode> {
  const remove = flags.remove?.split(',').filter((key) => key !== '') ?? [];
  const confirmations = parseConfirmations(flags.confirm);
  if (paths.length + remove.length + confirmations.length === 0) return finishCommit(flags);
  const assignment = readAssignment(flags);
  const options = optionsToGrade(assignment, flags);
  const course = courseToGrade({ ...flags, assignment: assignment?.name });
  const named = flags.parts?.split(',').filter((name) => name !== '') ?? [];
  const graded = partsToGrade(assignment, { ...options, parts: named });
  const selection = select({ ...options, parts: graded }, course);
  const earlier = flags.since === undefined ? undefined : readClassResults('--since', flags.since);
  const roster = flags.roster === undefined ? undefined : readRoster(flags.roster);
  roster?.notes.forEach((note) => print(note));
  const run = { paths, remove, confirmations, assignment, selection, earlier, roster };
  if (flags.dryRun === true) return runSteps(run, flags, undefined);
  const { out } = flags;
  if (out === undefined) throw new UsageError('Name a folder for the results with --out <dir>, or add --dry-run.');
  if (paths.length > 0) checkFirstRun(join(out, CLASS_USE.marker), flags);
  return withFolderLock(out, CLASS_USE, () => runSteps(run, flags, new ClassFolder(out)));
}

/** Without submissions, `class` can only finish a commit. That needs none of the inputs of the interrupted run. */
function finishCommit({ out, dryRun }: ClassFlags): Promise<ExitCode> {
  if (out === undefined || dryRun === true || !hasUnfinishedCommit(out))
    throw new UsageError('Name the submissions: folders, archives or repositories.');
  return withFolderLock(out, CLASS_USE, () => {
    printChanges(finishInterruptedCommit(new ClassFolder(out)));
    print(
      `${out} now has the results of the interrupted run. To get its pages, class.csv and the files for your ` +
        'platform, run the interrupted command again.',
    );
    return EXIT.pass;
  });
}

/**
 * The steps of `class`.
 * @param folder `undefined` in a dry run
 */
async function runSteps(run: ClassRun, flags: ClassFlags, folder: ClassFolder | undefined): Promise<ExitCode> {
  const { paths, remove, confirmations, assignment, selection, earlier, roster } = run;
  const { course } = selection;
  if (folder !== undefined) {
    folder.check();
    checkChangeLog(folder.path);
    printChanges(finishInterruptedCommit(folder));
  }
  const earlierChanges = folder && lastChanges(folder);
  const code = runningCode();
  const typekv = typekvFingerprint()?.hash;
  const regrade = new Regrade({
    out: flags.out,
    since: flags.since,
    remove,
    selection,
    assignment,
    options: [...(roster ? ['--roster'] : []), ...(flags.compareWith ? ['--compare-with'] : [])],
    requiresSandbox: flags.requireSandbox,
    typekv,
  });

  const grades = folder !== undefined && paths.length > 0;
  const witness = grades ? await askWitness(selection, flags, NO_GRADE) : undefined;

  showProgress('Reading the submissions');
  const terms = await readEarlierTerms(flags.compareWith ?? [], {
    selection,
    out: flags.out,
    skipsRemote: flags.dryRun,
  });

  const found = await readClass(paths, {
    selection,
    assignment,
    roster,
    confirmations,
    column: flags.column,
    skipsRemote: flags.dryRun,
    regrade,
  });
  const toGrade = regrade.withoutKept(found);
  const remarks = [...regrade.plan.remarks(found), ...terms.remarks];
  print(`Found ${quantity(handedIn(toGrade).length, 'submission')}.`);
  if (folder === undefined) {
    const tests = selection.tests.map(({ test }) => test);
    const conflicts = foreseenConflicts(found, assignment, assignment && checkedMaximum(assignment, tests));
    const doubts = new Map([...foreseenDoubts(found, assignment, regrade.storedRows), ...conflicts]);
    const plan = dryRunSummary(toGrade, doubts);
    return conclude(withGradebookPlan(withRemarks(plan, remarks), found, selection, assignment));
  }

  code.signal.throwIfAborted();
  const grading = {
    selection: { ...selection, course: witness?.marking(course) ?? course },
    folder,
    typekv,
    dropped: assignment?.dropped.map(({ id }) => id),
  };
  const graded = withScores(await grade(toGrade, grading, flags), toGrade, assignment, course);
  const merged = withConfirmations(regrade.merged(graded), found, regrade.storedRows);
  const results = withMissingScores(merged, found, assignment, regrade.storedRows);

  const changes = regrade.changes(results);
  const importsPoints = assignment === undefined;
  const logLines = changeLines(regrade.history(results), { time: new Date(), user: userName(), importsPoints });
  commitClass(folder, { results, record: regrade.record(), changes, logLines, staged: folder.stagedRun() });
  printChanges(changes);

  showProgress('Comparing the submissions, and writing the pages');
  const changed = changes.length > 0 ? changes : earlierChanges;
  const stubs = await stubTexts(course);
  writeViews(folder.path, results, { course, stubs, earlier, changed, earlierTerms: terms.code });
  const summary = withRemarks(gradeSummary(results, join(folder.path, 'index.html'), graded.submissions), remarks);
  const { lines, exitCode } = writeGradebook(summary, found, results, folder.path);
  folder.recordFiles(results);
  return conclude({ lines: [...lines, ...confirmationLines(results, assignment)], exitCode });
}

function printChanges(changes: readonly SubmissionChange[]): void {
  if (changes.length > 0) print(changedGradeLines(changes).join('\n'));
}

function conclude({ lines, exitCode }: Summary): ExitCode {
  print(lines.join('\n'));
  return exitCode;
}

async function grade(
  found: FoundClass,
  grading: Pick<GradeClassOptions, 'selection' | 'folder' | 'typekv' | 'dropped'>,
  flags: ClassFlags,
): Promise<ClassResults> {
  // This machine needs the sandbox even with a shared queue, because it runs the type check.
  const { queue, sandbox, refusal } = await openQueue(flags);
  const total = handedIn(found).length;
  const progress = new ClassProgress(total);
  const interrupt = (): void => {
    print(`Interrupted: ${progress.done} of ${total} are done. Run the same command again to continue.`);
    void queue.close().then(() => endCommand(EXIT.interrupted));
  };
  process.once('SIGINT', interrupt).once('SIGTERM', interrupt);
  const graded = gradeClass(found, {
    ...grading,
    queue: whileSameCode(queue, runningCode()),
    requiresSandbox: flags.requireSandbox,
    refusal,
    checkTypes: (files) => typeErrorsOf(files, { selection: grading.selection, sandbox }),
    finished: (submission, isKnown) => progress.finished(submission, isKnown),
  });
  await Promise.race([graded, runningCode().whenReplaced]);
  await queue.close();
  runningCode().throwIfReplaced();
  return graded;
}
