import type { Course } from '#grader/catalogue/course';
import { printFigure } from '#grader/costs/compare-figures';
import type { CostAdvice, GradeResults } from '#grader/run/results';
import { wrap } from '#harness/report/text/wrap';
import { withDocsCommands } from '#harness/report/what-to-read';

import { pagePaths } from './page-path';

const INDENT = '    ';

/** The lines of each part's advice about costs. */
export function printCosts({ parts }: GradeResults, course: Course, columns: number): string[] {
  return parts.flatMap(({ part, costs }) => (costs ? [...printCostsOfPart(part, costs, course, columns), ''] : []));
}

export function printCostsOfPart(part: string, costs: CostAdvice, course: Course, columns: number): string[] {
  const [title, ...details] = describeCosts(part, costs);
  const lines = [...details.flatMap((text) => wrap(text, columns - INDENT.length)), readLine(costs, course)];
  return [...wrap(title!, columns), ...lines.map((line) => `${INDENT}${line}`)];
}

/** The same advice for a file, in paragraphs that are not wrapped. */
export function listCosts({ parts }: GradeResults): string[] {
  return parts.flatMap(({ part, costs }) =>
    costs ? [[...describeCosts(part, costs), `Read: ${withDocsCommands(costs.docs)}`].join('\n')] : [],
  );
}

function readLine({ docs }: CostAdvice, course: Course): string {
  return `read: ${pagePaths(docs, course)}`;
}

function describeCosts(part: string, { function: name, work, unit, value, reference, growth }: CostAdvice): string[] {
  const fault = unit === 'requests at once' ? 'makes requests wait for each other' : 'is expensive';
  return [
    `${part} passes, but ${name} ${fault}. You lose no points.`,
    `Measured for ${work}:`,
    `${unit}: yours ${printFigure(value)}, the reference's ${printFigure(reference)}`,
    ...(growth === undefined
      ? []
      : [`Your cost grows with ${growth.unrelated}: with few of them, it is ${printFigure(growth.from)}.`]),
    `The measurement includes all code that ${name} calls or triggers.`,
  ];
}
