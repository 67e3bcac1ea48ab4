/**
 * `npm run grade lab1 --seed 7` reaches us as `grade lab1 7`: npm takes `--seed` as an option of its own, and shows it
 * only in the environment, as `npm_config_seed=true`. This file puts the command line together again. Shells and
 * Windows change the order of the variables, so only the form of a word tells to which option it belongs.
 */
import { existsSync } from 'node:fs';

import type { Command, Option } from 'commander';

import { EDITION } from '#grader/catalogue/course';
import { shellCommand } from '#grader/shell-command';
import { UsageError } from '#grader/usage-error';

import { printError } from './print';

/** Our options that npm knows, or takes as an abbreviation, with npm's names. These can also come from an .npmrc. */
const SETTINGS_OF_NPM: Readonly<Record<string, string>> = {
  json: 'json',
  force: 'force',
  engine: 'engine-strict',
  yes: 'yes',
};

/** A longer list of possible commands would not help. */
const COMMANDS_MAX = 6;

/** One use of an option that npm has taken. */
interface Swallowed {
  readonly option: Option;
  /** npm keeps the value of `--seed=7`, but leaves that of `--seed 7` among the words. */
  readonly value: string | undefined;
}

/**
 * @param words the name of the command, then its arguments and options
 * @param warn called instead of throwing if the option may be a setting of npm
 * @throws UsageError if npm took an option of the command
 */
export function refuseSwallowedOptions(
  command: Command,
  words: readonly string[],
  environment: NodeJS.ProcessEnv,
  warn: (message: string) => void = printError,
): void {
  const { npm_lifecycle_event: script, npm_lifecycle_script: scriptText = '' } = environment;
  if (script !== words[0] && !scriptText.includes(`typekv ${words[0]}`)) return;
  const all = command.options.flatMap((option) => findSwallowed(option, words, environment));
  const isSetting = ({ option }: Swallowed): boolean => option.name() in SETTINGS_OF_NPM;
  // If no word looks like the value of `--json`, the variable comes from an .npmrc.
  const certain = all.filter((each) => !isSetting(each) || !lacksValue(each));
  const swallowed = restore(command, words, all).misfits <= restore(command, words, certain).misfits ? all : certain;
  if (swallowed.length === 0) return;

  const names = [...new Set(swallowed.map(({ option }) => option.long))];
  const [options, them] = names.length === 1 ? ['option', 'it'] : ['options', 'them'];
  const { commands } = restore(command, words, swallowed);
  const advice =
    commands.length === 0 || commands.length > COMMANDS_MAX
      ? `Type the command again, and begin it with: npx typekv ${words[0]}`
      : [commands.length === 1 ? 'Run:' : 'Run the line that you meant:', ...commands].join('\n');
  const message = `npm took ${names.join(' and ')} as its own ${options} and did not pass ${them} on. ${advice}`;
  if (swallowed.every((each) => isSetting(each) && !each.option.required)) return warn(message);
  throw new UsageError(message);
}

function findSwallowed(option: Option, words: readonly string[], environment: NodeJS.ProcessEnv): Swallowed[] {
  const name = SETTINGS_OF_NPM[option.name()] ?? option.name().replace(/^no-/, '');
  const text = environment[`npm_config_${name.replaceAll('-', '_')}`];
  if (text === undefined || words.some((word) => word.split('=')[0] === option.long)) return [];
  // npm joins the values of a repeated option with empty lines. `--no-open` gives `open` an empty value.
  return text
    .split('\n\n')
    .filter((value) => option.negate === (value === '' || value === 'false'))
    .map((value) => ({ option, value: option.negate || value === 'true' ? undefined : value }));
}

function lacksValue({ option, value }: Swallowed): boolean {
  return option.required && value === undefined;
}

interface Restored {
  /** The command lines that the user has most likely typed. Empty if too few words fit the options. */
  readonly commands: readonly string[];
  /** How many words of each do not have the form that their place needs. */
  readonly misfits: number;
}

function restore(command: Command, words: readonly string[], swallowed: readonly Swallowed[]): Restored {
  const firstOption = words.findIndex((word) => word.startsWith('-'));
  const operands = [...words.keys()].slice(1, firstOption < 0 ? undefined : firstOption);
  const lacking = swallowed.filter(lacksValue).map(({ option }) => option);
  const takesParts = command.registeredArguments[0]?.name() === 'parts';
  const fitsPlace = (word: string, option: Option | undefined): boolean =>
    option === undefined ? !takesParts || isParts(word) : looksLikeValue(option, word);
  const countMisfits = (assignment: Assignment): number =>
    operands.filter((at) => !fitsPlace(words[at]!, assignment.get(at))).length;
  const fitting = withMinimum(assignValues(lacking, operands, words), countMisfits);
  // People name the parts first: `grade lab2b lab2a` has been `grade lab2b --assume lab2a`.
  const sumOfPositions = (assignment: Assignment): number => [...assignment.keys()].reduce((sum, at) => sum + at, 0);
  const likely = takesParts ? withMinimum(fitting, (each) => -sumOfPositions(each)) : fitting.reverse();

  const complete = swallowed.filter((each) => !lacksValue(each));
  const commands = new Map<string, string>();
  for (const assignment of likely) {
    const pairs = operands.flatMap((at) => (assignment.has(at) ? [[assignment.get(at)!.long!, words[at]!]] : []));
    const line = [
      ...words.filter((_, at) => !assignment.has(at)),
      ...pairs.flat(),
      ...complete.flatMap(({ option, value }) => (value === undefined ? [option.long!] : [option.long!, value])),
    ];
    // Lines that differ only in the order of their options are the same command.
    const key = pairs.map(String).sort().join('\n');
    if (!commands.has(key)) commands.set(key, shellCommand(['npx', 'typekv', ...line]));
  }
  return { commands: [...commands.values()], misfits: likely.length === 0 ? Infinity : countMisfits(likely[0]!) };
}

/** The option to which a word belongs, by the position of the word. */
type Assignment = ReadonlyMap<number, Option>;

/** The ways to give each option one of the `free` positions. An option takes a word that fits, if there is one. */
function assignValues(options: readonly Option[], free: readonly number[], words: readonly string[]): Assignment[] {
  let assignments: Assignment[] = [new Map()];
  for (const option of options) {
    const fitting = withMinimum(free, (at) => (looksLikeValue(option, words[at]!) ? 0 : 1));
    assignments = assignments.flatMap((before) => {
      // The uses of a repeated option take their words from left to right, because their order does not matter.
      const previous = Math.max(0, ...free.filter((at) => before.get(at) === option));
      const left = fitting.filter((at) => at > previous && !before.has(at));
      return left.map((at) => new Map(before).set(at, option));
    });
  }
  return assignments;
}

function withMinimum<Item>(items: readonly Item[], measure: (item: Item) => number): Item[] {
  const minimum = items.reduce((least, item) => Math.min(least, measure(item)), Infinity);
  return items.filter((item) => measure(item) === minimum);
}

/** Judges by the name of the value in the help, or else by the option's parser. */
function looksLikeValue(option: Option, word: string): boolean {
  if (/<parts?>/.test(option.flags)) return isParts(word);
  if (option.flags.includes('<file>')) return /[./\\]/.test(word);
  if (option.flags.includes('<CODE>')) return word === 'labs' || word === 'reference' || existsSync(word);
  try {
    option.parseArg?.(word, undefined);
    return true;
  } catch {
    return false;
  }
}

function isParts(word: string): boolean {
  return word.split(/[, ]/).every((name) => EDITION.partsNamed(name) !== undefined);
}
