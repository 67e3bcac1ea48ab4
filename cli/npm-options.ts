import type { Command, Option } from 'commander';

import { shellCommand } from '#grader/shell-command';
import { UsageError } from '#grader/usage-error';
import { partsNamed } from '#kit/parts';

/** Options of npm itself that users set in their .npmrc. */
const OPTIONS_OF_NPM = ['json', 'force'];

/**
 * `npm run grade lab1 --seed 7` reaches us as `grade lab1 7`: npm takes `--seed` as an option of its own, and shows it
 * only in the environment, as `npm_config_seed`.
 *
 * @param words the name of the command, then its arguments and options
 * @throws UsageError if npm took an option of the command
 */
export function refuseSwallowedOptions(
  command: Command,
  words: readonly string[],
  environment: NodeJS.ProcessEnv,
): void {
  if (environment['npm_lifecycle_event'] !== words[0]) return;
  // npm sets its variables in the order of the command line.
  const variables = Object.keys(environment);
  const swallowed = command.options
    .filter((option) => wasSwallowed(option, words, environment))
    .sort((left, right) => variables.indexOf(variableFor(left)) - variables.indexOf(variableFor(right)));
  if (swallowed.length === 0) return;
  const names = swallowed.map(({ long }) => long).join(' and ');
  const [options, them] = swallowed.length === 1 ? ['option', 'it'] : ['options', 'them'];
  throw new UsageError(
    `npm took ${names} as its own ${options} and did not pass ${them} on. Run:\n` +
      shellCommand(['npx', 'typekv', ...typedWords(swallowed, words, environment)]),
  );
}

function variableFor(option: Option): string {
  return `npm_config_${option.name().replaceAll('-', '_')}`;
}

function wasSwallowed(option: Option, words: readonly string[], environment: NodeJS.ProcessEnv): boolean {
  const value = environment[variableFor(option)];
  const isPassedOn = words.some((word) => word === option.long || word.startsWith(`${option.long}=`));
  return value !== undefined && value !== 'false' && !isPassedOn && !OPTIONS_OF_NPM.includes(option.name());
}

/** Puts the options back. npm keeps the value of `--seed=7`, but leaves that of `--seed 7` among the words. */
function typedWords(swallowed: readonly Option[], words: readonly string[], environment: NodeJS.ProcessEnv): string[] {
  const lacksValue = (option: Option): boolean => option.required && environment[variableFor(option)] === 'true';
  const count = swallowed.filter(lacksValue).length;
  const firstOption = words.findIndex((word) => word.startsWith('-'));
  const operands = [...words.keys()].slice(1, firstOption < 0 ? undefined : firstOption);
  const noParts = operands.filter((at) => partsNamed(words[at]!) === undefined);
  const taken = noParts.length === count ? noParts : operands.slice(Math.max(0, operands.length - count));
  const values = taken.map((at) => words[at]!);
  const options = swallowed.flatMap((option) => {
    if (!option.required) return [option.long!];
    return [option.long!, lacksValue(option) ? (values.shift() ?? 'VALUE') : environment[variableFor(option)]!];
  });
  return [...words.filter((_, at) => !taken.includes(at)), ...options];
}
