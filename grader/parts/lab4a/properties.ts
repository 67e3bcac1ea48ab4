import { type PropertyRecords, explainedAt } from '#grader/catalogue/property-record';

export const properties = {
  'batch of a request': explainedAt('lab4a#the-batch', { topic: 'written', concern: 'chore' }),
  locks: explainedAt('lab4a#locks', { topic: 'read' }),
  'newest record': explainedAt('lab4a#the-newest-record', { topic: 'read' }),
  'open iterators': explainedAt('lab4a#iterators', { topic: 'read', concern: 'chore' }),
  'record of the transaction': explainedAt('lab4a#the-record-of-the-transaction', { topic: 'read' }),
  'records on disk': explainedAt('lab4a#records-on-disk', { topic: 'written' }),
  'visible version': explainedAt('lab4a#the-visible-version', { topic: 'read' }),
} satisfies PropertyRecords;

declare module '#harness/verdict/property' {
  interface KnownProperties extends Record<keyof typeof properties, true> {}
}
