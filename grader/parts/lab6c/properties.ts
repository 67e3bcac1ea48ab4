import { type PropertyRecords, explainedAt } from '#grader/catalogue/property-record';

export const properties = {
  'changes of a region': explainedAt('lab6c#the-changes-of-a-region'),
  'closed readers': explainedAt('lab6c#errors', { concern: 'chore' }),
  'copied once': explainedAt('lab6c#copying'),
  copies: explainedAt('lab6c#copies'),
  'errors of the host': explainedAt('lab6c#errors'),
  'needless reads': explainedAt('lab6c#following'),
  'order of changes': explainedAt('lab6c#one-order'),
  'ranges of regions': explainedAt('lab6c#ranges'),
  'resolved timestamp': explainedAt('lab6c#the-resolved-timestamp'),
  'whole feed': explainedAt('lab6c#the-whole-feed'),
} satisfies PropertyRecords;

declare module '#harness/verdict/property' {
  interface KnownProperties extends Record<keyof typeof properties, true> {}
}
