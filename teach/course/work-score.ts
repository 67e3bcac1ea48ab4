/** The score of a student's work. `class` and `term` both compute it here, from the facts in `class.json`. */
import { applyGates } from '#grader/run/gates';
import { UsageError } from '#grader/usage-error';
import { visibleText } from '#kit/visible-text';
import type { Attempt } from '#teach/class/downloads/student';
import type { ClassTest, SubmissionResult } from '#teach/class/results';

import { type DatedWork, type RowSettings, latenessOf } from './counting-work';
import type { Assignment, Excuse, HandPoints } from './course';
import { type Timeliness, rounded, weighted } from './score';
import { suggest } from './setting';

/** The timeliness of the latest part, with the notes about all parts. */
export interface WorkTiming extends Timeliness {
  readonly byPart: ReadonlyMap<string, Timeliness>;
  /** The attempt and the settings from which it is computed. */
  readonly facts: { readonly attempt: Attempt; readonly settings: RowSettings };
}

export interface WorkScore {
  /** The weighted points, before the penalty. */
  readonly before: number;
  /** Missing if the time is unknown, or the late budget decides and is not known. */
  readonly score?: number;
  /** Its notes take the points into account. */
  readonly timing: WorkTiming;
  /** The days or hours that the late budget pays. */
  readonly spent: number;
  /** What the notes of `timing` do not say. */
  readonly notes: readonly string[];
}

/** In a repository, each part is as late as the last change of the files that it uses. */
export function timingOf(assignment: Assignment, { attempt, repository }: DatedWork, row: RowSettings): WorkTiming {
  const timingOfPart = (part: string): Timeliness => {
    const change = repository?.lastChanges?.[part];
    const own = change === undefined ? repository : { ...repository!, lastChanges: { [part]: change } };
    return latenessOf(assignment, { attempt, repository: own }, row);
  };
  const byPart = new Map(assignment.parts.flatMap(({ parts }) => parts).map((part) => [part, timingOfPart(part)]));
  const all = [...byPart.values()];
  const unknown = all.find(({ daysLate }) => daysLate === null);
  const facts = { attempt, settings: row };
  if (unknown !== undefined) return { ...unknown, byPart, facts };
  const latest = all.reduce((one, other) => (other.daysLate! > one.daysLate! ? other : one));
  return { ...latest, notes: notesOn(byPart), byPart, facts };
}

/** Parts with the same note share it. */
function notesOn(byPart: WorkTiming['byPart']): readonly string[] {
  const words = ({ notes }: Timeliness): string => notes.join(' ') || 'On time.';
  const texts = [...new Set([...byPart.values()].map(words))];
  if (texts.length === 1) return [...byPart.values()][0]!.notes;
  const partsWith = (text: string): string[] => [...byPart.keys()].filter((part) => words(byPart.get(part)!) === text);
  return texts.map((text) => `${partsWith(text).join(', ')}: ${text}`);
}

/**
 * Each part has its own penalty. The budget pays once, for the latest part that gets a score.
 *
 * @param passed the ids of the tests that passed
 */
export function workScore(
  assignment: Assignment,
  tests: readonly ClassTest[],
  passed: readonly string[],
  timing: WorkTiming,
): WorkScore {
  const counting = tests.filter(({ id }) => !assignment.dropped.some((test) => test.id === id));
  // The gates are applied again, because a dropped gate withholds nothing.
  const earned = applyGates(
    counting.map((test) =>
      passed.includes(test.id)
        ? { ...test, verdict: 'pass' as const, earned: test.points }
        : { ...test, verdict: 'violation' as const, earned: 0 },
    ),
  ).map(({ part, earned: points }) => ({ part, points }));
  const shares = Array.from(timing.byPart, ([part, own]) => {
    const ofPart = earned.filter((test) => test.part === part);
    return { ...own, part, share: weighted(assignment, counting, ofPart) };
  }).filter(({ share }) => share > 0);
  const before = rounded(weighted(assignment, counting, earned));
  if (timing.daysLate === null || shares.some(({ needsBudget }) => needsBudget))
    return { before, timing, spent: 0, notes: [] };
  const score = rounded(shares.reduce((sum, { share, penaltyPercent }) => sum + share * (1 - penaltyPercent / 100), 0));
  const spent = Math.max(0, ...shares.map((part) => part.spent ?? 0));
  const byPart = new Map(timing.byPart);
  for (const [part, own] of byPart)
    if ((own.needsBudget ?? own.spent) && !shares.some((each) => each.part === part))
      byPart.set(part, { ...own, notes: [`${own.delay} Work without points spends nothing of the late budget.`] });
  const notes = score === before ? [] : [`The score is ${score} instead of ${before}.`];
  return { before, score, timing: { ...timing, byPart, notes: notesOn(byPart) }, spent, notes };
}

export function passedTests({ tests }: Pick<SubmissionResult, 'tests'>): string[] {
  return tests.filter(({ verdict }) => verdict === 'pass').map(({ id }) => id);
}

/**
 * The attempt with the best score; of equal ones the oldest, which spends the least of the budget. An attempt whose
 * score is not known is chosen if it may be the best.
 *
 * @param attempts at least one, the oldest first
 */
export function bestOf<Scored extends WorkScore>(attempts: readonly Scored[]): Scored {
  const highest = ({ score, before }: Scored): number => score ?? before;
  return attempts.reduce((best, each) => (highest(each) > highest(best) ? each : best));
}

/** The score after a regrade; `undefined` if points are added to a score that is not known. */
export function withHandPoints(
  score: number | undefined,
  byHand: Omit<HandPoints, 'reason'> | undefined,
): number | undefined {
  const base = byHand?.score ?? score;
  return base === undefined ? undefined : Math.max(0, rounded(base + (byHand?.add ?? 0)));
}

/** `By hand: score 18. Reason: …` */
export function handNote(points: HandPoints): string {
  return `By hand: ${describeHandPoints(points)}`;
}

/** `score 18. Reason: …` */
export function describeHandPoints({ score, add, reason }: HandPoints): string {
  const words = [score === undefined ? [] : `score ${score}`, add === undefined ? [] : `${add < 0 ? '' : '+'}${add}`];
  return `${words.flat().join(', ')}. ${reasonSentence(reason)}`;
}

export function excuseNote({ reason }: Excuse): string {
  return `Excused: this assignment does not count.${reason === undefined ? '' : ` ${reasonSentence(reason)}`}`;
}

function reasonSentence(reason: string): string {
  return `Reason: ${reason}${/[.!?]$/.test(reason) ? '' : '.'}`;
}

export function droppedNotes({ dropped }: Assignment): string[] {
  return dropped.length === 0 ? [] : [`Dropped from the score: ${dropped.map(({ id }) => id).join(', ')}.`];
}

/**
 * The highest score of an assignment with these tests.
 *
 * @throws UsageError if a dropped test does not exist, a weight is left without tests, or a score by hand is too high
 */
export function checkedMaximum(
  assignment: Assignment,
  tests: readonly Pick<ClassTest, 'id' | 'part' | 'points'>[],
): number {
  const { dropped, parts, students, outOf } = assignment;
  const refuse = (message: string): never => {
    throw new UsageError(visibleText(message));
  };
  const ids = tests.filter(({ part }) => parts.some((each) => each.parts.includes(part))).map(({ id }) => id);
  for (const { id, place } of dropped)
    if (!ids.includes(id)) refuse(`${place}: drop: ${assignment.name} has no test '${id}'. ${suggest(id, ids)}`);
  for (const entry of dropped.length === 0 ? [] : parts)
    if ((entry.weight ?? 0) > 0 && weighted({ ...assignment, parts: [entry] }, tests, tests) === 0)
      refuse(`${dropped[0]!.place}: drop: no points of ${entry.name} are left for its weight. Remove it from parts.`);
  const maximum = outOf ?? rounded(weighted(assignment, tests, tests));
  for (const { id, place, byHand } of students)
    if ((byHand?.score ?? 0) > maximum)
      refuse(`${place}: ${id}: ${byHand!.score} is more than the highest score, ${maximum}. Give a bonus with add.`);
  return maximum;
}
