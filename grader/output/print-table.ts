import Table from 'cli-table3';
import type { createColors } from 'picocolors';

import type { Course } from '#grader/catalogue/course';
import type { GradeResults, PartResult, TestResult } from '#grader/run/results';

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
