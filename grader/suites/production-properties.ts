import { type PropertyRecords, explainedAt } from '#grader/catalogue/property-record';

export const PRODUCTION = {
  'foreign keys': explainedAt('production-suite#what-it-runs-and-checks'),
  'locking reads': explainedAt('production-suite#what-it-runs-and-checks'),
  'garbage collection': explainedAt('production-suite#what-it-runs-and-checks'),
  'service below the limits': explainedAt('production-suite#what-it-runs-and-checks'),
} satisfies PropertyRecords;
