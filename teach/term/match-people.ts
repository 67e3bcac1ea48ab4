/** Finds the same person in the results of several assignments. It never chooses between two candidates. */
import { nameWithId } from '#teach/class/describe';
import type { SubmissionResult } from '#teach/class/results';
import { isSameName } from '#teach/gradebook/names';
import { isTestAccount } from '#teach/gradebook/platform-status';
import type { Person, Roster } from '#teach/gradebook/roster';

import { findOnRoster } from './find-on-roster';
import type { GradedFolder } from './read-folders';
import { type PersonFacts, rosterEntry } from './roster-entry';

/** A row of the term's table. */
export interface TermPerson {
  /** What the roster and the hand-ins say about the person. The first has the name for the table. */
  readonly identities: PersonFacts[];
  /** The row of the term's roster. */
  readonly listed?: Person;
  /** Why it is not known who this is. */
  readonly problem?: string;
  /** Whether the person was on the roster of `class`, and is no longer on that of the term. */
  readonly hasLeft?: boolean;
}

/** A row of a folder, and who gets its score. */
export interface OwnedRow {
  readonly folder: GradedFolder;
  readonly row: SubmissionResult;
  readonly owners: readonly TermPerson[];
}

export interface MatchedPeople {
  readonly people: readonly TermPerson[];
  readonly rows: readonly OwnedRow[];
  /** The rows of the people without a hand-in. */
  readonly missing: readonly OwnedRow[];
  /** The marks of excuses in the rosters that `class` had. */
  readonly excuses: readonly { readonly folder: GradedFolder; readonly person: TermPerson }[];
  readonly remarks: readonly string[];
}

export const ENTER_WITHDRAWN = "If the student has left, enter 'withdrawn: true' in the top-level key students.";

interface Author {
  readonly row: SubmissionResult;
  readonly identities: readonly PersonFacts[];
  readonly listed?: Person;
}

/** What identifies a person, the most reliable first. Moodle's numbers differ from assignment to assignment. */
const MARKS: readonly ((entry: PersonFacts) => readonly (string | undefined)[])[] = [
  (entry) => (hasInternalId(entry) && entry.platform !== 'moodle' ? [entry.id && `${entry.platform} ${entry.id}`] : []),
  ({ email }) => [email],
  (entry) => [entry.id, ...(entry.ids ?? [])].filter((id) => !hasInternalId(entry) || !isOwnId(entry, id)),
  ({ login }) => [login],
];

/** These ids exist only inside their platform, and can by chance be another person's student number. */
function hasInternalId({ platform }: PersonFacts): boolean {
  return platform === 'canvas' || platform === 'moodle' || platform === 'brightspace';
}

/** Moodle's worksheet writes the id 7 as `Participant 7`. */
function isOwnId({ id, platform }: PersonFacts, text: string | undefined): boolean {
  return text === id || platform === 'moodle';
}

/** The members of a team are those that `class` has recorded, so each assignment can have other teams. */
export function matchPeople(folders: readonly GradedFolder[], roster: Roster | undefined): MatchedPeople {
  const people: TermPerson[] = (roster?.people ?? []).map((listed) => ({
    identities: [rosterEntry(listed, roster!)],
    listed,
  }));
  const remarks: string[] = [];
  const excuses: MatchedPeople['excuses'][number][] = [];
  const byName = new Set<TermPerson>();
  const rows = folders.flatMap((folder) => {
    const authors = withoutSharedLogins(authorsIn(folder, roster, remarks));
    const known = people.map((person) => ({ person, ...marksOf(person.identities) }));
    const marked = authors.map((author) => ({ ...author, ...marksOf(author.identities) }));
    const owners = marked.map((author): TermPerson => {
      const { found, isByName } = candidatesFor(author, known);
      const hasNamesake = isByName && marked.some((other) => other !== author && shareName(author, other));
      if (found.length !== 1 || hasNamesake) {
        const names = found.map(({ identities }) => nameWithId(identities[0]!)).join(' or ');
        const doubt = `In ${folder.path}, it is not certain whether this is ${names}.`;
        const wasListed = author.row.people !== undefined && author.row.rosterProblem === undefined;
        const hasLeft = roster !== undefined && found.length === 0 && wasListed;
        const stranger = `This student of ${folder.path} is not on the roster. ${ENTER_WITHDRAWN}`;
        const absent = roster === undefined || hasLeft ? undefined : stranger;
        people.push({ identities: [...author.identities], problem: found.length > 0 ? doubt : absent, hasLeft });
        return people.at(-1)!;
      }
      if (isByName && author.marks.some((some) => some.length > 0)) byName.add(found[0]!);
      found[0]!.identities.push(...author.identities);
      return found[0]!;
    });
    for (const [i, { identities }] of authors.entries())
      if (identities.some(({ isExcused }) => isExcused === true)) excuses.push({ folder, person: owners[i]! });
    return folder.results.submissions.map((row) => ({
      folder,
      row,
      owners: [...new Set(owners.filter((_, i) => authors[i]!.row === row))],
    }));
  });
  const handedIn = rows
    .filter(({ row }) => row.state !== 'missing')
    .map((each) => ({ ...each, owners: each.owners.filter((person) => !isTestStudent(person)) }));
  // Someone who has left the course without a hand-in needs no row, and neither does the staff.
  const isInClass = (person: TermPerson): boolean =>
    roster === undefined || person.listed?.isStudent === true || handedIn.some(({ owners }) => owners.includes(person));
  const inClass = people.filter((person) => isInClass(person) && !isTestStudent(person));
  const names = [...byName].map(({ identities }) => nameWithId(identities[0]!));
  if (names.length > 0) remarks.push(`Matched by name only: ${names.join('; ')}.`);
  const missing = rows.filter(({ row }) => row.state === 'missing');
  return { people: inClass, rows: handedIn, missing, excuses, remarks };
}

/** `class` gives the hand-in of a test student to nobody, but folders of versions up to 0.12.0 have its author. */
function isTestStudent({ listed, identities }: TermPerson): boolean {
  return listed?.isTestStudent ?? identities.some(isTestAccount);
}

function candidatesFor(
  author: Author & Marks,
  known: readonly ({ person: TermPerson } & Marks)[],
): { found: readonly TermPerson[]; isByName: boolean } {
  const listed = known.filter(
    ({ person }) => person.listed !== undefined && person.listed.line === author.listed?.line,
  );
  const byMark = author.marks.map((marks, kind) => known.filter((other) => share(marks, other.marks[kind]!)));
  const certain = [listed, ...byMark].find((some) => some.length > 0);
  const found = certain ?? known.filter((other) => mayBeOne(author, other));
  return { found: found.map(({ person }) => person), isByName: certain === undefined };
}

function authorsIn({ path, results }: GradedFolder, roster: Roster | undefined, remarks: string[]): Author[] {
  const unlisted = results.submissions.filter(({ people, state }) => people === undefined && state !== 'missing');
  const listed = roster === undefined ? [] : findOnRoster(roster, unlisted);
  if (listed.some((people, i) => (people?.length ?? 0) > (unlisted[i]!.members?.length ?? 1)))
    remarks.push(`${path} has the teams of --roster. If they were others then, grade it with the roster of that time.`);
  return results.submissions.flatMap((row) => {
    if (row.people?.length === 0) return [];
    const found = listed[unlisted.indexOf(row)];
    if (found !== undefined)
      return found.map((person) => ({ row, listed: person, identities: found.length === 1 ? [ownEntry(row)] : [] }));
    const members = row.members?.map((member) => ({ ...member, platform: row.platform }));
    // A member who was not on the roster of `class` is known only from the download.
    const team = row.rosterProblem === undefined ? (row.people ?? members) : (members ?? row.people);
    if (team !== undefined && (team.length > 1 || members !== undefined))
      return team.map((member) => ({ row, identities: [member] }));
    return [{ row, identities: [...(team ?? []), ownEntry(row)] }];
  });
}

/** An id that `class` has copied from its roster is not an id of the download's platform. */
function ownEntry({ key, name, id, email, login, platform, people, isGroup }: SubmissionResult): PersonFacts {
  if (isGroup === true) return { key, name, id: `group ${id}`, platform };
  const isCopied = people?.[0]?.id === id && people?.[0]?.platform !== undefined;
  return { key, name, id, email, login, platform: isCopied ? people[0]!.platform : platform };
}

/** The repositories of an organization all have its login. */
function withoutSharedLogins(authors: readonly Author[]): Author[] {
  const isShared = (login?: string): boolean =>
    authors.filter(({ identities }) => identities.some((entry) => entry.login === login)).length > 1;
  return authors.map((author) => ({
    ...author,
    identities: author.identities.map((entry) => (isShared(entry.login) ? { ...entry, login: undefined } : entry)),
  }));
}

interface Marks {
  /** In the order of `MARKS`. */
  readonly marks: readonly (readonly string[])[];
  readonly names: readonly string[];
}

function marksOf(identities: readonly PersonFacts[]): Marks {
  // A spreadsheet removes the leading zeros of a number.
  const folded = (text?: string): string[] => (text ? [text.toLowerCase().replace(/^0+(?=\d+$)/, '')] : []);
  return {
    marks: MARKS.map((read) => identities.flatMap(read).flatMap(folded)),
    names: identities.map(({ name }) => name),
  };
}

export function haveOneName(one: TermPerson, other: TermPerson): boolean {
  return shareName(marksOf(one.identities), marksOf(other.identities));
}

function share(some: readonly string[], others: readonly string[]): boolean {
  return some.some((each) => others.includes(each));
}

function shareName(one: Marks, other: Marks): boolean {
  return one.names.some((name) => other.names.some((each) => isSameName(name, each)));
}

/** Two people with one name are different if, for example, each has another email address. */
function mayBeOne(one: Marks, other: Marks): boolean {
  const differ = one.marks.some((some, kind) => some.length > 0 && other.marks[kind]!.length > 0);
  return !differ && shareName(one, other);
}
