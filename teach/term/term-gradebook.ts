/** The files that a learning platform imports: one per assignment, as `class` writes them. */
import { UsageError } from '#grader/usage-error';
import { visibleText } from '#kit/visible-text';
import type { Student } from '#teach/class/downloads/student';
import { suggest } from '#teach/course/setting';
import { Gradebook, type WrittenGradebook } from '#teach/gradebook/gradebook';
import type { Roster } from '#teach/gradebook/roster';

import type { TermRow, TermTable } from './term-table';

/**
 * A gradebook for each column of the table. Its students are the rows.
 *
 * @param choices the values of `--column`, such as `store=Lab 1`
 * @throws UsageError
 */
export function termGradebooks(table: TermTable, roster: Roster | undefined, choices: readonly string[]): Gradebook[] {
  const names = table.columns.map(({ assignment }) => assignment.name);
  const chosen = new Map<string, string>();
  for (const choice of choices) {
    const name = names.find((each) => choice.startsWith(`${each}=`));
    const problem =
      name === undefined ? `write ASSIGNMENT=COLUMN. ${suggest(choice.split('=')[0]!, names)}` : undefined;
    if (name === undefined || chosen.has(name))
      throw new UsageError(visibleText(`--column ${choice}: ${problem ?? `${name} already has a column.`}`));
    chosen.set(name, choice.slice(name.length + 1));
  }
  // The people are matched already. The column "hand-in" passes that on, because it overrules all other matching.
  const keys = new Map(table.rows.map(({ person, key }) => [person.listed, key]));
  const assigned = roster && {
    ...roster,
    people: roster.people.flatMap((person) =>
      keys.has(person) ? [{ ...person, group: undefined, handIn: `term/${keys.get(person)}` }] : [],
    ),
  };
  const students = table.rows.map(studentOf);
  return names.map(
    (name) => new Gradebook(students, { roster: assigned, column: chosen.get(name), title: `TypeKV ${name}` }),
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
