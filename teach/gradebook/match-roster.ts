/** Decides which people of the roster each hand-in belongs to. It never chooses between two candidates. */
import { UsageError } from '#grader/usage-error';
import { groupsOf } from '#teach/class/downloads/findings';
import type { Student } from '#teach/class/downloads/student';

import { commonGroup } from './groups';
import { groupKey } from './names';
import { isTestAccount } from './platform-status';
import type { Person, Roster } from './roster';
import { type Found, RosterMatcher, isCalled, label } from './roster-matcher';

export { PLATFORM_OF_IDS } from './roster-matcher';

export interface StudentMatch {
  /** Who gets the grade of the hand-in: one person, the members of a group, or nobody. */
  readonly people: readonly Person[];
  /** Those of the people who get it only because the roster has them in the group of an author. */
  readonly partners?: readonly Person[];
  readonly notes: readonly string[];
  /** Present if the platform's test student has handed it in, with its row if the roster has one. It gets no grade. */
  readonly testStudent?: readonly Person[];
  /** The path of an ambiguous hand-in that may belong to one of the people, and so may replace this one. */
  readonly contestedBy?: string;
  /**
   * Why the instructor is needed. An `ambiguous` hand-in must get no grade. An `unmatched` one can be graded, but its
   * author, or a member of its group, is not on the roster.
   */
  readonly problem?: { readonly state: 'ambiguous' | 'unmatched'; readonly reason: string };
}

/** Whether the hand-in counts for nobody: it is a test, or the column "hand-in" has given others to its authors. */
export function isReplaced(match: StudentMatch | undefined): boolean {
  return match?.people.length === 0 && match.problem === undefined;
}

export interface RosterMatch {
  /** One per student of the download, in the same order. */
  readonly students: readonly StudentMatch[];
  /** The students of the roster who have no hand-in, and are no candidate for an ambiguous one. */
  readonly missing: readonly Person[];
}

const GROUP_REMEDY =
  'To decide, add a column "hand-in" to the roster, with the path of the one that counts in the row of each member. ' +
  'If they have worked alone, empty their cells in the column "group".';

/** @throws UsageError if a cell of the column "hand-in" does not name exactly one hand-in */
export function matchRoster(roster: Roster, students: readonly Student[]): RosterMatch {
  checkAssigned(roster, students);
  const matcher = new RosterMatcher(roster, students);
  const named = students.map((student) => matcher.find(student));
  const tests = students.map((student, i) => isTestHandIn(student, named[i]!));
  const authors = named.map((each, i) => (tests[i] ? [] : each));
  const inGroups = new Set(authors.flat().flatMap(({ people, isGroup }) => (isGroup ? people : [])));
  const open = roster.people.filter((each) => each.isStudent && each.handIn === undefined && !inGroups.has(each));
  const partners = students.map((student, i) => partnersOf(student, authors[i]!, open));
  const found = authors.map((each, i) => [...each, ...partners[i]!]);
  const owners = found.map((all) => [...new Set(all.flatMap(({ people, doubt }) => (doubt ? [] : people)))]);
  const candidates = found.map((all) => all.flatMap(({ people, doubt }) => (doubt ? people : [])));
  const matches = students.map((student, i): StudentMatch => {
    if (tests[i]) return { people: [], notes: [], testStudent: named[i]!.flatMap(({ people }) => people) };
    const notes = found[i]!.flatMap(({ note }) => note ?? []);
    const sourcesOf = (person: Person): string[] =>
      students.filter((_, j) => owners[j]!.includes(person)).map(sourceOf);
    const repeated = owners[i]!.filter((person) => sourcesOf(person).length > 1);
    const twice = groupsOf(repeated, (person) => sourcesOf(person).join()).map(
      (people) =>
        `${people.map(label).join(' and ')} ${people.length > 1 ? 'have' : 'has'} several hand-ins: ` +
        `${sourcesOf(people[0]).join(' and ')}.`,
    );
    const doubts = [...found[i]!.flatMap(({ doubt }) => doubt ?? []), ...twice];
    const isGroupOpen = repeated.some(({ group }) => group !== undefined);
    const absent = found[i]!.flatMap((each) => each.absent ?? []);
    const remedy = isGroupOpen
      ? GROUP_REMEDY
      : `To decide, add a column "hand-in" to the roster, with ${sourceOf(student)} in the author's row.`;
    if (doubts.length > 0)
      return { people: [], notes, problem: { state: 'ambiguous', reason: [...new Set(doubts), remedy].join(' ') } };
    const rival = students.find((_, j) => candidates[j]!.some((person) => owners[i]!.includes(person)));
    const contestedBy = rival && sourceOf(rival);
    const match = { people: owners[i]!, partners: partners[i]!.flatMap(({ people }) => people), notes, contestedBy };
    if (absent.length === 0) return match;
    return { ...match, problem: { state: 'unmatched', reason: [...absent, remedy].join(' ') } };
  });
  const present = new Set(found.flat().flatMap(({ people }) => people));
  return { students: matches, missing: roster.people.filter((person) => person.isStudent && !present.has(person)) };
}

/** The roster decides. It may lack the test student, because Canvas gives that account a new id at each reset. */
function isTestHandIn(student: Student, authors: readonly Found[]): boolean {
  const people = authors.flatMap((each) => each.people);
  return people.length === 0 ? isTestAccount(student) : people.every(({ isTestStudent }) => isTestStudent);
}

/** For each hand-in, the key of the roster's group to which all its authors certainly belong, if there is one. */
export function groupsOnRoster(roster: Roster, students: readonly Student[]): readonly (string | undefined)[] {
  const matcher = new RosterMatcher(roster, students);
  return students.map((student) => {
    const authors = matcher.find(student);
    const isCertain = authors.every(({ doubt, absent }) => (doubt ?? absent) === undefined);
    return isCertain ? commonGroup(authors.flatMap(({ people }) => people)) : undefined;
  });
}

/** The other members of the groups of a hand-in's authors. The partners of a candidate are candidates, too. */
function partnersOf(student: Student, authors: readonly Found[], others: readonly Person[]): Found[] {
  const seen = new Set(authors.flatMap(({ people }) => people));
  return authors.flatMap(({ people, doubt }) =>
    people.flatMap(({ group }) => {
      if (group === undefined || isCopyForMember(student, group)) return [];
      const partners = others.filter((person) => !seen.has(person) && commonGroup([person]) === groupKey(group));
      for (const partner of partners) seen.add(partner);
      const note = doubt === undefined ? `It counts for all members of the roster's group ${group}.` : undefined;
      return partners.length === 0 ? [] : [{ people: partners, doubt, note }];
    }),
  );
}

/** Moodle's download can have a copy of a group's hand-in per member, called GROUP or GROUP-MEMBER. */
function isCopyForMember({ name, platform }: Student, group: string): boolean {
  const starts = name.split('-').map((_, i, words) => words.slice(0, i + 1).join('-'));
  return platform === 'moodle' && starts.some((start) => groupKey(start) === groupKey(group));
}

function checkAssigned({ file, people }: Roster, students: readonly Student[]): void {
  for (const { handIn, line } of people) {
    if (handIn === undefined) continue;
    const count = students.filter((student) => isCalled(student, handIn)).length;
    if (count === 1) continue;
    throw new UsageError(
      `--roster ${file}: line ${line}: ${count === 0 ? 'no' : 'more than one'} hand-in is called "${handIn}". ` +
        'Write its path as --dry-run prints it, or leave the cell empty.',
    );
  }
}

function sourceOf({ attempts }: Student): string {
  return attempts.at(-1)!.source;
}
