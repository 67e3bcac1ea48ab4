/** From points and a time to the score of an assignment. `class` and the autograder for Gradescope both use it. */
import { quantity } from '#kit/quantity';

import type { Assignment } from './course';
import { daysLate, timeText } from './times';

/** The keys of an assignment that decide a score. They name no student. */
export type Scoring = Pick<Assignment, 'zone' | 'parts' | 'deadline' | 'late'>;

export interface TestPoints {
  readonly part: string;
  readonly points: number;
}

/** What the time of a hand-in means for its score. */
export interface Timeliness {
  /** The started days after the student's deadline; `null` if the time is unknown. Then there is no score. */
  readonly daysLate: number | null;
  /** The share of the score that is deducted. */
  readonly penaltyPercent: number;
  /** Sentences that explain the deduction, or say how to state an unknown time. */
  readonly notes: readonly string[];
}

export const ON_TIME: Timeliness = { daysLate: 0, penaltyPercent: 0, notes: [] };

interface Timing {
  readonly time: number;
  /** What happened at that time, as the start of a sentence: `Handed in`. */
  readonly event: string;
  readonly extension?: number;
}

export function latenessAt({ zone, deadline, late }: Scoring, { time, event, extension }: Timing): Timeliness {
  if (deadline === undefined || time <= deadline) return ON_TIME;
  const days = daysLate(time, extension ?? deadline, zone);
  const due = `the ${extension === undefined ? '' : 'extended '}deadline, ${timeText(extension ?? deadline, zone)}`;
  const when = `${event} at ${timeText(time, zone)}`;
  if (days === 0) return { ...ON_TIME, notes: [`${when}: on time for ${due}.`] };
  const explained = (penaltyPercent: number, rule: string): Timeliness => ({
    daysLate: days,
    penaltyPercent,
    notes: [`${when}: ${quantity(days, 'started day')} after ${due}. ${rule}`],
  });
  if (late.lastDay === 0) return explained(100, 'Late work is not accepted, so the score is 0.');
  if (days > late.lastDay) return explained(100, `The last day is day ${late.lastDay}, so the score is 0.`);
  if (days <= late.freeDays)
    return explained(0, `No penalty: the assignment has ${quantity(late.freeDays, 'free day')}.`);
  const percent = Math.min(100, rounded((days - late.freeDays) * late.penaltyPercent));
  const free = late.freeDays === 0 ? '' : `, after ${quantity(late.freeDays, 'free day')}`;
  return explained(percent, `Penalty: ${percent}% (${late.penaltyPercent}% per day${free}).`);
}

/**
 * The weighted sum of some points, not rounded.
 *
 * @param all the graded tests, with their possible points
 */
export function weighted({ parts }: Scoring, all: readonly TestPoints[], earned: readonly TestPoints[]): number {
  return parts.reduce((score, { parts: names, weight }) => {
    const sum = (tests: readonly TestPoints[]): number =>
      tests.reduce((total, { part, points }) => total + (names.includes(part) ? points : 0), 0);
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
