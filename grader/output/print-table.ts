/** The tables of a grade that passes: its tests, and their measurements. */
import Table from 'cli-table3';
import type { createColors } from 'picocolors';

import type { Course } from '#grader/catalogue/course';
import { compareFigures, printFigure } from '#grader/costs/compare-figures';
import type { GradeResults, PartResult, TestResult } from '#grader/run/results';
import { wrap } from '#harness/report/text/wrap';

export interface TableStyle {
  readonly course: Course;
  readonly colors: ReturnType<typeof createColors>;
  /** The maximum length of a line. */
  readonly columns: number;
  /** Ids of tests that did not run, because they passed before with the same inputs. */
  readonly remembered: ReadonlySet<string>;
}

const HEAD = ['test', 'points', 'result', 'seeds', 'events'];

/** Formats one row per test, with as many columns as fit. The first two columns have the essential information. */
export function printTable(results: GradeResults, style: TableStyle): string {
  const rows = results.parts.flatMap((part) => partRows(part, style));
  const tables = [HEAD.length, 3, 2].map((columns) => tableOf([HEAD, ...rows].map((row) => row.slice(0, columns))));
  return tables.find((table) => table.indexOf('\n') <= style.columns) ?? tables.at(-1)!;
}

function tableOf([head, ...rows]: readonly string[][]): string {
  const style = { head: [], border: [], compact: true, 'padding-left': 0, 'padding-right': 1 };
  const table = new Table({ head: head!, style });
  table.push(...rows);
  return table.toString();
}

function partRows(part: PartResult, style: TableStyle): string[][] {
  if (part.assumed) return [[part.part, '', 'assumed', '', '']];
  return part.tests.map((test) => {
    const points = style.course.isWithoutPoints(part.part) ? 'none' : `${test.earned}/${test.points}`;
    const seeds = test.traceHash === null ? 'real' : String(test.seedsRun);
    return [test.id, points.padStart(5), printVerdict(test, style), seeds, String(test.events)];
  });
}

function printVerdict({ id, verdict }: TestResult, { colors, remembered }: TableStyle): string {
  if (verdict !== 'pass') return colors.red(verdict);
  return colors.green(remembered.has(id) ? 'remembered' : 'pass');
}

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
