import Table from 'cli-table3';
import type { Command } from 'commander';

import type { Course } from '#grader/catalogue/course';
import type { CoursePart } from '#grader/catalogue/course-part';
import { loadPartModule } from '#grader/catalogue/part-modules';
import { testsOf } from '#grader/catalogue/suites';
import { PARTS } from '#kit/parts';
import { visibleText } from '#kit/visible-text';
import { courseFor, fromCheckout, requireCheckout } from '#cli/checkout';
import type { Action } from '#cli/commands';
import { EXIT, type ExitCode } from '#cli/exit-codes';
import { type OptionRules, always, sameRule } from '#cli/option-rules';
import { checkoutOption, courseOption } from '#cli/options';
import { printError } from '#cli/print';
import { showProgress } from '#cli/progress/progress';

interface PartsFlags {
  readonly json?: boolean;
  readonly course?: string;
  readonly check?: boolean;
}

export function define(command: Command): Action {
  command
    .option('--json', 'print the folders of the parts as a JSON array')
    .addOption(courseOption())
    .addOption(checkoutOption('--check', 'report everything that a part lacks: files, tests, points, page, mutants'));
  return (flags: PartsFlags) => (flags.check === true ? reportFindings() : list(flags));
}

export const optionRules: OptionRules<PartsFlags> = {
  ...always('check'),
  ...sameRule(['json', 'course'], ({ check }: PartsFlags) => check === true && 'with --check'),
};

function list({ json, course: file }: PartsFlags): ExitCode {
  const course = courseFor(file);
  for (const part of course.ownParts) course.requireUsed(part.name, [part]);
  process.stdout.write(`${json === true ? JSON.stringify(course.usedFolders) : printTable(course)}\n`);
  return EXIT.pass;
}

const TITLE_WIDTH_MIN = 16;

function printTable(course: Course): string {
  const parts = course.usedParts;
  const head = ['part', 'title', 'folder', 'points', 'tests', 'seeds'];
  // With the borders, the table has 80 columns. A long name of an own lab leaves less room for the titles.
  const nameWidth = Math.max('folder'.length, ...parts.map(({ name }) => name.length)) + 2;
  const table = new Table({
    head,
    colWidths: [nameWidth, Math.max(TITLE_WIDTH_MIN, 51 - 2 * nameWidth), nameWidth, 8, 7, 7],
    wordWrap: true,
    style: { head: [], border: [], compact: true },
  });
  table.push(...parts.map((part) => row(part, course)));
  return `${table.toString()}\nTo open the lesson of a part: npx typekv docs ${parts[0]!.name}`;
}

function row(part: CoursePart, course: Course): string[] {
  const { name, title, folder, optional, suite, isOwnLab = false } = part;
  const tests =
    suite === undefined
      ? testsOf(part, course)
      : (loadPartModule(suite, 'tests/index.ts')?.tests ?? []).filter((test) => test.part === name);
  const points = tests.reduce((sum, test) => sum + test.points, 0);
  const seeds = tests.reduce((sum, test) => sum + (test.kind === 'simulated' ? test.seeds : 0), 0);
  return [
    name,
    optional === true ? `${visibleText(title)} (${isOwnLab ? 'own lab' : 'optional'})` : title,
    folder,
    String(points),
    String(tests.length),
    String(seeds),
  ];
}

async function reportFindings(): Promise<ExitCode> {
  requireCheckout('--check');
  showProgress('Checking the files, tests, pages and mutants of the parts');
  const findings = await fromCheckout('checkParts')(PARTS);
  for (const { where, problem, action } of findings) printError(`${where}: ${problem}: ${action}.`);
  if (findings.length > 0) return EXIT.failed;
  process.stdout.write(`All ${PARTS.length} parts are complete.\n`);
  return EXIT.pass;
}
