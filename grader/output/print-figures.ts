import { compareFigures, printFigure } from '#grader/catalogue/reference-figures';
import type { GradeResults } from '#grader/run/results';
import { wrap } from '#harness/report/text/wrap';

const NUMBER_COLUMNS = 11;

/** The lines of the figures that each part's tests have measured, beside those of the reference. */
export function printFigures({ parts }: GradeResults, columns: number): string[] {
  return parts.flatMap(({ part, tests }) => {
    const figures = compareFigures(tests);
    if (figures.length === 0) return [];
    const rows = [
      [`measurements of ${part} (less is better)`, 'yours', 'reference'],
      ...figures.map(({ name, value, reference }) => [`  ${name}`, printFigure(value), printFigure(reference)]),
    ];
    const width = Math.min(Math.max(...rows.map(([name]) => name!.length)), Math.max(10, columns - 2 * NUMBER_COLUMNS));
    return [...rows.flatMap((row) => rowLines(row, width)), ''];
  });
}

/** A long name takes several lines. The numbers are in the last one. */
function rowLines([name, ...numbers]: readonly string[], width: number): string[] {
  const lines = name!.length <= width ? [name!] : wrap(name!, width);
  const last = lines.at(-1)!.padEnd(width) + numbers.map((number) => number.padStart(NUMBER_COLUMNS)).join('');
  return [...lines.slice(0, -1), last];
}
