import { type PropertyRecords, explainedAt } from '#grader/catalogue/property-record';

export const properties = {
  'adopted jobs': explainedAt('lab6b#nodes-that-die'),
  backfill: explainedAt('lab6b#backfill'),
  'dropped indexes': explainedAt('lab6b#dropping-an-index'),
  'entries without rows': explainedAt('lab6b#the-two-invariants'),
  'lost updates': explainedAt('lab6b#backfill'),
  'rows without entries': explainedAt('lab6b#the-two-invariants'),
  'states of an index': explainedAt('lab6b#states'),
  'steps of a job': explainedAt('lab6b#jobs'),
  'unique indexes': explainedAt('lab6b#unique-indexes'),
  'waiting for nodes': explainedAt('lab6b#waiting-for-nodes'),
} satisfies PropertyRecords;

declare module '#harness/verdict/property' {
  interface KnownProperties extends Record<keyof typeof properties, true> {}
}
