import type { Command } from 'commander';

import { OldReports } from '#grader/output/old-reports';
import { printPlainFailure } from '#grader/output/print-reasons';
import { styleFor } from '#grader/output/terminal';
import { REPORTS } from '#grader/output/write-report';
import { describeOmissions, optional } from '#grader/run/explain/omissions';
import { type TestTexts, select } from '#grader/run/plan/plan';
import { findSolution, foldersFor } from '#grader/run/plan/solution';
import { UsageError } from '#grader/usage-error';
import { courseFor } from '#cli/checkout';
import type { Action } from '#cli/commands';
import { EXIT, type ExitCode } from '#cli/exit-codes';
import { type OptionRules, always } from '#cli/option-rules';
import { LastFailure } from '#cli/grade/last-failure';
import { printEarlierPart } from '#cli/next/earlier-part';
import { explainAgain, findNext } from '#cli/next/find-next';
import { printHint } from '#cli/next/print-hint';
import { describeTest, printAllPass, printDone, printMatchingPass, printNext, printSlips } from '#cli/next/print-next';
import { ShownHints } from '#cli/next/shown-hints';
import { taskBefore, tasksOfCourse } from '#cli/next/tasks';
import type * as WatchFile from '#cli/next/watch-course';
import { assumeOption, solutionOption, testOption, courseOption, workersOption } from '#cli/options';
import { printOwnLabs } from '#cli/parts/print-own-labs';
import { print, printError } from '#cli/print';
import { warnAboutEncodings } from '#cli/warn-about-encodings';

interface NextFlags {
  readonly test?: TestTexts;
  readonly more?: boolean;
  readonly watch?: boolean;
  readonly problems?: boolean;
  readonly solution: string;
  readonly assume?: string;
  readonly course?: string;
  readonly workers?: number;
}

export function define(command: Command): Action {
  command
    .argument('[parts...]', 'labs or parts (default: all but optional ones)')
    .addOption(testOption())
    .option('--more', 'show the next hint for the same test')
    .option('--watch', 'grade the current task after each save, and move on when it passes')
    .option('--problems', 'with --watch, also print the places that an editor should underline')
    .addOption(solutionOption('labs'))
    .addOption(assumeOption())
    .addOption(courseOption())
    .addOption(workersOption());
  return next;
}

export const optionRules: OptionRules<NextFlags> = {
  ...always('test', 'watch', 'solution', 'assume', 'course', 'workers'),
  more: ({ watch }) => watch === true && 'with --watch, which shows a hint when you press h',
  problems: ({ watch }) => watch !== true && 'without --watch',
};

/** Shows the one test to work on now. */
async function next(parts: readonly string[], flags: NextFlags): Promise<ExitCode> {
  const { solution: name, assume, course: courseFile, workers, test: text, more = false } = flags;
  const course = courseFor(courseFile);
  const { parts: selected, tests, assumed } = select({ parts, assume, test: text, includesEarlyChecks: true }, course);
  const solution = findSolution(name, course);
  const code = { course, solution, assumed };
  const graded = selected.filter((part) => !assumed.has(part.name));
  if (graded.length === 0) throw new UsageError(`--assume ${assume}: no part is left to work on.`);
  const ownLabs = parts.length === 0 && text === undefined ? printOwnLabs('next', code) : '';
  if (flags.watch === true)
    return loadWatch().watchCourse(
      { ...code, parts: graded, tests, courseFile },
      { text, workers, ownLabs, printsProblems: flags.problems === true },
    );
  const folders = foldersFor(solution, graded, assumed);
  warnAboutEncodings(folders);
  const oldReports = new OldReports(REPORTS, code);
  const test = await findNext(solution, graded, {
    course,
    tests,
    assumed,
    workers,
    grading: (part) => printError(`Grading ${part.name} …`),
    graded: (results) => oldReports.update(results, tests),
    found: (failure, files) =>
      new LastFailure(solution, course).save([failure], { assumed, course: courseFile, files }),
  });
  if (test === undefined && text !== undefined) {
    process.stdout.write(printMatchingPass(text));
    return EXIT.pass;
  }
  if (test === undefined) {
    const { columns } = styleFor(process.stdout);
    process.stdout.write(printAllPass(graded, { parts: course.parts, code, columns }) + ownLabs);
    return EXIT.pass;
  }
  if (text === undefined && !more && test.failure!.cause?.kind === 'stub') {
    const { columns } = styleFor(process.stdout);
    const earlier = await printEarlierPart(test, { ...code, folders, graded, tests, workers, columns, isWhole: true });
    process.stdout.write(earlier);
    if (earlier !== '') return EXIT.pointsLost;
    const done = taskBefore(test.id, tasksOfCourse(graded, tests, course));
    if (done !== undefined) process.stdout.write(printDone(done.title, done.tests.length, columns, done.testedLater));
  }
  const plan = tests.find((each) => each.test.id === test.id)!;
  const needsStory = course.help === 'symptom-first' && test.failure!.rule !== 'not implemented';
  const explanation = needsStory ? await explainAgain(plan, code, workers) : undefined;
  const style = styleFor(process.stdout);
  const described = describeTest(test, code, style.columns, explanation);
  const shown = new ShownHints(solution, test.id, described.hints);
  // The first hint of the page counts as shown, because a failure and its report show it too, also on other machines.
  const seen = Math.max(shown.count, described.section?.hint === undefined ? 0 : 1);
  const count = more ? Math.min(seen + 1, described.hints.length) : seen;
  if (!more) process.stdout.write(await printSlips(test, code, style));
  const help = optional('details', () => (more ? printHint(described, count) : printNext(described) + ownLabs));
  process.stdout.write(help ?? printPlainFailure(test, style.columns).join('\n'));
  for (const line of describeOmissions()) print(line);
  shown.save(count);
  return test.verdict === 'unknown' ? EXIT.internalError : EXIT.pointsLost;
}

/** Loads the watch mode lazily, because it imports everything that a grade needs. */
function loadWatch(): typeof WatchFile {
  // eslint-disable-next-line @typescript-eslint/no-require-imports
  return require('#cli/next/watch-course') as typeof WatchFile;
}
