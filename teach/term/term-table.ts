/** The scores of a whole term. A score that is not certain is a gap, and a student with a gap has no total. */
import type { Identity } from '#teach/class/downloads/student';
import { studentKeys } from '#teach/class/downloads/student-keys';
import type { Assignment, CourseProblem } from '#teach/course/course';
import { type KnownRow, matchBudgets, matchSettings } from '#teach/course/match-settings';
import { rounded } from '#teach/course/score';
import { checkedMaximum } from '#teach/course/work-score';

import type { MatchedPeople, TermPerson } from './match-people';
import type { GradedFolder } from './read-folders';
import { namesInCourse } from './roster-entry';
import { type Sheet, type TermCell, cellOf } from './term-cell';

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
  readonly cells: readonly TermCell[];
  readonly total?: number;
  /** What the student has used of the late budget, and has left. Missing if a gap makes that uncertain. */
  readonly budget?: { readonly used: number; readonly left: number };
}

/**
 * @param shown the assignments that get a column. The others only spend the budget, if they are due earlier
 * @throws UsageError for an entry of the course file that cannot apply to the results
 */
export function termTable(
  all: readonly Assignment[],
  folders: readonly GradedFolder[],
  matched: MatchedPeople,
  shown = all,
): TermTable {
  const known = knownPeople(matched.people);
  const lastDue = Math.max(...shown.map(dueOf));
  const sheets = all
    .filter((each) => shown.includes(each) || (each.late.budget !== undefined && dueOf(each) < lastDue))
    .map((assignment) => sheetOf(assignment, folders, matched, known));
  const columns = sheets.filter(({ assignment }) => shown.includes(assignment));
  const { lateBudget } = all[0]!;
  const budgets = matchBudgets(lateBudget, [...known.values()]);
  const rows = matched.people.map((person, i): TermRow => {
    const amount = budgets.amounts[i]!;
    const cells = new Map<Sheet, TermCell>();
    let [leftMin, leftMax] = [amount, amount];
    for (const sheet of sheets.toSorted((one, other) => dueOf(one.assignment) - dueOf(other.assignment))) {
      const cell = cellOf(sheet, person, [leftMin, leftMax]);
      cells.set(sheet, cell);
      [leftMin, leftMax] = [Math.max(0, leftMin - cell.spent[1]), Math.max(0, leftMax - cell.spent[0])];
    }
    const own = columns.map((column) => cells.get(column)!);
    const budget = lateBudget && leftMin === leftMax ? { used: amount - leftMin, left: leftMin } : undefined;
    const total = sumOf(own.map(({ score }) => score));
    return { ...identityOf(person), key: known.get(person)!.key, person, cells: own, total, budget };
  });
  return {
    columns,
    rows: rows.sort((one, other) => (one.key < other.key ? -1 : 1)),
    possible: sumOf(columns.map(({ possible }) => possible)),
    unit: lateBudget?.unit,
    courseProblems: [...budgets.problems, ...columns.flatMap(({ problems }) => problems)],
  };
}

function dueOf({ deadline }: Assignment): number {
  return deadline ?? 0;
}

function sumOf(values: readonly (number | undefined)[]): number | undefined {
  return values.includes(undefined) ? undefined : rounded(values.reduce<number>((sum, each) => sum + each!, 0));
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

function sheetOf(
  assignment: Assignment,
  folders: readonly GradedFolder[],
  { people, rows }: MatchedPeople,
  known: ReadonlyMap<TermPerson, KnownRow>,
): Sheet & TermColumn & { problems: readonly CourseProblem[] } {
  const own = folders.filter((folder) => folder.assignment === assignment);
  const owned = rows.filter(({ folder }) => folder.assignment === assignment);
  const handIns = new Map(people.map((person) => [person, owned.filter(({ owners }) => owners.includes(person))]));
  // A person with several hand-ins has a gap, whatever the settings say, and must be named only once.
  const single = (person: TermPerson): boolean => handIns.get(person)!.length === 1;
  const others = people.filter((person) => !single(person));
  const teams = owned.filter(({ owners }) => owners.some(single));
  const { settings, problems } = matchSettings(assignment, [
    ...teams.map(({ row, owners }) => ({
      key: row.key,
      identities: [
        ...(owners.every(single) ? [row, ...(row.members ?? [])] : [{ name: row.name }]),
        ...owners.filter(single).flatMap((owner) => [{ name: known.get(owner)!.key }, ...known.get(owner)!.identities]),
      ],
    })),
    ...others.map((person) => known.get(person)!),
  ]);
  const subjects = [...teams.map(({ owners }) => owners.filter(single)), ...others.map((person) => [person])];
  const isExam = assignment.parts.length === 0;
  const tests = isExam ? [] : own.find(({ outdated }) => outdated === undefined)?.results.tests;
  const isGraded = isExam || own.length > 0;
  return {
    ...{ assignment, handIns, isGraded, problems },
    possible: tests && checkedMaximum(assignment, tests),
    settings: new Map(subjects.flatMap((some, i) => some.map((person) => [person, settings[i]!] as const))),
    hasStrays:
      owned.some(({ row, owners }) => row.state === 'ambiguous' || owners.some(({ problem }) => problem)) ||
      own.some(({ results }) => results.account?.some(({ use }) => use === 'ambiguous')),
  };
}
