import { type PropertyRecords, explainedAt } from '#grader/catalogue/property-record';

export const LAB7 = {
  'memory of an engine': explainedAt('lab7a#memory'),
  'read amplification': explainedAt('lab7a#space'),
  'space amplification': explainedAt('lab7a#space'),
  'write amplification': explainedAt('lab7a#space'),
  'closing an engine': explainedAt('lab7a#the-engine'),
  'known outcomes': explainedAt('lab7c#outcomes'),
  'needless aborts': explainedAt('lab7c#progress'),
  'progress of transactions': explainedAt('lab7c#progress'),
  'true outcomes': explainedAt('lab7c#outcomes'),
  'valid requests': explainedAt('lab7c#requests'),
  'repeatable reads': explainedAt('lab7c#snapshot-isolation'),
} satisfies PropertyRecords;
