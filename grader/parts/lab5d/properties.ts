import { type PropertyRecords, explainedAt } from '#grader/catalogue/property-record';

export const properties = {
  'commit index of a message': explainedAt('lab5d#sending'),
  'committed before applied': explainedAt('lab5d#applying'),
  'memory for commands': explainedAt('lab5d#memory'),
  'messages per command': explainedAt('lab5d#messages', { level: 'measurement' }),
  'order of applying': explainedAt('lab5d#applying'),
  'syncs per command': explainedAt('lab5d#syncs', { level: 'measurement' }),
  // No common anchor: each test of this property links to its own section.
  'time per command': explainedAt({}, { level: 'measurement' }),
} satisfies PropertyRecords;

declare module '#harness/verdict/property' {
  interface KnownProperties extends Record<keyof typeof properties, true> {}
}
