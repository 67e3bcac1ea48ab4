import type { ClassResults, SubmissionResult } from '#teach/class/results';
import type { FoundClass } from '#teach/class/submission';

import type { Assignment } from './course';
import { rounded, scoreOf, weighted } from './score';

/** Adds the scores to the results of a class. The points stay as they are. */
export function withScores(results: ClassResults, found: FoundClass, assignment: Assignment | undefined): ClassResults {
  if (assignment === undefined) return results;
  const { tests } = results;
  const partOf = new Map(tests.map(({ id, part }) => [id, part]));
  const latenessOf = new Map(found.submissions.map(({ key, timing }) => [key, timing]));
  const scored = (result: SubmissionResult): SubmissionResult => {
    const timing = latenessOf.get(result.key);
    if (result.state !== 'graded' || timing === undefined || timing.daysLate === null) return result;
    const earned = result.tests.map(({ id, earned: points }) => ({ part: partOf.get(id)!, points }));
    const before = weighted(assignment, tests, earned);
    const { score, notes } = scoreOf(before, timing);
    const lateness =
      timing.daysLate === 0 ? undefined : { days: timing.daysLate, penalty: rounded(rounded(before) - score) };
    return { ...result, score, lateness, notes: [...result.notes, ...notes] };
  };
  return {
    ...results,
    submissions: results.submissions.map(scored),
    courseProblems: found.courseProblems,
    possibleScore: rounded(weighted(assignment, tests, tests)),
  };
}
