import Table from 'cli-table3';
import type { Command } from 'commander';

import { PARTS, PART_FOLDERS, type Part } from '#kit/parts';
import { fromCheckout, requireCheckout } from '#cli/checkout';
import type { Action } from '#cli/commands';
import { EXIT, type ExitCode } from '#cli/exit-codes';
import { type OptionRules, always } from '#cli/option-rules';
import { checkoutOption } from '#cli/options';
import { loadSuite } from '#cli/parts/load-suite';
import { printError } from '#cli/print';
import { showProgress } from '#cli/progress/progress';

interface PartsFlags {
  readonly json?: boolean;
  readonly check?: boolean;
}

export function define(command: Command): Action {
  command
    .option('--json', 'print the folders of the parts as a JSON array')
    .addOption(checkoutOption('--check', 'report everything that a part lacks: files, tests, points, page, mutants'));
  return ({ json, check }: PartsFlags) => (check === true ? reportFindings() : list(json === true));
}

export const optionRules: OptionRules<PartsFlags> = {
  ...always('check'),
  json: ({ check }) => check === true && 'with --check',
};

function list(asJson: boolean): ExitCode {
  process.stdout.write(`${asJson ? JSON.stringify(PART_FOLDERS) : printTable()}\n`);
  return EXIT.pass;
}

function printTable(): string {
  const head = ['part', 'title', 'folder', 'points', 'tests', 'seeds'];
  // With the borders, the table has 80 columns.
  const table = new Table({
    head,
    colWidths: [8, 35, 8, 8, 7, 7],
    wordWrap: true,
    style: { head: [], border: [], compact: true },
  });
  table.push(...PARTS.map(row));
  return `${table.toString()}\nTo open the lesson of a part: npx typekv docs ${PARTS[0]!.name}`;
}

function row({ name, title, folder, optional }: Part): string[] {
  const tests = (loadSuite(folder) ?? []).filter(({ part }) => part === name);
  const points = tests.reduce((sum, test) => sum + test.points, 0);
  const seeds = tests.reduce((sum, test) => sum + (test.kind === 'simulated' ? test.seeds : 0), 0);
  return [
    name,
    optional === true ? `${title} (optional)` : title,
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
