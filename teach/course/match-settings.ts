/** Finds the rows that the entries of `students` name. */
import { isDeepStrictEqual } from 'node:util';

import { UsageError } from '#grader/usage-error';
import { visibleText } from '#kit/visible-text';
import type { Identity } from '#teach/class/downloads/student';
import { needsScore } from '#teach/class/personal-grades';
import type { SubmissionOrigin } from '#teach/class/results';
import { isSameName } from '#teach/gradebook/names';

import type { RowSettings } from './counting-work';
import type {
  Assignment,
  Confirmation,
  CourseProblem,
  LateBudget,
  NamedStudent,
  PersonalSettings,
  StudentSettings,
} from './course';
import type { KnownGroup } from './group-members';
import { withPlainLayout } from './pasted-text';
import type { Timeliness } from './score';

export interface KnownRow {
  readonly key: string;
  /** The student or the members of the group, as the download and the roster know them. */
  readonly identities: readonly Identity[];
  readonly group?: KnownGroup;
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
 * A group has the longest extension of its members. Points by hand and an excuse reach only the member whom the entry
 * names.
 *
 * @throws UsageError if an entry names several rows, or if two entries disagree about one row
 */
export function matchSettings({ students, withdrawn = [] }: Assignment, rows: readonly KnownRow[]): MatchedSettings {
  const found = new Map(students.map((entry) => [entry, rowNamedBy(entry, rows)]));
  const problems = students
    .filter((entry) => found.get(entry) === undefined)
    .map(({ place, id, byHand }) => ({
      subject: `${place}: ${id}`,
      reason: byHand?.score === undefined ? NOBODY : `${NOBODY} A student without a hand-in needs a --roster.`,
    }));
  // Someone who has left the course is often in no row. So only `term`, which knows all people, checks these entries.
  const left = withdrawn.map((entry) => ({ entry, named: rowsNamedBy(entry, rows) }));
  const settings = rows.map((row) => {
    const entries = students.filter((entry) => found.get(entry) === row);
    const gone = left.filter(({ named }) => named.length === 1 && named[0] === row).map(({ entry }) => entry);
    return { ...sharedSettings(row, entries), ...personalSettings(row, entries, gone) };
  });
  const unused = students
    .filter((entry) => entry.use !== undefined && found.get(entry)?.isMissing === true)
    .map(({ place, id }) => ({ subject: `${place}: ${id}`, reason: NOTHING_TO_REPLACE }));
  return { settings, problems: [...problems, ...unused] };
}

/**
 * The confirmed scores by the key of each row, and the entries that name nobody. The commands print entries with keys,
 * so a key counts even if it is also another student's name, or their key in another assignment.
 *
 * @throws UsageError if an entry that is no key names several rows
 */
export function matchConfirmations(
  entries: readonly Confirmation[],
  rows: readonly KnownRow[],
): { scores: ReadonlyMap<string, readonly number[]>; problems: readonly CourseProblem[] } {
  const scores = new Map<string, readonly number[]>();
  const problems: CourseProblem[] = [];
  for (const entry of entries) {
    const row = rows.find(({ key }) => key === entry.id) ?? rowNamedBy(entry, rows);
    if (row === undefined) problems.push({ subject: `${entry.place}: ${entry.id}`, reason: NOBODY });
    else scores.set(row.key, [...(scores.get(row.key) ?? []), ...entry.scores]);
  }
  return { scores, problems };
}

/**
 * The time under which `confirm-missing` names each row, by key. An entry that names nobody is no problem: missing
 * students often leave the roster, and a misspelled one stays on the list.
 *
 * @throws UsageError if an entry that is no key names several rows
 */
export function matchMissing({ confirmedMissing = [] }: Assignment, rows: readonly KnownRow[]): Map<string, number> {
  const times = new Map<string, number>();
  for (const entry of confirmedMissing.toSorted((one, other) => one.time - other.time)) {
    const row = rows.find(({ key }) => key === entry.id) ?? rowNamedBy(entry, rows);
    if (row !== undefined) times.set(row.key, entry.time);
  }
  return times;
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

/**
 * The rows of the students who have left the course, and the entries that name nobody.
 *
 * @throws UsageError if an entry names several rows
 */
export function matchWithdrawn(
  { withdrawn = [] }: Assignment,
  rows: readonly KnownRow[],
): { rows: readonly KnownRow[]; problems: readonly CourseProblem[] } {
  const found = withdrawn.map((entry) => rowNamedBy(entry, rows));
  const unknown = withdrawn.filter((_, i) => found[i] === undefined);
  return {
    rows: found.filter((row) => row !== undefined),
    problems: unknown.map(({ place, id }) => ({ subject: `${place}: ${id}`, reason: NOBODY })),
  };
}

/** The rows that can get no score, because their time is unknown. */
export function undatedProblems(
  rows: readonly (SubmissionOrigin & { timing?: Timeliness })[],
): readonly CourseProblem[] {
  return rows.flatMap((row) =>
    row.timing?.daysLate === null && needsScore(row) ? { subject: row.key, reason: row.timing.notes.join(' ') } : [],
  );
}

function isNamed({ id }: NamedStudent, identities: readonly Identity[]): boolean {
  const wanted = folded(id);
  const texts = identities.flatMap((each) => [each.id, each.email, each.login, each.name]);
  return texts.some((text) => text !== undefined && folded(text) === wanted);
}

/** The people whom an entry names letter by letter. If there is none, those with another spelling of its name. */
function peopleNamedBy<Each>(
  entry: NamedStudent,
  people: readonly Each[],
  identitiesOf: (person: Each) => readonly Identity[],
): readonly Each[] {
  const exact = people.filter((person) => isNamed(entry, identitiesOf(person)));
  if (exact.length > 0) return exact;
  return people.filter((person) => identitiesOf(person).some(({ name }) => isSameName(name, entry.id)));
}

function rowsNamedBy(entry: NamedStudent, rows: readonly KnownRow[]): readonly KnownRow[] {
  return peopleNamedBy(entry, rows, ({ key, identities }) => [{ name: key }, ...identities]);
}

function rowNamedBy(entry: NamedStudent, rows: readonly KnownRow[]): KnownRow | undefined {
  const named = rowsNamedBy(entry, rows);
  if (named.length <= 1) return named[0];
  const keys = named.map(({ key }) => key).join(', ');
  throw new UsageError(
    visibleText(`${entry.place}: ${entry.id}: this names several rows: ${keys}. Use an id that only one has.`),
  );
}

/** The position of the member whom an entry of this row names; `undefined` if it names the whole row. */
function memberNamedBy(entry: NamedStudent, { key, group }: KnownRow): number | undefined {
  if (group === undefined) return undefined;
  if (isNamed(entry, [{ name: key }]) && !isNamed(entry, group.members.flat())) return undefined;
  const named = peopleNamedBy(entry, group.members, (identities) => identities);
  if (named.length === 1) return group.members.indexOf(named[0]!);
  if (named.length === 0 && group.names.some((name) => isSameName(name, entry.id))) return undefined;
  throw new UsageError(
    visibleText(
      `${entry.place}: ${entry.id}: it is not certain which member of the group ${key} this is. ` +
        `Name one member as the roster does, or write ${key} for all members.`,
    ),
  );
}

/** The value on which all entries that have this field agree. */
function onlyValue<Field extends 'use' | 'submitted' | 'revision' | 'byHand'>(
  { key }: KnownRow,
  entries: readonly StudentSettings[],
  field: Field,
): StudentSettings[Field] | undefined {
  const [first, ...others] = entries.filter((entry) => entry[field] !== undefined);
  const other = others.find((entry) => !isDeepStrictEqual(entry[field], first![field]));
  if (other === undefined) return first?.[field];
  const name = field === 'byHand' ? 'score, add or reason' : field;
  throw new UsageError(`${other.place}: ${name}: ${first!.place} has another value for the row ${key}. Keep one.`);
}

/** The settings that choose the work and its time. A group has only one hand-in, so its members share them. */
function sharedSettings(row: KnownRow, entries: readonly StudentSettings[]): RowSettings {
  const extensions = entries.flatMap(({ extension }) => extension ?? []);
  return {
    extension: extensions.length === 0 ? undefined : Math.max(...extensions),
    submitted: onlyValue(row, entries, 'submitted'),
    use: onlyValue(row, entries, 'use'),
    revision: onlyValue(row, entries, 'revision'),
  };
}

/** Points by hand that each member has are those of the row, so that the group's page shows them. */
function personalSettings(
  row: KnownRow,
  entries: readonly StudentSettings[],
  withdrawn: readonly NamedStudent[],
): Pick<RowSettings, 'byHand' | 'personal'> {
  const decided = entries.filter(({ byHand, excuse }) => (byHand ?? excuse) !== undefined);
  const entriesOf = (member?: number): StudentSettings[] =>
    decided.filter((entry) => memberNamedBy(entry, row) === member);
  const members = row.group?.members ?? [[{ name: row.key }, ...row.identities]];
  const points = members.map((_, i) => onlyValue(row, entriesOf(i), 'byHand'));
  const common = points.every((each) => isDeepStrictEqual(each, points[0])) ? points[0] : undefined;
  const byHand = onlyValue(row, entriesOf(undefined), 'byHand') ?? common;
  const gone = withdrawn.flatMap((entry) => peopleNamedBy(entry, members, (identities) => identities));
  const personal = members.map((identities, i): PersonalSettings => ({
    byHand: isDeepStrictEqual(points[i], byHand) ? undefined : points[i],
    excuse: [...entriesOf(i), ...entriesOf(undefined)].find(({ excuse }) => excuse !== undefined)?.excuse,
    isWithdrawn: gone.includes(identities) || undefined,
  }));
  const isEmpty = personal.flatMap(Object.values).every((value) => value === undefined);
  return { byHand, personal: isEmpty ? undefined : personal };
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
