import { type PropertyRecords, explainedAt } from '#grader/catalogue/property-record';

export const properties = {
  'known outcomes': explainedAt('lab7c#outcomes'),
  'needless aborts': explainedAt('lab7c#progress'),
  'progress of transactions': explainedAt('lab7c#progress'),
  'true outcomes': explainedAt('lab7c#outcomes'),
  'valid requests': explainedAt('lab7c#requests'),
  'repeatable reads': explainedAt('lab7c#snapshot-isolation'),
} satisfies PropertyRecords;

declare module '#harness/verdict/property' {
  interface KnownProperties extends Record<keyof typeof properties, true> {}
}
