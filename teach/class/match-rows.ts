/** Finds the same student in two runs. A key is not enough: it can change when a namesake appears. */
import { areGroupAndStudent } from './downloads/student';
import type { SubmissionResult } from './results';

type Row = SubmissionResult;

/** What can identify a student, the most reliable first. */
const MARKS: readonly ((row: Row) => string | undefined)[] = [
  ({ id }) => id,
  ({ email }) => email?.toLowerCase(),
  ({ repository }) => repository?.address,
  ({ source }) => source,
  ({ login }) => login?.toLowerCase(),
  ({ key }) => key,
  ({ name }) => name,
];

/** @returns the earlier row of each row of this run that has one */
export function matchRows(earlier: readonly Row[], now: readonly Row[]): ReadonlyMap<Row, Row> {
  const matches = new Map<Row, Row>();
  const unmatched = new Set(earlier);
  for (const markOf of MARKS) {
    const before = byUniqueMark([...unmatched], markOf);
    const open = now.filter((row) => !matches.has(row));
    for (const [mark, row] of byUniqueMark(open, markOf)) {
      const match = before.get(mark);
      if (match === undefined || areDifferentPeople(match, row)) continue;
      matches.set(row, match);
      unmatched.delete(match);
    }
  }
  return matches;
}

function areDifferentPeople(one: Row, other: Row): boolean {
  if (areGroupAndStudent(one, other)) return true;
  if (one.id !== undefined && other.id !== undefined) return one.id !== other.id;
  return one.login !== undefined && other.login !== undefined && one.login.toLowerCase() !== other.login.toLowerCase();
}

/** The rows by their marks. A mark that several rows share identifies nobody. */
function byUniqueMark(rows: readonly Row[], markOf: (row: Row) => string | undefined): ReadonlyMap<string, Row> {
  const marks = rows.map(markOf);
  return new Map(
    marks.flatMap((mark, i) =>
      mark !== undefined && marks.indexOf(mark) === marks.lastIndexOf(mark) ? [[mark, rows[i]!] as const] : [],
    ),
  );
}
