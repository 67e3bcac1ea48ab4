/** The files that a learning platform imports: one per assignment, as `class` writes them. */
import { UsageError } from '#grader/usage-error';
import { visibleText } from '#kit/visible-text';
import type { Student } from '#teach/class/downloads/student';
import { type Assignment, columnOf } from '#teach/course/course';
import { suggest } from '#teach/course/setting';
import { chooseColumn, gradeIn, isExcusedIn } from '#teach/gradebook/grade-column';
import { Gradebook, type WrittenGradebook } from '#teach/gradebook/gradebook';
import type { Roster } from '#teach/gradebook/roster';

import type { MatchedPeople } from './match-people';
import type { TermFacts } from './term-sheet';
import type { TermRow, TermTable } from './term-table';

/** The title or id of the gradebook's column, by the name of an assignment. */
export type ChosenColumns = ReadonlyMap<string, string>;

/**
 * @param choices the values of `--column`, such as `store=Lab 1`
 * @throws UsageError
 */
export function chosenColumns(assignments: readonly Assignment[], choices: readonly string[]): ChosenColumns {
  const names = assignments.map(({ name }) => name);
  const chosen = new Map<string, string>();
  for (const choice of choices) {
    const name = names.find((each) => choice.startsWith(`${each}=`));
    const problem =
      name === undefined ? `write ASSIGNMENT=COLUMN. ${suggest(choice.split('=')[0]!, names)}` : undefined;
    if (name === undefined || chosen.has(name))
      throw new UsageError(visibleText(`--column ${choice}: ${problem ?? `${name} already has a column.`}`));
    chosen.set(name, choice.slice(name.length + 1));
  }
  return chosen;
}

/** The term's roster is newer than those of `class`. So its cells count if it has a column for the assignment. */
export function gradebookCells(
  roster: Roster | undefined,
  chosen: ChosenColumns,
  { excuses }: MatchedPeople,
): TermFacts['cellOf'] {
  return (assignment, person) => {
    const { name } = assignment;
    const isExport = roster !== undefined && roster.format !== 'plain';
    const column = isExport ? chooseColumn(roster.format, roster, chosen.get(name) ?? columnOf(assignment)) : undefined;
    if (column?.index !== undefined && person.listed !== undefined)
      return { isExcused: isExcusedIn(roster!, column, person.listed), ...gradeIn(column, person.listed) };
    return { isExcused: excuses.some((each) => each.person === person && each.folder.assignment.name === name) };
  };
}

/**
 * A gradebook for each column of the table. Its students are the rows.
 *
 * @throws UsageError
 */
export function termGradebooks(table: TermTable, roster: Roster | undefined, chosen: ChosenColumns): Gradebook[] {
  // The people are matched already. The column "hand-in" passes that on, because it overrules all other matching.
  const keys = new Map(table.rows.map(({ person, key }) => [person.listed, key]));
  const assigned = roster && {
    ...roster,
    people: roster.people.flatMap((person) =>
      keys.has(person) ? [{ ...person, group: undefined, handIn: `term/${keys.get(person)}` }] : [],
    ),
  };
  const students = table.rows.map(studentOf);
  return table.columns.map(
    ({ assignment }) =>
      new Gradebook(students, { roster: assigned, column: chosen.get(assignment.name), title: columnOf(assignment) }),
  );
}

/** What to print about the files. The advice of `class` about `--column` is replaced, because it takes another form. */
export function importRemarks(written: readonly WrittenGradebook[]): string[] {
  if (written.length === 0) return ['For files to import, give the export of your gradebook to --roster.'];
  const lines = written.flatMap((each) => each.lines);
  const kept = lines.filter((line) => !line.includes('--column'));
  const advice = 'To fill an existing column of the export in --roster, add --column "ASSIGNMENT=COLUMN".';
  return kept.length === lines.length ? kept : [...kept, advice];
}

function studentOf({ key, name, person }: TermRow): Student {
  // Only these platforms can import grades by the ids of their downloads.
  const { id, platform } =
    person.identities.find((each) => each.id && (each.platform === 'canvas' || each.platform === 'blackboard')) ?? {};
  return { name, id, platform, notes: [], attempts: [{ items: [], source: `term/${key}` }] };
}
