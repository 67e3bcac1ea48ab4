import { type PropertyRecords, explainedAt } from '#grader/catalogue/property-record';

export const properties = {
  'remaining locks': explainedAt('lab4c#whole-transactions'),
  'snapshot isolation': explainedAt('lab4c#whole-transactions', {
    headline: 'Transactions must be isolated from each other.',
    levelInSimulation: 'linearizability',
  }),
  'total balance': explainedAt('lab4c#whole-transactions', { levelInSimulation: 'linearizability' }),
  'committed transactions': explainedAt('lab4c#committed-transactions'),
  'concurrent requests': explainedAt('lab4c#any-sequence-of-requests'),
  'expired locks': explainedAt('lab4c#expired-locks', { topic: 'written' }),
  'keys of a scan': explainedAt('lab4c#keys-of-a-scan', { topic: 'read' }),
  'locks in a scan': explainedAt('lab4c#locks-in-a-scan', { topic: 'read' }),
  'reading and latching': explainedAt('lab4c#between-reading-and-latching'),
  'resolving locks': explainedAt('lab4c#resolving-locks', { topic: 'written' }),
  rollback: explainedAt('lab4c#rollback', { topic: 'written' }),
  'sequences of requests': explainedAt('lab4c#any-sequence-of-requests'),
  'status of a transaction': explainedAt('lab4c#the-status-of-a-transaction'),
} satisfies PropertyRecords;

declare module '#harness/verdict/property' {
  interface KnownProperties extends Record<keyof typeof properties, true> {}
}
