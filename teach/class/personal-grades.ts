/** The people of a row who do not get its score: they are excused, have left, or have points by hand of their own. */
import type { PersonalSettings } from '#teach/course/course';
import { indexOfPerson } from '#teach/course/group-members';
import { withHandPoints } from '#teach/course/work-score';

import type { Identity } from './downloads/student';
import type { PersonalGrade, SubmissionOrigin } from './results';

/** @param people the student, or the members of the group, in the order of `settings` */
export function personalGrades(people: readonly Identity[], settings: readonly PersonalSettings[]): PersonalGrade[] {
  return settings.map(({ byHand, excuse, isWithdrawn }, i) => {
    const { name, id, email, login } = people[i]!;
    const state = isWithdrawn === true ? 'withdrawn' : excuse && 'excused';
    return { name, id, email, login, state, points: byHand && { score: byHand.score, add: byHand.add } };
  });
}

/** Whether the course file or the gradebook excuses the student, or each member of the group. */
export function isExcused({ personal, people = [] }: SubmissionOrigin): boolean {
  const isMarked = people.length > 0 && people.every((person) => person.isExcused === true);
  return isMarked || personal?.every(({ state }) => state === 'excused') === true;
}

/** Whether somebody's grade depends on the hand-in. If not, its problems need no action. */
export function needsScore(row: SubmissionOrigin): boolean {
  const isDecided = row.personal?.every(({ state, points }) => (state ?? points?.score) !== undefined) === true;
  return row.byHand?.score === undefined && !isExcused(row) && !isDecided && row.people?.length !== 0;
}

/** The grade of one person for a row with this score; `undefined` if they get none. */
export function gradeOf(
  person: Identity,
  { personal }: SubmissionOrigin,
  score: number | undefined,
): number | undefined {
  if (personal === undefined) return score;
  const members = personal.map((member) => [member]);
  const own = personal[personal.length === 1 ? 0 : (indexOfPerson(person, members) ?? -1)];
  return own === undefined || own.state !== undefined ? undefined : withHandPoints(score, own.points);
}
