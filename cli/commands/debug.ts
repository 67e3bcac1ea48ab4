import { dirname, join, resolve } from 'node:path';

import type { Command } from 'commander';

import { courseFor } from '#cli/checkout';
import type { Action } from '#cli/commands';
import { debuggedRun } from '#cli/debug/debugged-run';
import { asInGrade, notesOnTest, withFailingRun } from '#cli/debug/failing-run';
import { renderDebugger } from '#cli/debug/html/page';
import { openInBrowser } from '#cli/debug/open-in-browser';
import { loadPrograms } from '#cli/debug/programs';
import { withFreeRun } from '#cli/debug/with-free-run';
import { EXIT, type ExitCode } from '#cli/exit-codes';
import { seedRule } from '#cli/grade/seed-rule';
import { withTestFile } from '#cli/grade/test-file';
import { type OptionRules, always, sameRule } from '#cli/option-rules';
import { assumeOption, courseOption, fileOption, integer, positiveInteger, solutionOption } from '#cli/options';
import { print, printError } from '#cli/print';
import { showProgress } from '#cli/progress/progress';
import { isWriteError, reasonOf } from '#grader/file-error';
import { OldReports } from '#grader/output/old-reports';
import { reportName } from '#grader/output/report-source';
import { REPORTS } from '#grader/output/write-report';
import { type Selection, select } from '#grader/run/plan/plan';
import { readReplay } from '#grader/run/plan/replay-file';
import { findSolution } from '#grader/run/plan/solution';
import { UsageError } from '#grader/usage-error';
import { overwriteFile } from '#server/system/files';
import { makeFolder } from '#server/system/make-folder';
import { withSlashes } from '#server/system/paths';

interface DebugFlags {
  readonly solution: string;
  readonly assume?: string;
  readonly course?: string;
  readonly test?: string;
  readonly seed?: number;
  readonly replay?: string;
  readonly file?: string;
  readonly stores?: number;
  readonly clients?: number;
  readonly output?: string;
  readonly open: boolean;
}

export function define(command: Command): Action {
  command
    .argument('[part]', 'the part of the test')
    .addOption(solutionOption('labs'))
    .addOption(assumeOption())
    .addOption(courseOption())
    .option('--replay <file>', 'the run in this .replay.json file, which is beside a report')
    .option('--test <text>', 'the test whose name or title contains this text')
    .addOption(fileOption())
    .option(
      '--seed <n>',
      'the seed; if it fails, the run of its report, or the shrunk run (default: one that fails, or 1)',
      integer,
    )
    .option(
      '--stores <n>',
      'a free run with this many stores (1 to 9) instead of a test; from lab2ac on',
      positiveInteger,
    )
    .option('--clients <n>', 'with --stores: the number of clients, 1 to 9 (default: 2)', positiveInteger)
    .option('--output <file>', 'the page to write (default: in reports/)')
    .option('--no-open', 'do not open the page, even if the output is a terminal');
  return debug;
}

export const optionRules: OptionRules<DebugFlags> = {
  ...always('solution', 'assume', 'stores', 'output', 'open'),
  course: ({ file }) => file !== undefined && 'with --file',
  ...sameRule(
    ['test', 'replay', 'file'],
    ({ stores }: DebugFlags) => stores !== undefined && 'with --stores, which runs no test',
  ),
  seed: (flags) => seedRule(flags.seed, flags),
  clients: ({ stores }) => stores === undefined && 'without --stores',
};

/** Writes the debugger page, in which the user chooses the next event of a run. */
async function debug(part: string | undefined, flags: DebugFlags): Promise<ExitCode> {
  const { solution, output, open } = flags;
  const selection = await selectRun(part, flags);
  const selected = debuggedRun(selection, solution);
  const usual = join(REPORTS, `debug-${reportName(selected.testId, selected.seed)}.html`);
  const file = output ?? usual;
  const { course, assumed } = selection;
  const oldReports = new OldReports(REPORTS, { course, solution: findSolution(solution, course), assumed });
  const run = flags.stores === undefined ? await asInGrade(selected, selection, solution) : selected;
  const isChosenByUser = (flags.test ?? flags.seed ?? flags.replay ?? flags.stores) !== undefined;
  const notes = [...(isChosenByUser ? [] : notesOnTest(run, selection, solution)), ...(run.notes ?? [])];
  for (const note of notes) printError(note);
  showProgress('Building the debugger');
  write(file, renderDebugger({ run: { ...run, notes }, ...(await loadPrograms()) }));
  // A page with a name of the user's choice is theirs to delete.
  if (file === usual) oldReports.add(selected.testId, selected.seed, file);
  print(`Wrote ${withSlashes(file)}. Open it in a browser.`);
  if (open && process.stdout.isTTY) openInBrowser(resolve(file));
  return EXIT.pass;
}

function selectRun(part: string | undefined, flags: DebugFlags): Selection | Promise<Selection> {
  const { stores, clients, seed, replay, solution } = flags;
  const named = courseFor(flags.course);
  const course = flags.file === undefined ? named : withTestFile(named, flags.file);
  // A replay file names its part. The solution need not have the later ones.
  const name = part ?? (replay === undefined ? undefined : readReplay(replay).test.split('/')[0]);
  const parts = name === undefined ? [] : [name];
  const selection = select({ ...flags, parts, includesEarlyChecks: true }, course, course.suites);
  if (stores !== undefined) return withFreeRun(selection, stores, clients, seed);
  return seed === undefined && replay === undefined ? withFailingRun(selection, solution) : selection;
}

function write(file: string, page: string): void {
  try {
    makeFolder(dirname(resolve(file)));
    overwriteFile(file, page);
  } catch (error) {
    if (!isWriteError(error)) throw error;
    throw new UsageError(`${file}: the page was not written (${reasonOf(error)}).`);
  }
}
