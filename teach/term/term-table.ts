/** The scores of a whole term. A score that is not certain is a gap, and a student with a gap has no total. */
import type { Identity } from '#teach/class/downloads/student';
import { studentKeys } from '#teach/class/downloads/student-keys';
import type { Assignment, CourseProblem } from '#teach/course/course';
import { type KnownRow, matchBudgets, matchWithdrawn } from '#teach/course/match-settings';
import { rounded } from '#teach/course/score';

import type { CellRecord } from './cell-record';
import type { TermPerson } from './match-people';
import { namesInCourse } from './roster-entry';
import { type Budget, type Sheet, recordOf, totalFrom } from './term-cell';
import { type TermFacts, sheetOf } from './term-sheet';

export interface TermTable {
  readonly columns: readonly TermColumn[];
  readonly rows: readonly TermRow[];
  /** The highest total; missing if an assignment has no results. */
  readonly possible?: number;
  /** The unit of the late budget, if the course has one. */
  readonly unit?: 'day' | 'hour';
  /** The entries of the course file that name nobody. */
  readonly courseProblems: readonly CourseProblem[];
}

export interface TermColumn {
  readonly assignment: Assignment;
  /** The highest score; missing if there are no results. */
  readonly possible?: number;
}

export interface TermRow extends Identity {
  /** A name for files. */
  readonly key: string;
  readonly person: TermPerson;
  /** In the order of the columns. */
  readonly cells: readonly CellRecord[];
  readonly isWithdrawn: boolean;
  /** The sum of the scores that count. Missing if there is a gap, or if nothing counts for the student. */
  readonly total?: number;
  /** The highest total of this student, without the assignments from which they are excused. */
  readonly possible?: number;
  /** What the student has used of the late budget, and has left. Missing if a gap makes that uncertain. */
  readonly budget?: { readonly used: number; readonly left: number };
}

/**
 * @param shown the assignments that get a column. The others only spend the budget, if they are due earlier
 * @throws UsageError for an entry of the course file that cannot apply to the results
 */
export function termTable(
  all: readonly Assignment[],
  facts: Omit<TermFacts, 'known' | 'withdrawn'>,
  shown = all,
): TermTable {
  const { people } = facts.matched;
  const known = knownPeople(people);
  const named = matchWithdrawn(all[0]!, [...known.values()]);
  const withdrawn = new Set(people.filter((each) => each.hasLeft === true || named.rows.includes(known.get(each)!)));
  const lastDue = Math.max(...shown.map(dueOf));
  const sheets = all
    .filter((each) => shown.includes(each) || (each.late.budget !== undefined && dueOf(each) < lastDue))
    .map((assignment) => sheetOf(assignment, { ...facts, known, withdrawn }));
  const columns = sheets.filter(({ assignment }) => shown.includes(assignment));
  const byDeadline = sheets.toSorted((one, other) => dueOf(one.assignment) - dueOf(other.assignment));
  const { lateBudget } = all[0]!;
  const budgets = matchBudgets(lateBudget, [...known.values()]);
  const rows = people.map((person, i): TermRow => {
    const amount = budgets.amounts[i]!;
    const cells = new Map<Sheet, CellRecord>();
    let [leftMin, leftMax] = [amount, amount];
    const totals = laterTotals(byDeadline, person);
    for (const [j, sheet] of byDeadline.entries()) {
      const cell = recordOf(sheet, person, { left: [leftMin, leftMax], laterTotal: totals[j]! });
      cells.set(sheet, cell);
      [leftMin, leftMax] = [Math.max(0, leftMin - cell.spent[1]), Math.max(0, leftMax - cell.spent[0])];
    }
    const own = columns.map((column) => cells.get(column)!);
    const budget = lateBudget && leftMin === leftMax ? { used: amount - leftMin, left: leftMin } : undefined;
    const isWithdrawn = withdrawn.has(person);
    const counting = isWithdrawn ? [] : columns.filter((column) => cells.get(column)!.state !== 'excused');
    const total = sumOf(counting.map((column) => cells.get(column)!.score));
    const possible = sumOf(counting.map((column) => column.possible));
    const { key } = known.get(person)!;
    return { ...identityOf(person), key, person, cells: own, isWithdrawn, total, possible, budget };
  });
  return {
    columns,
    rows: rows.sort((one, other) => (one.key < other.key ? -1 : 1)),
    possible: sumOf(columns.map(({ possible }) => possible)),
    unit: lateBudget?.unit,
    courseProblems: [...budgets.problems, ...named.problems, ...columns.flatMap(({ problems }) => problems)],
  };
}

/** For each sheet, the sum of the later scores. It is memoized, because many choices leave the same budget. */
function laterTotals(sheets: readonly Sheet[], person: TermPerson): readonly Budget['laterTotal'][] {
  const totals: Budget['laterTotal'][] = [() => 0];
  for (const sheet of sheets.slice(1).toReversed()) {
    const [later, known] = [totals[0]!, new Map<number, number>()];
    totals.unshift((left) => {
      if (!known.has(left)) known.set(left, totalFrom(sheet, person, left, later));
      return known.get(left)!;
    });
  }
  return totals;
}

function dueOf({ deadline }: Assignment): number {
  return deadline ?? 0;
}

function sumOf(values: readonly (number | undefined)[]): number | undefined {
  if (values.length === 0 || values.includes(undefined)) return undefined;
  return rounded(values.reduce<number>((sum, each) => sum + each!, 0));
}

function identityOf({ identities }: TermPerson): Identity {
  const first = (field: 'id' | 'email' | 'login'): string | undefined =>
    identities.find((each) => each[field] && (field !== 'id' || each.platform !== 'moodle'))?.[field];
  return { name: identities[0]!.name, id: first('id'), email: first('email'), login: first('login') };
}

function knownPeople(people: readonly TermPerson[]): ReadonlyMap<TermPerson, KnownRow> {
  const keys = studentKeys(people.map(identityOf));
  return new Map(people.map((person, i) => [person, { key: keys[i]!, identities: namesInCourse(person.identities) }]));
}
