import { type PropertyRecords, explainedAt } from '#grader/catalogue/property-record';

export const properties = {
  'campaigns of members': explainedAt('lab3a#elections-after-a-change', { topic: 'members' }),
  'commit through a removal': explainedAt('lab3a#applying-a-change', { topic: 'commit' }),
  'end of a transfer': explainedAt('lab3a#the-end-of-a-transfer', { topic: 'transfer' }),
  'leader transfer': explainedAt('lab3a#transferring-the-leadership', { topic: 'transfer' }),
  membership: explainedAt('lab3a#applying-a-change', { topic: 'members' }),
  'new members': explainedAt('lab3a#new-members', { topic: 'members' }),
  'one change at a time': explainedAt('lab3a#one-change-at-a-time', { topic: 'members' }),
  'proposing a change': explainedAt('lab3a#proposing-a-change', { topic: 'members' }),
  'removed leader': explainedAt('lab3a#removing-the-leader', { topic: 'members' }),
  'removed members': explainedAt('lab3a#removed-members', { topic: 'members' }),
  'timeout now': explainedAt('lab3a#timeout-now', { topic: 'transfer' }),
} satisfies PropertyRecords;

declare module '#harness/verdict/property' {
  interface KnownProperties extends Record<keyof typeof properties, true> {}
}
