import { type PropertyRecords, explainedAt } from '#grader/catalogue/property-record';

export const properties = {
  'all or nothing': explainedAt('lab4b#all-or-nothing', { topic: 'written' }),
  'commit of a transaction': explainedAt('lab4b#commit', { topic: 'written' }),
  'errors of the store': explainedAt('lab4b#errors-of-the-store'),
  latches: explainedAt('lab4b#latches'),
  'needless writes': explainedAt('lab4b#repeated-requests', { topic: 'written', concern: 'speed' }),
  prewrite: explainedAt('lab4b#prewrite', { topic: 'written' }),
  'reads at a timestamp': explainedAt('lab4b#reads', { topic: 'read' }),
  'reads of locked keys': explainedAt('lab4b#reads-of-locked-keys', { topic: 'read' }),
  'repeated requests': explainedAt('lab4b#repeated-requests'),
  'write conflicts': explainedAt('lab4b#write-conflicts', { topic: 'read' }),
} satisfies PropertyRecords;

declare module '#harness/verdict/property' {
  interface KnownProperties extends Record<keyof typeof properties, true> {}
}
