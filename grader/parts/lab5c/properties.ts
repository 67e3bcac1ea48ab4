import { type PropertyRecords, explainedAt } from '#grader/catalogue/property-record';

export const properties = {
  'changes of configurations': explainedAt('lab5c#changes-of-a-configuration', { topic: 'members' }),
  'common majorities': explainedAt('lab5c#common-majorities'),
  'fault tolerance': explainedAt('lab5c#replacing-a-member'),
  'joint changes': explainedAt('lab5c#entering-and-leaving', { topic: 'members' }),
  'joint majorities': explainedAt('lab5c#commits-and-elections'),
  'leaders that leave': explainedAt('lab5c#leaders-that-leave'),
  learners: explainedAt('lab5c#learners', { topic: 'members' }),
  'lost leaders': explainedAt('lab5c#a-lost-leader'),
  'restored configurations': explainedAt('lab5c#snapshots-and-restarts'),
  'voters and majorities': explainedAt('lab5c#majorities'),
} satisfies PropertyRecords;

declare module '#harness/verdict/property' {
  interface KnownProperties extends Record<keyof typeof properties, true> {}
}
