import { type Command, InvalidArgumentError, Option } from 'commander';

import { BYTE_UNITS } from '#server/system/byte-size';
import { EDITION } from '#grader/catalogue/course';
import { hasReferenceOf, thisEdition, thisKind } from '#grader/edition';
import { IS_INSTALLED } from '#grader/root';
import {
  GRADE_OPTIONS,
  GRADE_OPTION_NAMES,
  type GradeOptionName,
  type GradeOptionRow,
  type TestTexts,
} from '#grader/run/plan/grade-options';

import { pageFor } from './docs/edition-page';

/** An option as the pages describe it. They are written once for all editions: see `cli/docs/edition-page.ts`. */
interface PageDescription {
  /** It may have the comments for editions, and so may `defaultText`. */
  readonly description: string;
  readonly defaultText?: string | undefined;
  /** The editions that offer the option. Default: all. */
  readonly condition?: 'checkout' | 'instructors' | 'reference';
}

/** What the pages say about the options that differ between editions. */
const ON_PAGES = new WeakMap<Option, Partial<PageDescription>>();

function onPages(option: Option, page: Partial<PageDescription>): Option {
  ON_PAGES.set(option, page);
  return option;
}

export function describeForPages(option: Option): PageDescription {
  const value = option.defaultValue as string | number | undefined;
  const defaultText = option.defaultValueDescription ?? value?.toString();
  return { description: option.description, defaultText, ...ON_PAGES.get(option) };
}

const SOLUTIONS = 'labs, <!-- if reference -->reference, <!-- end -->or the path of a folder that has lab1/ or labs/';

export function solutionOption(defaultValue: 'labs' | 'reference', purpose = 'whose code to run'): Option {
  const description = `${purpose}: ${SOLUTIONS}`;
  const option = new Option('--solution <CODE>', pageFor(thisEdition(EDITION), description)).default(defaultValue);
  return onPages(option, { description });
}

/**
 * The option `--solution` for commands that need working code.
 * @param part the part that the command needs; this edition of the course may lack its reference
 */
export function workingSolutionOption(part: string, purpose: string): Option {
  const option = solutionOption(hasReferenceOf([part]) ? 'reference' : 'labs', purpose);
  const defaultText = `<!-- if reference ${part} -->reference<!-- else: labs -->`;
  return onPages(option, { ...describeForPages(option), defaultText });
}

export function workersOption(): Option {
  return new Option('--workers <n>', 'number of processes (default: one per core)').argParser(positiveInteger);
}

/** These options may be repeated: each use adds to the value. */
const REPEATABLE = new WeakSet<Option>();

/** An option that may be repeated. */
export function repeatable<Value>(
  flags: string,
  description: string,
  add: (text: string, before?: Value) => Value,
): Option {
  const option = new Option(flags, `${description}; repeatable`).argParser<Value | undefined>(add);
  REPEATABLE.add(option);
  return option;
}

/** Adds all options of a grade to a command. */
export function addGradeOptions(command: Command): Command {
  for (const name of GRADE_OPTION_NAMES) command.addOption(name === 'assume' ? assumeOption() : gradeOption(name));
  return command;
}

function gradeOption(name: GradeOptionName): Option {
  const { flag, value, description, default: usual }: GradeOptionRow = GRADE_OPTIONS[name];
  const help = usual === undefined ? description : `${description} (default: ${String(usual)})`;
  if (value === 'parts') return listOption(`${flag} <parts>`, help);
  if (value === 'text')
    return repeatable<TestTexts>(`${flag} <text>`, help, (text, before) =>
      before === undefined ? text : [before, text].flat(),
    );
  return new Option(`${flag} <n>`, help).argParser(value === 'count' ? positiveInteger : integer);
}

/** `--test`: a text, or a list if the option is repeated. */
export function testOption(): Option {
  return gradeOption('test');
}

/** Parses a comma-separated list whose items have no spaces. PowerShell can pass `a,b` as the one word `a b`. */
export function commaList(text: string): string {
  return text.trim().replaceAll(/\s*,\s*|\s+/g, ',');
}

/** An option with a comma-separated list. */
export function listOption(flags: string, description: string): Option {
  return repeatable<string>(flags, description, (list, before) =>
    commaList(before === undefined ? list : `${before},${list}`),
  );
}

export function assumeOption(): Option {
  const option = gradeOption('assume').hideHelp(thisEdition(EDITION).reference.size === 0);
  return onPages(option, { condition: 'reference' });
}

/** An option that only a checkout accepts: see `requireCheckout`. The help of the package does not offer it. */
export function checkoutOption(flags: string, description: string): Option {
  return onPages(new Option(flags, description).hideHelp(IS_INSTALLED), { condition: 'checkout' });
}

/** An option that an edition for students does not offer: see `requireTeach`. */
export function instructorOption(flags: string, description: string): Option {
  return forInstructors(new Option(flags, description));
}

/** The commands that students have, too, apply this option with `courseFor`. */
export function courseOption(): Option {
  return instructorOption('--course <file>', 'the course file, with your own labs, tests and settings');
}

/** Like `instructorOption`, for an option that exists already. */
export function forInstructors(option: Option): Option {
  return onPages(option.hideHelp(thisKind() === 'students'), { condition: 'instructors' });
}

/** If a non-repeatable option is given several times, the last value wins. Calls `warn` for each ignored value. */
export function reportReplacedValues(command: Command, warn: (line: string) => void): void {
  // An option and its negation, such as `--guided` and `--no-guided`, share an attribute.
  const values = new Map<string, string>();
  for (const option of command.options) {
    if (REPEATABLE.has(option)) continue;
    command.on(`option:${option.name()}`, (value: string = option.long!) => {
      const before = values.get(option.attributeName());
      if (before !== undefined && before !== value)
        warn(`${option.long} is repeated: only ${value} counts, not ${before}.`);
      values.set(option.attributeName(), value);
    });
  }
}

/** Parses an integer that is at least 1. */
export function positiveInteger(text: string): number {
  const value = integer(text);
  if (value === 0) throw new InvalidArgumentError('Expected a whole number above 0.');
  return value;
}

/** Parses an integer that is at least 0. */
export function integer(text: string): number {
  if (!/^\d+$/.test(text) || !Number.isSafeInteger(Number(text)))
    throw new InvalidArgumentError('Expected a whole number.');
  return Number(text);
}

/** Reads the port of the first store. It leaves room for the ports of the other stores. */
export function port(text: string): number {
  const value = integer(text);
  if (value < 1 || value > 65_000) throw new InvalidArgumentError('Expected a port from 1 to 65000.');
  return value;
}

/** Reads a number of bytes, at least 1: `500`, `500KiB`, `64MiB`, `1GiB`. */
export function byteSize(text: string): number {
  const [, digits, unit = ''] = /^(\d+) ?(KiB|MiB|GiB)?$/.exec(text) ?? [];
  const value = Number(digits) * BYTE_UNITS[unit]!;
  if (!Number.isSafeInteger(value) || value === 0)
    throw new InvalidArgumentError('Expected a number of bytes, such as 500KiB or 64MiB.');
  return value;
}

export function fileOption(): Option {
  return new Option(
    '--file <file>',
    'use your own tests in this file, which imports typekv/lab, instead of the graded ones',
  );
}
