import type { FailureReport } from '#harness/report/report-data';

/**
 * A sentence that explains why the replay command in a report has a different seed than the report's heading. Empty if
 * the seeds are equal.
 */
export function shrunkRun({ seed, shownSeed }: Pick<FailureReport, 'seed' | 'shownSeed'>): readonly string[] {
  return seed === shownSeed ? [] : [`This is a smaller run with the same failure (seed ${shownSeed}). To repeat it:`];
}
