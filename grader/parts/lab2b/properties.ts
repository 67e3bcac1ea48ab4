import { type PropertyRecords, explainedAt } from '#grader/catalogue/property-record';

export const properties = {
  'partitioned leader': explainedAt('lab2b#partitioned-leaders', { topic: 'election' }),
  'a read needs proof': explainedAt('lab2b#partitioned-leaders', { topic: 'answers' }),
  requests: explainedAt('lab2b#requests'),
  'acknowledged before committed': explainedAt('lab2b#callbacks', { topic: 'answers' }),
  'applied state': explainedAt(
    { lab2b: 'lab2b#applying', lab2c: 'lab2c#installing', lab3b: 'lab3b#checked-twice' },
    { topic: 'applied' },
  ),
  'complete answers': explainedAt('lab2b#requests', { topic: 'answers', concern: 'chore' }),
  'durable before acknowledged': explainedAt('lab2b#durability', { topic: 'answers' }),
  'durable before sent': explainedAt('lab2b#durability', { topic: 'persisted' }),
  'group commit': explainedAt('lab2b#group-commit', { topic: 'persisted', concern: 'speed' }),
  'impossible commands': explainedAt('lab2b#command-validation', { topic: 'answers', concern: 'chore' }),
  'log on disk': explainedAt(
    {
      lab2b: 'lab2b#disk-layout',
      lab2c: 'lab2c#atomicity',
      lab3b: 'lab3b#applying-a-split',
      lab5d: 'lab5d#persisting',
    },
    { topic: 'persisted' },
  ),
  'not leader': explainedAt('lab2b#not-leader', { topic: 'answers' }),
  'number of writes': explainedAt('lab2b#group-commit', { topic: 'persisted', concern: 'speed' }),
  'one answer each': explainedAt({ lab2b: 'lab2b#callbacks', lab2c: 'lab2c#installing' }, { topic: 'answers' }),
  'one entry each': explainedAt('lab2b#callbacks', { topic: 'answers' }),
  'one reader per answer': explainedAt('lab2b#requests', { topic: 'answers' }),
  'slow disk': explainedAt('lab2b#group-commit'),
  'write failed': explainedAt('lab2b#durability', { topic: 'persisted' }),
  'unmodified input': explainedAt(
    {
      lab2b: 'lab2b#shared-objects',
      lab2c: 'lab2b#shared-objects',
      lab3b: 'lab2b#shared-objects',
    },
    { concern: 'sharing' },
  ),
} satisfies PropertyRecords;

declare module '#harness/verdict/property' {
  interface KnownProperties extends Record<keyof typeof properties, true> {}
}
