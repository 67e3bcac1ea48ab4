import { STEPS_MAX } from '#harness/story/story';
import { visibleTexts } from '#kit/visible-text';

import type { Explanation, JudgedClue } from './explain-mutant';

/** The result of one mutant, printed as soon as it is measured. */
export function printExplanation(result: Explanation): string {
  const { id, test, property, steps, fact, guess, broken } = result;
  if (broken !== undefined) return lines('BROKEN', id, [broken]);
  if (test === null) return lines('SURVIVED', id, []);
  const clue = (kind: string, found: JudgedClue | null): string[] =>
    found === null ? [] : [`${kind}: ${found.function} (${found.isMutated ? 'mutated' : 'not mutated'})`];
  return lines(isMisled(result) ? 'WRONG' : isNamed(result) ? 'named' : 'unnamed', id, [
    `${test}: ${property}; ${steps === null ? 'no story' : `steps: ${steps}`}`,
    ...clue('fact', fact),
    ...clue('guess', guess),
  ]);
}

function lines(state: string, id: string, details: readonly string[]): string {
  return [`${state.padEnd(10)}${id}`, ...visibleTexts(details).map((line) => `${' '.repeat(10)}${line}`), ''].join(
    '\n',
  );
}

function isNamed({ fact, guess }: Explanation): boolean {
  return fact?.isMutated === true || guess?.isMutated === true;
}

function isMisled({ guess }: Explanation): boolean {
  return guess?.isMutated === false;
}

/** The final summary. Its shares refer to the mutants that fail a test. */
export function printExplanations(results: readonly Explanation[]): string {
  const failing = results.filter(({ test, broken }) => test !== null && broken === undefined);
  const title = `\n${failing.length} of ${results.length} mutants fail a test.`;
  if (failing.length === 0) return `${title}\n`;
  const share = (what: string, holds: (result: Explanation) => boolean): string => {
    const count = failing.filter(holds).length;
    return `  ${what}: ${count} (${((100 * count) / failing.length).toFixed(1)} %)`;
  };
  const time = (what: string, seconds: (result: Explanation) => number): string => {
    const sorted = failing.map(seconds).sort((left, right) => left - right);
    const at = (fraction: number): string => `${sorted[Math.ceil(fraction * sorted.length) - 1]!.toFixed(1)} s`;
    return `  ${what}: median ${at(0.5)}, 95th percentile ${at(0.95)}, maximum ${at(1)}`;
  };
  return [
    `${title} The failure that is printed first has:`,
    share(`a story of at most ${STEPS_MAX} steps`, ({ steps }) => steps !== null && steps <= STEPS_MAX),
    share('a fact that names a mutated function', ({ fact }) => fact?.isMutated === true),
    share('a guess that names a mutated function', ({ guess }) => guess?.isMutated === true),
    share('one of the two', isNamed),
    share('a wrong guess', isMisled),
    'CPU time, in two processes side by side:',
    time('confirming and shrinking', ({ explainSeconds }) => explainSeconds),
    time('guessing', ({ guessSeconds }) => guessSeconds),
    '',
  ].join('\n');
}
