import { type PropertyRecords, explainedAt } from '#grader/catalogue/property-record';

export const properties = {
  'memory of an engine': explainedAt('lab7a#memory'),
  'read amplification': explainedAt('lab7a#space'),
  'space amplification': explainedAt('lab7a#space'),
  'write amplification': explainedAt('lab7a#space'),
  'closing an engine': explainedAt('lab7a#the-engine'),
} satisfies PropertyRecords;

declare module '#harness/verdict/property' {
  interface KnownProperties extends Record<keyof typeof properties, true> {}
}
