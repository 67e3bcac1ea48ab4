import type { FailureReport } from '#harness/report/report-data';

/** What a story is derived from. */
export type FailedRun = Pick<
  FailureReport,
  'verdict' | 'property' | 'message' | 'events' | 'faults' | 'illegalOperations' | 'anomaly'
>;
