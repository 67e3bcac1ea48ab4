import { type PropertyRecords, explainedAt } from '#grader/catalogue/property-record';

export const properties = {
  'answers to reads': explainedAt('lab5b#reads-of-followers', { topic: 'reads' }),
  'clock drift': explainedAt('lab5b#clock-drift'),
  'confirmed reads': explainedAt('lab5b#rounds', { topic: 'reads' }),
  leases: explainedAt('lab5b#leases', { topic: 'reads' }),
  'leases and transfers': explainedAt('lab5b#leases-and-transfers', { topic: 'reads' }),
  promises: explainedAt('lab5b#promises', { topic: 'reads' }),
  'reads of a new leader': explainedAt('lab5b#a-new-leader'),
  'reads of a replaced leader': explainedAt('lab5b#a-replaced-leader'),
  'reads of followers': explainedAt('lab5b#reads-of-followers'),
  'reads that write': explainedAt('lab5b#writes'),
  'rounds of reads': explainedAt('lab5b#one-round-for-many-reads', { topic: 'reads' }),
} satisfies PropertyRecords;

declare module '#harness/verdict/property' {
  interface KnownProperties extends Record<keyof typeof properties, true> {}
}
