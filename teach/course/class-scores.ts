import type { Course } from '#grader/catalogue/course';
import { isExcused, needsScore } from '#teach/class/personal-grades';
import { type ProblemRow, reasonOfRoster } from '#teach/class/problems';
import type { ClassResults, SubmissionResult } from '#teach/class/results';
import type { FoundClass, Submission } from '#teach/class/submission';
import { ownTestsHash } from '#teach/own-tests/same-tests';

import type { Assignment } from './course';
import { type MissingOutcome, missingOutcome } from './missing-work';
import { type ScoredWork, reasonsToCheck } from './reasons-to-check';
import { rounded } from './score';
import {
  checkedMaximum,
  droppedNotes,
  excuseNote,
  handNote,
  passedTests,
  withHandPoints,
  workScore,
} from './work-score';

/** Adds the scores to the results of a class. The points stay as they are. */
export function withScores(
  results: ClassResults,
  found: FoundClass,
  assignment: Assignment | undefined,
  course: Course,
): ClassResults {
  if (assignment === undefined) return { ...results, submissions: results.submissions.map((each) => checked(each)) };
  const byKey = new Map(found.submissions.map((submission) => [submission.key, submission]));
  const scored = (result: SubmissionResult): SubmissionResult => {
    const submission = byKey.get(result.key);
    const { byHand } = result;
    // All members of a group read these notes, so they say nothing that concerns only one of them.
    const handNotes = [
      ...(byHand === undefined ? [] : [handNote(byHand)]),
      ...(isExcused(result) ? [excuseNote({})] : []),
    ];
    const findRival = (number?: number, commit?: string): Submission | undefined =>
      submission?.rivals?.attempts.find(
        (each) => each.attempt!.number === number && each.repository?.commit === commit,
      );
    const timing = (findRival(result.attempt?.number, result.repository?.commit) ?? submission)?.timing;
    if (result.state !== 'graded' || timing === undefined) {
      const leftToTerm = byHand?.score === undefined ? undefined : 'The course file gives the score by hand.';
      return { ...result, leftToTerm, notes: [...result.notes, ...handNotes] };
    }
    const work = workScore(assignment, results.tests, passedTests(result), timing);
    const rivals = result.gradedAttempts?.flatMap(({ number, repository, passed }) => {
      const own = findRival(number, repository?.commit)!.timing!;
      return passed === null ? [] : { ...workScore(assignment, results.tests, passed, own), repository };
    });
    const score = withHandPoints(work.score, byHand);
    const days = timing.daysLate ?? 0;
    const otherNotes = result.notes.filter((note) => !timing.notes.includes(note));
    const isOpen = days > 0 && score === undefined && needsScore(result);
    const findArrival = found.repositories?.arrivalsIn(result);
    return {
      ...checked(result, { ...work, assignment, repository: result.repository, rivals, findArrival }),
      score: result.personal?.every(({ state }) => state === 'excused') === true ? undefined : score,
      lateness:
        days === 0 || work.score === undefined ? undefined : { days, penalty: rounded(work.before - work.score) },
      leftToTerm: isOpen ? 'The work is late, and the late budget of the term decides its penalty.' : undefined,
      notes: [...otherNotes, ...work.timing.notes, ...droppedNotes(assignment), ...work.notes, ...handNotes],
    };
  };
  const submissions = results.submissions.map(scored);
  return {
    ...results,
    submissions,
    assignment: { name: assignment.name, ownTestsHash: ownTestsHash(course) },
    courseProblems: found.courseProblems,
    possibleScore: checkedMaximum(assignment, results.tests),
  };
}

/**
 * Decides on the students without a hand-in. That depends on all rows of the folder, also on those that a regrade
 * keeps.
 *
 * @param stored the rows before this run. A stored score stays in its row, and is withheld while it is not confirmed
 */
export function withMissingScores(
  results: ClassResults,
  found: FoundClass,
  assignment: Assignment | undefined,
  stored: readonly SubmissionResult[] = [],
): ClassResults {
  const outcomes = missingOutcomes({ ...results, possible: results.possibleScore }, found, assignment);
  const submissions = results.submissions.map((row): SubmissionResult => {
    if (row.state !== 'missing') return row;
    if (row.byHand?.score !== undefined && needsScore({ ...row, byHand: undefined }))
      return { ...row, score: withHandPoints(undefined, row.byHand), leftToTerm: undefined };
    const outcome = outcomes.get(row.key);
    if (outcome === undefined) return row;
    if (outcome.kind === 'confirmed')
      return { ...row, score: withHandPoints(0, row.byHand), notes: [outcome.note, ...row.notes] };

    const earlier = stored.find(({ key, state }) => key === row.key && state === 'missing');
    const hasStoredScore = earlier?.score !== undefined && earlier.byHand?.score === undefined;
    const open = hasStoredScore ? { ...row, score: earlier.score, isWithheld: true as const } : row;
    if (outcome.kind === 'listed') return { ...open, missingAt: outcome.missingAt };
    return outcome.kind === 'conflict' ? { ...open, toCheck: outcome.toDo } : { ...open, whyNotZero: outcome.toDo };
  });
  return { ...results, submissions };
}

/** For a dry run: how the platform contradicts the students without a hand-in, by key. */
export function foreseenConflicts(found: FoundClass, assignment?: Assignment, possible?: number): [string, string][] {
  const submissions = found.submissions.map((row) => ({ ...row, ...row.problem }));
  const outcomes = missingOutcomes({ submissions, account: found.account, possible }, found, assignment);
  return [...outcomes].flatMap(([key, outcome]) => (outcome.kind === 'conflict' ? [[key, outcome.toDo]] : []));
}

interface WholeClass extends Pick<ClassResults, 'account'> {
  readonly submissions: readonly ProblemRow[];
  /** The highest score. */
  readonly possible: number | undefined;
}

/** By key. An assignment without a deadline has no last day, so none of its work is known to be missing. */
function missingOutcomes(
  { submissions, account, possible }: WholeClass,
  { settings, confirmedMissing, hasUnusedEntries = false }: FoundClass,
  assignment: Assignment | undefined,
): ReadonlyMap<string, MissingOutcome> {
  if (assignment?.deadline === undefined) return new Map();
  const counting = submissions.filter(({ people }) => people?.length !== 0);
  const hasUnmatched =
    counting.some((row) => row.state === 'ambiguous' || reasonOfRoster(row) !== undefined) ||
    account.some(({ use }) => use === 'ambiguous');
  const missing = submissions.filter((row) => row.state === 'missing' && needsScore(row));
  return new Map(
    missing.map(({ key, expected }) => {
      const own = { settings: settings!.get(key)!, expected, confirmedAt: confirmedMissing?.get(key) };
      return [key, missingOutcome(assignment, { ...own, possible, hasUnmatched, hasUnusedEntries })];
    }),
  );
}

function checked(result: SubmissionResult, work?: ScoredWork): SubmissionResult {
  const hasScore = result.state === 'graded' && (work === undefined || work.score !== undefined);
  const toCheck = hasScore && needsScore(result) ? reasonsToCheck(result, work) : undefined;
  return toCheck === undefined ? result : { ...result, toCheck };
}
