/**
 * Follows each person through a run. The score that a person imports can change although no row's score does: they
 * join or leave a group, the roster gives a hand-in to somebody else, or a score is withheld or confirmed.
 */
import type { Identity } from '#teach/class/downloads/student';
import { gradeOf } from '#teach/class/personal-grades';
import type { SubmissionResult } from '#teach/class/results';
import { isSamePerson } from '#teach/course/group-members';
import { withHandPoints } from '#teach/course/work-score';

/** A row before and after a run. It is `undefined` if the folder does not have it then. */
export interface RowHistory {
  readonly before: SubmissionResult | undefined;
  readonly after: SubmissionResult | undefined;
  readonly cause: string;
}

/** What one person gets from one row, either before or after a run. */
export interface PersonalScore {
  readonly person: Identity;
  readonly row: SubmissionResult;
  readonly history: RowHistory;
  /** `undefined` if nothing is imported for the person. */
  readonly score: number | undefined;
  /** The points that are added by hand for this person alone. They can change while only `term` knows the score. */
  readonly added: number;
}

/** One person before and after a run. At least one of the two is known. */
export type PersonHistory = readonly [before: PersonalScore | undefined, after: PersonalScore | undefined];

/** A row without a grade stores no score, but `term` gives it the score by hand. */
export function rowScore({ score, byHand, personal }: SubmissionResult): number | undefined {
  if (personal?.every(({ state }) => state === 'excused') === true) return undefined;
  return score ?? withHandPoints(undefined, byHand);
}

/** @param gradeOfRow the number that a row imports, unless it is withheld */
export function personHistories(
  rows: readonly RowHistory[],
  gradeOfRow: (row: SubmissionResult) => number | undefined,
): readonly PersonHistory[] {
  const scoresAt = (side: 'before' | 'after'): PersonalScore[] =>
    rows.flatMap((history) => scoresIn(history, history[side], gradeOfRow));
  const earlier = new Set(scoresAt('before'));
  const later = scoresAt('after');
  const found = new Map<PersonalScore, PersonalScore>();
  // Namesakes without ids are told apart by their rows, so we look there first.
  for (const fits of [isSameInRow, isSameElsewhere])
    for (const after of later.filter((each) => !found.has(each))) {
      const before = earlier.values().find((each) => fits(each, after));
      if (before === undefined) continue;
      found.set(after, before);
      earlier.delete(before);
    }
  return [
    ...later.map((after): PersonHistory => [found.get(after), after]),
    ...Array.from(earlier, (before): PersonHistory => [before, undefined]),
  ];
}

function isSameInRow(before: PersonalScore, after: PersonalScore): boolean {
  if (before.history !== after.history) return false;
  // Without a roster, a row is all that is known about its student, and a roster can call them differently.
  const isAlone = peopleOf(before.row).length === 1 && peopleOf(after.row).length === 1;
  const lacksRoster = before.row.people === undefined || after.row.people === undefined;
  return (isAlone && lacksRoster) || isSamePerson(before.person, after.person);
}

/** The author of a hand-in whom the roster has not matched could be anybody. */
function isSameElsewhere(before: PersonalScore, after: PersonalScore): boolean {
  const isKnown = ({ row }: PersonalScore): boolean => row.state !== 'ambiguous';
  return isKnown(before) && isKnown(after) && isSamePerson(before.person, after.person);
}

function peopleOf(row: SubmissionResult): readonly Identity[] {
  if (row.people !== undefined) return row.people;
  return row.rosterProblem === undefined ? (row.personal ?? row.members ?? [row]) : [];
}

function scoresIn(
  history: RowHistory,
  row: SubmissionResult | undefined,
  gradeOfRow: (row: SubmissionResult) => number | undefined,
): PersonalScore[] {
  if (row === undefined) return [];
  return peopleOf(row).map((person) => {
    const isExcused = row.people?.some((each) => each === person && each.isExcused === true) === true;
    const score = row.isWithheld === true || isExcused ? undefined : gradeOf(person, row, gradeOfRow(row));
    const added = row.personal?.find((each) => isSamePerson(each, person))?.points?.add ?? 0;
    return { person, row, history, score, added };
  });
}
