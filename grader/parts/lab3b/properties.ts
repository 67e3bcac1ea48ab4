import { type PropertyRecords, explainedAt } from '#grader/catalogue/property-record';

export const properties = {
  'data of removed peers': explainedAt('lab3b#removing-this-peer'),
  'one peer per store': explainedAt('lab3b#proposing-a-change-of-peers'),
  'regions of a store': explainedAt('lab3b#region-changes'),
  'regions on disk': explainedAt('lab3b#region-changes', { topic: 'written' }),
  'changing peers': explainedAt('lab3b#applying-a-change-of-peers', { topic: 'written' }),
  'early right half': explainedAt('lab3b#a-right-half-that-is-there-already', { topic: 'written' }),
  'keys of a region': explainedAt('lab3b#keys'),
  'leader of two peers': explainedAt('lab3b#the-leader-of-two-peers', { topic: 'answers' }),
  'proposing a change of peers': explainedAt('lab3b#proposing-a-change-of-peers', { topic: 'answers' }),
  'proposing a split': explainedAt('lab3b#proposing-a-split', { topic: 'answers', concern: 'chore' }),
  'region changes': explainedAt('lab3b#region-changes'),
  'region epoch': explainedAt('lab3b#epochs'),
  'removed peer': explainedAt('lab3b#removing-this-peer'),
  'removed right half': explainedAt('lab3b#a-right-half-that-was-removed', { topic: 'written' }),
  splitting: explainedAt('lab3b#applying-a-split', { topic: 'written' }),
  'stale commands': explainedAt('lab3b#checked-twice', { topic: 'answers' }),
  'transfer command': explainedAt('lab3b#the-transfer-command', { topic: 'answers', concern: 'chore' }),
} satisfies PropertyRecords;

declare module '#harness/verdict/property' {
  interface KnownProperties extends Record<keyof typeof properties, true> {}
}
