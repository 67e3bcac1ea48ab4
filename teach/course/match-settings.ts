/** Finds the rows that the entries of `students` name. */
import { isDeepStrictEqual } from 'node:util';

import { UsageError } from '#grader/usage-error';
import { visibleText } from '#kit/visible-text';
import type { Identity } from '#teach/class/downloads/student';

import type { RowSettings } from './counting-work';
import type { Assignment, CourseProblem, LateBudget, StudentSettings } from './course';
import { withPlainLayout } from './pasted-text';
import type { Timeliness } from './score';

export interface KnownRow {
  readonly key: string;
  /** The student or the members of the group, as the download and the roster know them. */
  readonly identities: readonly Identity[];
  /** Whether the student is on the roster, and has handed in nothing. */
  readonly isMissing?: boolean;
}

export interface MatchedSettings {
  /** In the order of the rows. */
  readonly settings: readonly RowSettings[];
  /** The entries that name nobody, or cannot take effect. */
  readonly problems: readonly CourseProblem[];
}

const NOTHING_TO_REPLACE =
  "The student has handed in nothing that 'use' could replace. Give the files to the command as another argument.";
const NOBODY = 'No student has this id, email address, login, name or key. Correct the entry, or remove it.';

/**
 * A group has the longest extension of its members.
 *
 * @throws UsageError if an entry names several rows, or if two entries disagree about one row
 */
export function matchSettings({ students }: Assignment, rows: readonly KnownRow[]): MatchedSettings {
  const found = new Map(students.map((entry) => [entry, rowNamedBy(entry, rows)]));
  const problems = students
    .filter((entry) => found.get(entry) === undefined)
    .map(({ place, id, byHand }) => ({
      subject: `${place}: ${id}`,
      reason: byHand?.score === undefined ? NOBODY : `${NOBODY} A student without a hand-in needs a --roster.`,
    }));
  const settings = rows.map((row) =>
    merged(
      row,
      students.filter((entry) => found.get(entry) === row),
    ),
  );
  const unused = students
    .filter((entry) => entry.use !== undefined && found.get(entry)?.isMissing === true)
    .map(({ place, id }) => ({ subject: `${place}: ${id}`, reason: NOTHING_TO_REPLACE }));
  return { settings, problems: [...problems, ...unused] };
}

/**
 * The late budget of each row, and the entries that name nobody.
 *
 * @throws UsageError if an entry names several rows, or two entries name one row
 */
export function matchBudgets(
  budget: LateBudget | undefined,
  rows: readonly KnownRow[],
): { amounts: readonly number[]; problems: readonly CourseProblem[] } {
  const entries = (budget?.students ?? []).map((entry) => ({ ...entry, row: rowNamedBy(entry, rows) }));
  const amounts = rows.map((row) => {
    const [entry, other] = entries.filter((each) => each.row === row);
    if (other !== undefined) throw new UsageError(`${other.place}: ${entry!.place} also names ${row.key}. Keep one.`);
    return entry?.amount ?? budget?.amount ?? 0;
  });
  const unknown = entries.filter(({ row }) => row === undefined);
  return { amounts, problems: unknown.map(({ place, id }) => ({ subject: `${place}: ${id}`, reason: NOBODY })) };
}

/** The rows that can get no score, because their time is unknown. */
export function undatedProblems(
  rows: readonly ({ key: string; timing?: Timeliness } & Pick<RowSettings, 'byHand'>)[],
): readonly CourseProblem[] {
  return rows.flatMap(({ key, timing, byHand }) =>
    timing?.daysLate === null && byHand?.score === undefined ? { subject: key, reason: timing.notes.join(' ') } : [],
  );
}

function rowNamedBy(
  { id, place }: Pick<StudentSettings, 'id' | 'place'>,
  rows: readonly KnownRow[],
): KnownRow | undefined {
  const wanted = folded(id);
  const isNamed = (text?: string): boolean => text !== undefined && folded(text) === wanted;
  const named = rows.filter(
    ({ key, identities }) =>
      isNamed(key) || identities.some((each) => [each.id, each.email, each.login, each.name].some(isNamed)),
  );
  if (named.length <= 1) return named[0];
  const keys = named.map(({ key }) => key).join(', ');
  throw new UsageError(visibleText(`${place}: ${id}: this names several rows: ${keys}. Use an id that only one has.`));
}

function merged({ key }: KnownRow, entries: readonly StudentSettings[]): RowSettings {
  const only = <Field extends 'use' | 'submitted' | 'revision' | 'byHand'>(
    field: Field,
  ): StudentSettings[Field] | undefined => {
    const [first, ...others] = entries.filter((entry) => entry[field] !== undefined);
    const other = others.find((entry) => !isDeepStrictEqual(entry[field], first![field]));
    if (other === undefined) return first?.[field];
    const name = field === 'byHand' ? 'score, add or reason' : field;
    throw new UsageError(`${other.place}: ${name}: ${first!.place} has another value for the row ${key}. Keep one.`);
  };
  const extensions = entries.flatMap(({ extension }) => extension ?? []);
  return {
    extension: extensions.length === 0 ? undefined : Math.max(...extensions),
    submitted: only('submitted'),
    use: only('use'),
    revision: only('revision'),
    byHand: only('byHand'),
  };
}

/** A name that was pasted can have other spaces, hyphens and apostrophes than the roster. */
function folded(id: string): string {
  if (/^[ -~]*$/.test(id)) return id.toLowerCase();
  const plain = withPlainLayout(id)
    .replace(/\p{Zs}/gu, ' ')
    .replace(/\p{Pd}/gu, '-')
    .replace(/[‘’]/g, "'");
  return plain.normalize('NFC').toLowerCase();
}
