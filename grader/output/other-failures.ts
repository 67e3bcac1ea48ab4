/** What is left to do after the failure that is shown: the other failing tests, and the other wrong functions. */
import { partOf } from '#grader/run/gates';
import type { TestResult } from '#grader/run/results';
import type { TestRun } from '#grader/run/test-run';
import type { SeenClauses } from '#grader/worker/task';
import { failureView } from '#harness/report/failure-view';
import type { HelpLevel } from '#harness/report/report-data';
import type { Place } from '#harness/report/story/clue';
import { wrap } from '#harness/report/text/wrap';
import { visibleTexts } from '#kit/visible-text';

import { resultFacts } from './failure-facts';

/** The number of places that the sentence about further failures names. */
const PLACES_MAX = 3;

/** The number of functions in the list. */
export const LISTED_MAX = 8;

/** What the contracts have seen in each failing run, by the id of its test. A result has only the marked clause. */
export type ClausesByTest = ReadonlyMap<string, SeenClauses | undefined>;

export function clausesByTest(runs: readonly TestRun[]): ClausesByTest {
  return new Map(runs.map(({ test, seenClauses }) => [test.id, seenClauses]));
}

export interface BrokenFunction {
  readonly place: Place;
  /** The text of a clause that it has broken in `test`. */
  readonly text: string;
  readonly test: TestResult;
}

/**
 * The functions that have broken a clause, apart from the one that the first failure marks. Each comes with a test
 * that marks it, if there is one. Hidden tests are left out, because a student cannot run them.
 */
export function brokenFunctions(failed: readonly TestResult[], clauses: ClausesByTest | undefined): BrokenFunction[] {
  const marked: BrokenFunction[] = [];
  const unmarked: BrokenFunction[] = [];
  for (const test of failed.filter(({ hidden }) => hidden !== true)) {
    const { clause } = test.failure!;
    if (clause !== undefined) marked.push({ place: clause, text: clause.text, test });
    for (const { place, text, isEcho } of visibleTexts(clauses?.get(test.id)?.broken ?? []))
      if (!isEcho) unmarked.push({ place, text, test });
  }

  const shown = failed[0]?.failure!.clause;
  const functions: BrokenFunction[] = [];
  for (const each of [...marked, ...unmarked]) {
    const isSame = (place?: Place): boolean =>
      place?.file === each.place.file && place.function === each.place.function;
    if (!isSame(shown) && !functions.some(({ place }) => isSame(place))) functions.push(each);
  }
  return functions;
}

/** Lists `brokenFunctions`. If only one test has failed, its name would say nothing, so the clauses take its place. */
export function printBrokenFunctions(
  failed: readonly TestResult[],
  clauses: ClausesByTest | undefined,
  columns: number,
): string[] {
  const all = brokenFunctions(failed, clauses);
  if (all.length === 0) return [];
  const listed = all.slice(0, LISTED_MAX);
  const more = all.length > LISTED_MAX ? [`  and ${all.length - LISTED_MAX} more`] : [];
  const where = ({ file, line }: Place): string => `${file}:${line}`;
  if (failed.length === 1) {
    const lines = listed.flatMap(({ place, text }) => wrapItem(`${where(place)}  ${text}`, columns));
    return [
      ...wrap('Other mistakes in this test, which are not known to cause this failure:', columns),
      ...lines,
      ...more,
    ];
  }

  // `--test` accepts a name without its part, which saves room.
  const isOnePart = new Set(failed.map(({ id }) => id.split('/')[0])).size === 1;
  const rows = listed.map(({ place, test: { id } }) => [
    place.function,
    where(place),
    isOnePart ? id.split('/')[1]! : id,
  ]);
  return [
    ...wrap('Other functions that break their contracts, and a test in which each does so:', columns),
    ...printRows(rows, columns),
    ...more,
  ];
}

/** Names the `brokenFunctions` of one test in one line, and counts those that have no room. Empty if there are none. */
export function nameBrokenFunctions(test: TestResult, seen: SeenClauses | undefined, columns: number): string[] {
  const names = brokenFunctions([test], new Map([[test.id, seen]])).map(({ place }) => place.function);
  const lines = names.map((_, i) => {
    const more = i + 1 < names.length ? ` and ${names.length - i - 1} more` : '';
    return `Other broken contracts: ${names.slice(0, i + 1).join(', ')}${more}`;
  });
  return lines.filter(({ length }, i) => i === 0 || length <= columns).slice(-1);
}

/** Aligns the columns if there is room for that. */
function printRows(rows: readonly (readonly string[])[], columns: number): string[] {
  const width = (column: number): number => Math.max(...rows.map((row) => row[column]!.length));
  const aligned = rows.map((row) => `  ${row.map((cell, i) => cell.padEnd(width(i))).join('  ')}`.trimEnd());
  if (aligned.every(({ length }) => length <= columns)) return aligned;
  return rows.flatMap((row) => wrapItem(row.join('  '), columns));
}

function wrapItem(item: string, columns: number): string[] {
  if (item.length + 2 <= columns) return [`  ${item}`];
  return wrap(item, columns - 4).map((line, i) => (i === 0 ? `  ${line}` : `    ${line}`));
}

/** Names the failing tests by part, as `--test` accepts them. Empty if there is only one, because a grade shows it. */
export function printFailingTests(tests: readonly TestResult[], columns: number): string[] {
  const failed = tests.filter(({ verdict }) => verdict !== 'unknown');
  if (failed.length === 0 || tests.length === 1) return [];
  const namesByPart = new Map<string, string[]>();
  for (const { id } of failed) {
    const part = partOf(id);
    namesByPart.set(part, [...(namesByPart.get(part) ?? []), id.slice(part.length + 1)]);
  }
  const lines = [...namesByPart].flatMap(([part, names]) => wrapItem(`${part}: ${names.join(', ')}`, columns));
  return ['Failing tests:', ...lines, ''];
}

/** `3 more tests fail at a stub, and 1 on the property "scan".` A clause gives no place: it may not be the cause. */
export function describeOthers(tests: readonly TestResult[], help: HelpLevel): string {
  const counts = new Map<string, number>();
  for (const test of tests) {
    const place = placeOf(test, help);
    if (place !== undefined) counts.set(place, (counts.get(place) ?? 0) + 1);
  }
  const fail = (count: number): string => (count === 1 ? '1 more test fails' : `${count} more tests fail`);
  if (counts.size === 0) return `${fail(tests.length)}.`;

  const phrases: string[] = [];
  let unnamed = tests.length;
  for (const [place, count] of [...counts].slice(0, PLACES_MAX)) {
    phrases.push(`${phrases.length === 0 ? fail(count) : count} ${place}`);
    unnamed -= count;
  }
  if (unnamed === 1) phrases.push('1 for another reason');
  if (unnamed > 1) phrases.push(`${unnamed} for other reasons`);

  const last = phrases.pop()!;
  if (phrases.length === 0) return `${last}.`;
  return `${phrases.join(', ')}, and ${last}.`;
}

/** The function in which a test fails, or else what is wrong. `undefined` if its failure shows a clause. */
function placeOf(test: TestResult, help: HelpLevel): string | undefined {
  const { rule, cause } = test.failure!;
  if (cause?.kind === 'stub') return 'at a stub';
  const { clause, stack } = failureView(resultFacts(test, help));
  if (clause !== undefined) return undefined;
  const name = stack.find(({ method }) => method !== '' && method !== '<anonymous>')?.method;
  if (name !== undefined) return `in ${name}`;
  const { verdict } = test;
  return verdict === 'violation' ? `on the property "${rule}"` : `with "${verdict}: ${rule}"`;
}
