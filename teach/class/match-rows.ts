/** Finds the same student in two runs. A key is not enough: it can change when a namesake appears. */
import { nameWithId } from './describe';
import { areGroupAndStudent } from './downloads/student';
import type { SubmissionOrigin } from './results';

type Row = SubmissionOrigin;

/** What can identify a student, the most reliable first. */
const MARKS: readonly ((row: Row) => string | undefined)[] = [
  membersOf,
  ({ id }) => id,
  ({ email }) => email?.toLowerCase(),
  ({ repository }) => repository?.address,
  ({ source }) => source,
  ({ login }) => login?.toLowerCase(),
  ({ key }) => key,
  ({ name }) => name,
];

/** @returns the earlier row of each row of this run that has one */
export function matchRows<Earlier extends Row>(
  earlier: readonly Earlier[],
  now: readonly Row[],
): ReadonlyMap<Row, Earlier> {
  const matches = new Map<Row, Earlier>();
  const unmatched = new Set(earlier);
  for (const markOf of MARKS) {
    const before = byUniqueMark([...unmatched], markOf);
    const open = now.filter((row) => !matches.has(row));
    for (const [mark, row] of byUniqueMark(open, markOf)) {
      const match = before.get(mark);
      if (match === undefined || (markOf !== membersOf && areDifferentPeople(match, row))) continue;
      matches.set(row, match);
      unmatched.delete(match);
    }
  }
  return matches;
}

/** A group's row can have the id of any member, so its people identify it. */
function membersOf({ people = [] }: Row): string | undefined {
  return people.length > 1 ? people.map(nameWithId).sort().join() : undefined;
}

function areDifferentPeople(one: Row, other: Row): boolean {
  if (areGroupAndStudent(one, other)) return true;
  if (one.id !== undefined && other.id !== undefined) return one.id !== other.id;
  return one.login !== undefined && other.login !== undefined && one.login.toLowerCase() !== other.login.toLowerCase();
}

/** The rows by their marks. A mark that several rows share identifies nobody. */
function byUniqueMark<Each extends Row>(
  rows: readonly Each[],
  markOf: (row: Row) => string | undefined,
): ReadonlyMap<string, Each> {
  const marks = rows.map(markOf);
  return new Map(
    marks.flatMap((mark, i) =>
      mark !== undefined && marks.indexOf(mark) === marks.lastIndexOf(mark) ? [[mark, rows[i]!] as const] : [],
    ),
  );
}
