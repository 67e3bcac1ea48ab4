import { STEPS_MAX } from '#harness/report/story/story';
import { visibleTexts } from '#kit/visible-text';

import type { Explanation } from './explain-mutant';

/** The result of one mutant, printed as soon as it is measured. */
export function printExplanation(result: Explanation): string {
  const { id, test, property, steps, first, broken } = result;
  if (broken !== undefined) return lines('BROKEN', id, [broken]);
  if (test === null) return lines('SURVIVED', id, []);
  return lines(isMisled(result) ? 'WRONG' : isNamed(result) ? 'named' : 'unnamed', id, [
    `${test}: ${property}; ${steps === null ? 'no story' : `steps: ${steps}`}`,
    ...(first === null ? [] : [`${first.kind} in ${first.function}: ${first.claim}`]),
  ]);
}

function lines(state: string, id: string, details: readonly string[]): string {
  return [`${state.padEnd(10)}${id}`, ...visibleTexts(details).map((line) => `${' '.repeat(10)}${line}`), ''].join(
    '\n',
  );
}

function isNamed({ first }: Explanation): boolean {
  return first?.isRight === true;
}

/** A mark in correct code misleads, even if what it says is true. */
function isMisled({ first }: Explanation): boolean {
  return first?.isRight === false;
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
    share('a right first place', isNamed),
    share('  the mutated function itself', ({ first }) => first?.isMutated === true),
    ...(['clause', 'fact', 'guess'] as const).map((kind) =>
      share(`  from a ${kind}`, (result) => isNamed(result) && result.first!.kind === kind),
    ),
    share('a wrong first place', isMisled),
    'CPU time, in two processes side by side:',
    time('confirming and shrinking', ({ explainSeconds }) => explainSeconds),
    time('guessing', ({ guessSeconds }) => guessSeconds),
    '',
  ].join('\n');
}
