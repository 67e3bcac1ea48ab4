import type { FailureReport } from '#harness/report/report-data';

/**
 * A sentence that explains why a report's command has a different seed than its heading. Empty if the seeds are equal.
 */
export function shrunkRun({ seed, shownSeed }: Pick<FailureReport, 'seed' | 'shownSeed'>): readonly string[] {
  return seed === shownSeed
    ? []
    : [`The run below is a smaller one with the same failure (seed ${shownSeed}). To repeat it:`];
}
