import { type PropertyRecords, explainedAt } from '#grader/catalogue/property-record';

export const properties = {
  'foreign keys': explainedAt('production-suite#what-it-runs-and-checks'),
  'locking reads': explainedAt('production-suite#what-it-runs-and-checks'),
  'garbage collection': explainedAt('production-suite#what-it-runs-and-checks'),
  'service below the limits': explainedAt('production-suite#what-it-runs-and-checks'),
} satisfies PropertyRecords;

declare module '#harness/verdict/property' {
  interface KnownProperties extends Record<keyof typeof properties, true> {}
}
