/** Reads the points that an instructor gives by hand: a regrade, and an assignment without parts, such as an exam. */
import type { Assignment, HandPoints, StudentSettings } from './course';
import { NO_LATE_WORK } from './read-late';
import type { Setting } from './setting';

type HandFields = Partial<Record<'score' | 'add' | 'reason', Setting>>;

/** @param commonReason the reason of the assignment, for entries without their own */
export function handPointsOf({ score, add, reason }: HandFields, commonReason?: Setting): HandPoints | undefined {
  const points = score ?? add;
  if (points === undefined) return reason?.refuse('this has no effect without score or add.');
  return {
    score: score && scoreIn(score),
    add: add?.number(/^([+-]?\d{1,6}(?:\.\d\d?)?)$/, 'a number such as 2 or -1.5'),
    reason: (reason ?? commonReason)?.text() ?? points.refuse("reason is missing. Add 'reason: TEXT' for the student."),
  };
}

export function examOf(setting: Setting): Omit<Assignment, 'name' | 'place' | 'zone' | 'hasGuesses'> {
  const fields = setting.fields(['out-of', 'reason', 'students']);
  const outOf = scoreIn(fields['out-of']!);
  const students = (fields.students?.entries() ?? []).map((entry): StudentSettings => {
    const own = entry.isMap ? entry.fields(['score', 'add', 'reason']) : { score: entry };
    if (own.score === undefined) entry.refuse('score is missing.');
    return { id: entry.key, place: entry.place, byHand: handPointsOf(own, fields.reason) };
  });
  return {
    ...{ outOf, students, parts: [], dropped: [], tests: [] },
    ...{ late: NO_LATE_WORK, isUndatedOnTime: false, attempt: 'last', commit: 'last' },
  };
}

function scoreIn(setting: Setting): number {
  return setting.number(/^(\d{1,6}(?:\.\d\d?)?)$/, 'a score such as 18 or 12.5');
}
