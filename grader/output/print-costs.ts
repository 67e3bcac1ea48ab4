import type { Course } from '#grader/catalogue/course';
import { printFigure } from '#grader/costs/compare-figures';
import { CACHE_ENTRIES_MAX } from '#grader/costs/units';
import type { CostAdvice, Gain, GradeResults, PartCosts } from '#grader/run/results';
import { wrap } from '#harness/report/text/wrap';
import { withDocsCommands } from '#harness/report/what-to-read';

import { pagePaths } from './page-path';

const INDENT = '    ';

type MeasuredPart = PartCosts & { readonly part: string };

/** The lines of each part's gains, and of its advice about costs. */
export function printCosts({ parts }: GradeResults, course: Course, columns: number): string[] {
  const printed = parts.map((part) => printCostsOfPart(part, course, columns));
  return printed.flatMap((lines) => (lines.length === 0 ? [] : [...lines, '']));
}

export function printCostsOfPart({ part, costs, gains = [] }: MeasuredPart, course: Course, columns: number): string[] {
  const gained = gains.flatMap((gain) => wrap(describeGain(part, gain), columns));
  if (costs === undefined) return gained;
  const [title, ...details] = describeCosts(part, costs);
  const lines = [...details.flatMap((text) => wrap(text, columns - INDENT.length)), readLine(costs, course)];
  return [...gained, ...wrap(title!, columns), ...lines.map((line) => `${INDENT}${line}`)];
}

/** The same for a file, in paragraphs that are not wrapped. */
export function listCosts({ parts }: GradeResults): string[] {
  const paragraphs = parts.flatMap(({ part, costs, gains = [] }) => [
    gains.map((gain) => describeGain(part, gain)),
    costs ? [...describeCosts(part, costs), `Read: ${withDocsCommands(costs.docs)}`] : [],
  ]);
  return paragraphs.filter((lines) => lines.length > 0).map((lines) => lines.join('\n'));
}

function readLine({ docs }: CostAdvice, course: Course): string {
  return `read: ${pagePaths(docs, course)}`;
}

function describeGain(part: string, { what, value, baseline, baselineValue }: Gain): string {
  return `${part}, ${what}: yours ${printFigure(value)}, ${baseline} ${printFigure(baselineValue)}`;
}

function describeCosts(part: string, advice: CostAdvice): string[] {
  const { function: name, work, unit, value, reference, growth } = advice;
  const measured = [
    `Measured for ${work}:`,
    `${unit}: yours ${printFigure(value)}, the reference's ${printFigure(reference)}`,
  ];
  if (unit === 'objects kept')
    return [
      `${part} passes, but it keeps what it has finished with. You lose no points.`,
      ...measured,
      ...explainKept(advice),
    ];
  const fault = unit === 'requests at once' ? 'makes requests wait for each other' : 'is expensive';
  return [
    `${part} passes, but ${name} ${fault}. You lose no points.`,
    ...measured,
    ...(growth === undefined
      ? []
      : [`Your cost grows with ${growth.unrelated}: with few of them, it is ${printFigure(growth.from)}.`]),
    `The measurement includes all code that ${name} calls or triggers.`,
  ];
}

function explainKept({ holder }: CostAdvice): string[] {
  return [
    ...(holder === undefined ? [] : [`The largest collection is in \`${holder}\`.`]),
    'A server that runs for long would run out of memory. Remove an item when its work has ended, or limit a cache ' +
      `to at most ${printFigure(CACHE_ENTRIES_MAX)} entries.`,
  ];
}
