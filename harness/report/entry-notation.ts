import type { FailureReport } from '#harness/report/report-data';

/** A sentence that explains how log entries are printed. Empty if no log of the run has an entry. */
export function entryNotation({ events }: Pick<FailureReport, 'events'>): readonly string[] {
  const hasEntry = events.some(({ kind, data }) => kind === 'state' && (data.logFacts?.entries.length ?? 0) > 0);
  return hasEntry ? ['A log entry is written as index@term: 14@4 is entry 14, of term 4.'] : [];
}
