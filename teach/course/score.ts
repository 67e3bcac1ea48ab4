/** From points and a time to the score of an assignment. `class` and the autograder for Gradescope both use it. */
import { quantity } from '#kit/quantity';

import type { Assignment, LatePolicy } from './course';
import { daysLate, plusDays, timeText } from './times';

/** The keys of an assignment that decide a score. They name no student. */
export type Scoring = Pick<Assignment, 'zone' | 'parts' | 'deadline' | 'late'> & Partial<Pick<Assignment, 'dropped'>>;

export interface TestPoints {
  readonly id?: string;
  readonly part: string;
  readonly points: number;
}

/** What the time of a hand-in means for its score. */
export interface Timeliness {
  /** The started days after the student's deadline; `null` if the time is unknown. Then there is no score. */
  readonly daysLate: number | null;
  /** Why the time is unknown, and how to state it. */
  readonly whyUnknown?: string;
  /** The share of the score that is deducted. */
  readonly penaltyPercent: number;
  /** The start of the note of late work: when it was handed in, and how late that is. */
  readonly delay?: string;
  /** Present if it is the date of a commit that is late. */
  readonly isLateByCommit?: true;
  /** The days or hours that the student's late budget pays. */
  readonly spent?: number;
  /** Present if the penalty depends on the late budget, and its rest is not known. Then there is no score. */
  readonly needsBudget?: true;
  /** Sentences that explain the deduction, or say how to state an unknown time. */
  readonly notes: readonly string[];
}

export const ON_TIME: Timeliness = { daysLate: 0, penaltyPercent: 0, notes: [] };

interface Timing {
  readonly time: number;
  /** What happened at that time, as the start of a sentence: `Handed in`. */
  readonly event: string;
  readonly extension?: number;
  /** The days or hours that the student's late budget still has. Only `term` knows this. */
  readonly budgetLeft?: number;
}

const HOUR = 3_600_000;

/** The free days are used first, then the late budget. Each started day after both costs the penalty. */
export function latenessAt({ zone, deadline, late }: Scoring, timing: Timing): Timeliness {
  const { time, event, extension, budgetLeft } = timing;
  if (deadline === undefined || time <= deadline) return ON_TIME;
  const { freeDays, lastDay, budget, graceMinutes = 0 } = late;
  const own = extension ?? deadline;
  const days = daysLate(time, own, zone);
  const grace = graceMinutes === 0 ? '' : `, with ${quantity(graceMinutes, 'minute')} of grace`;
  const stated = timeText(own - graceMinutes * 60_000, zone);
  const due = `the ${extension === undefined ? '' : 'extended '}deadline, ${stated}`;
  const when = `${event} at ${timeText(time, zone)}`;
  if (days === 0) return { ...ON_TIME, notes: [`${when}: on time for ${due}${grace}.`] };
  const delay = `${when}: ${quantity(days, 'started day')} after ${due}${grace}.`;
  const explained = (penaltyPercent: number, rule: string): Timeliness => ({
    daysLate: days,
    penaltyPercent,
    delay,
    notes: [`${delay} ${rule}`],
  });
  if (lastDay === 0) return explained(100, 'Late work is not accepted, so the score is 0.');
  if (days > lastDay) return explained(100, `The last day is day ${lastDay}, so the score is 0.`);
  if (days <= freeDays) return explained(0, `No penalty: the assignment has ${quantity(freeDays, 'free day')}.`);
  if (budget === undefined) return explained(...penaltyFor(days - freeDays, late));
  if (budgetLeft === undefined)
    return { ...explained(0, 'The score depends on the late budget of the term.'), needsBudget: true };
  const start = plusDays(own, freeDays, zone);
  const needed = budget.unit === 'day' ? days - freeDays : Math.ceil((time - start) / HOUR);
  const spent = Math.min(needed, budgetLeft, budget.max ?? Infinity);
  const pays = spent === 0 ? 'The late budget is used up.' : `The late budget pays ${quantity(spent, budget.unit)}.`;
  if (spent === needed) return { ...explained(0, `${pays} No penalty.`), spent };
  const unpaid = budget.unit === 'day' ? needed - spent : daysLate(time, start + spent * HOUR, zone);
  const [percent, rule] = penaltyFor(unpaid, late);
  if (percent === 100) return explained(100, `The late budget does not cover this. ${rule}`);
  return { ...explained(percent, `${pays} ${rule}`), spent };
}

function penaltyFor(days: number, late: LatePolicy): [percent: number, rule: string] {
  const { freeDays, penaltyPercent, penaltyPercentMax } = late;
  const percent = Math.min(penaltyPercentMax ?? 100, rounded(days * penaltyPercent));
  const free = freeDays === 0 ? '' : `, after ${quantity(freeDays, 'free day')}`;
  const limit = percent === penaltyPercentMax ? `, at most ${percent}%` : '';
  return [percent, `Penalty: ${percent}% (${penaltyPercent}% per day${free}${limit}).`];
}

/**
 * The weighted sum of some points, not rounded. The tests that are not dropped share the weight of their parts.
 *
 * @param all the graded tests, with their possible points
 */
export function weighted(scoring: Scoring, all: readonly TestPoints[], earned: readonly TestPoints[]): number {
  const dropped = new Set<string | undefined>(scoring.dropped?.map(({ id }) => id));
  return scoring.parts.reduce((score, { parts: names, weight }) => {
    const sum = (tests: readonly TestPoints[]): number =>
      tests.reduce((total, { id, part, points }) => total + (names.includes(part) && !dropped.has(id) ? points : 0), 0);
    return score + (weight === undefined || sum(earned) === 0 ? sum(earned) : (weight * sum(earned)) / sum(all));
  }, 0);
}

/** The score after the penalty, and a note if that has changed it. */
export function scoreOf(before: number, { penaltyPercent }: Timeliness): { score: number; notes: readonly string[] } {
  const score = rounded((before * (100 - penaltyPercent)) / 100);
  return { score, notes: score === rounded(before) ? [] : [`The score is ${score} instead of ${rounded(before)}.`] };
}

/** Rounds to two decimals. The first step removes the error of binary fractions, so that 1.005 becomes 1.01. */
export function rounded(value: number): number {
  return Math.round(Number((value * 100).toFixed(6))) / 100;
}
