/** Collects the hand-ins and the settings of one assignment for each person of the term. */
import { groupsOf } from '#teach/class/downloads/findings';
import type { Identity } from '#teach/class/downloads/student';
import type { ExpectedWork } from '#teach/class/results';
import type { Assignment, CourseProblem } from '#teach/course/course';
import { knownGroup } from '#teach/course/group-members';
import { type KnownRow, matchConfirmations, matchMissing, matchSettings } from '#teach/course/match-settings';
import { checkedMaximum } from '#teach/course/work-score';

import { type Reading, readingOf, testsAndSeeds } from './cell-record';
import { type MatchedPeople, type OwnedRow, type TermPerson, haveOneName } from './match-people';
import type { GradedFolder } from './read-folders';
import { namesInCourse } from './roster-entry';
import type { Sheet, SheetEntry } from './term-cell';

/** What all assignments of a term share. */
export interface TermFacts {
  readonly folders: readonly GradedFolder[];
  readonly matched: MatchedPeople;
  readonly known: ReadonlyMap<TermPerson, KnownRow>;
  readonly withdrawn: ReadonlySet<TermPerson>;
  /** What the gradebook has for a person. It has no key `grade` if only the roster of `class` can tell. */
  readonly cellOf: (assignment: Assignment, person: TermPerson) => ExpectedWork & { readonly isExcused: boolean };
}

export interface MatchedSheet extends Sheet {
  readonly problems: readonly CourseProblem[];
}

/** @throws UsageError for an entry of the course file that cannot apply to the results */
export function sheetOf(assignment: Assignment, facts: TermFacts): MatchedSheet {
  const { folders, matched, known, withdrawn, cellOf } = facts;
  const own = folders.filter((folder) => folder.assignment === assignment);
  const owned = matched.rows.filter(({ folder }) => folder.assignment === assignment);
  const handIns = new Map(matched.people.map((each) => [each, owned.filter(({ owners }) => owners.includes(each))]));
  // A person with several hand-ins has a gap, whatever the settings say, and must be named only once.
  const single = (person: TermPerson): boolean => handIns.get(person)!.length === 1;
  const subjects = [
    ...owned
      .map((handIn) => ({ handIn, people: handIn.owners.filter(single) }))
      .filter(({ people }) => people.length > 0)
      .map(({ handIn, people }) => ({ row: knownRow(handIn, people, known), people })),
    ...matched.people.filter((each) => !single(each)).map((each) => ({ row: known.get(each)!, people: [each] })),
  ];
  const rows = subjects.map(({ row }) => row);
  const { settings, problems } = matchSettings(assignment, rows);
  const confirmed = matchConfirmations(assignment.confirmations ?? [], rows);
  const confirmedMissing = matchMissing(assignment, rows);
  const leavers = [...owned, ...matched.missing.filter(({ folder }) => own.includes(folder))]
    .flatMap(({ owners }) => owners)
    .filter(({ hasLeft }) => hasLeft === true);
  const entries = new Map<TermPerson, SheetEntry>();
  for (const [i, { row, people }] of subjects.entries())
    for (const [member, person] of people.entries()) {
      const { isExcused, ...cell } = cellOf(assignment, person);
      const { byHand, excuse = isExcused ? {} : undefined } = settings[i]!.personal?.[member] ?? {};
      const missing = matched.missing.filter(({ folder, owners }) => own.includes(folder) && owners.includes(person));
      const stored = missing.reduce<ExpectedWork>((all, each) => ({ ...all, ...each.row.expected }), {});
      entries.set(person, {
        // `class` knows its own keys, so a confirmation with one of them is valid for both commands.
        key: missing[0]?.row.key ?? row.key,
        handIns: handIns.get(person)!,
        settings: settings[i]!,
        personal: { byHand, excuse, isWithdrawn: withdrawn.has(person) },
        expected: { ...stored, ...cell, ...(person.listed?.repository && { hasRepository: true }) },
        confirmedAt: confirmedMissing.get(row.key),
        hasOtherIds: missing.length === 0 && leavers.some((leaver) => haveOneName(leaver, person)),
        isNewcomer: missing.length === 0 && own.some(({ results }) => results.submissions.some(wasOnRoster)),
      });
    }
  const hasAmbiguous =
    owned.some(({ row }) => row.state === 'ambiguous' && row.people?.length !== 0) ||
    own.some(({ results }) => results.account.some(({ use }) => use === 'ambiguous'));
  const isExam = assignment.parts.length === 0;
  const tests = isExam ? [] : own.find(({ outdated }) => outdated === undefined)?.results.tests;
  return {
    assignment,
    entries,
    rows: owned.map(({ row }) => row),
    problems: [...problems, ...confirmed.problems],
    confirmed: confirmed.scores,
    usual: usualReading([...entries.values()]),
    isGraded: isExam || own.length > 0,
    possible: tests && checkedMaximum(assignment, tests),
    readAt: Math.min(...own.map(({ readAt }) => readAt)),
    hasUnusedEntries: problems.length > 0,
    hasUnmatched: hasAmbiguous || owned.some((handIn) => isUnmatched(handIn, withdrawn)),
    hasStrays: hasAmbiguous || owned.some(({ owners }) => owners.some(({ problem }) => problem)),
  };
}

function wasOnRoster({ people = [] }: OwnedRow['row']): boolean {
  return people.length > 0;
}

/** Whether neither the roster of `class` nor that of `term` says who has handed in this work. */
function isUnmatched({ row, owners }: OwnedRow, withdrawn: TermFacts['withdrawn']): boolean {
  const wasMatched = row.people !== undefined && row.rosterProblem === undefined;
  return owners.some(
    (person) =>
      !withdrawn.has(person) && (person.problem !== undefined || (!wasMatched && person.listed === undefined)),
  );
}

/** Only the hand-ins whose tests decide a score count. */
function usualReading(entries: readonly SheetEntry[]): Reading | undefined {
  const tested = entries.filter(
    ({ settings, personal }) =>
      !personal.isWithdrawn && (personal.excuse ?? personal.byHand?.score ?? settings.byHand?.score) === undefined,
  );
  const graded = tested.flatMap(({ handIns }) => handIns.filter(({ row }) => row.state === 'graded').map(readingOf));
  const current = graded.filter(({ folder }) => folder.outdated === undefined);
  return groupsOf(current, testsAndSeeds).toSorted((one, other) => other.length - one.length)[0]?.[0];
}

/**
 * The names by which the course file can refer to a hand-in, and to the members of its group.
 *
 * @param people the owners who have no other hand-in
 */
function knownRow({ row, owners }: OwnedRow, people: readonly TermPerson[], known: TermFacts['known']): KnownRow {
  // An owner with several hand-ins must be named only once, so this hand-in then keeps nothing but its name.
  const hasAllOwners = people.length === owners.length;
  const handIn: Pick<OwnedRow['row'], 'name' | 'members'> = hasAllOwners ? row : { name: row.name };

  const identities: Identity[] = [handIn, ...(handIn.members ?? [])];
  const members: Identity[][] = [];
  for (const person of people) {
    const inTerm = known.get(person)!;
    identities.push({ name: inTerm.key }, ...inTerm.identities);

    // A member may have handed in alone under the same key for another assignment. Here, that key names the group.
    const names = namesInCourse(person.identities.filter(({ key }) => key !== row.key));
    if (inTerm.key !== row.key) names.push({ name: inTerm.key });
    members.push(names);
  }
  return { key: row.key, identities, group: knownGroup(handIn, members) };
}
