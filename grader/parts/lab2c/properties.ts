import { type PropertyRecords, explainedAt } from '#grader/catalogue/property-record';

export const properties = {
  'catching up': explainedAt('lab2c#catching-up', { topic: 'flow' }),
  compaction: explainedAt('lab2c#compaction', { topic: 'applied' }),
  'installing a snapshot': explainedAt('lab2c#installing', { topic: 'persisted' }),
  'log size': explainedAt({ lab2c: 'lab2c#compaction', lab7b: 'lab7b#bounded-disk' }, { topic: 'applied' }),
  'receiving snapshots': explainedAt('lab2c#receiving', { topic: 'log' }),
  'sending snapshots': explainedAt('lab2c#sending', { topic: 'flow' }),
  'stale snapshots': explainedAt('lab2c#stale-snapshots', { topic: 'log' }),
} satisfies PropertyRecords;

declare module '#harness/verdict/property' {
  interface KnownProperties extends Record<keyof typeof properties, true> {}
}
