import { type PropertyRecords, explainedAt } from '#grader/catalogue/property-record';

import { LEAK } from './lab1-properties';

export const LAB4 = {
  'remaining locks': explainedAt('lab4c#whole-transactions'),
  'snapshot isolation': explainedAt('lab4c#whole-transactions', {
    headline: 'Transactions must be isolated from each other.',
    levelInSimulation: 'linearizability',
    safety: 'always',
    harm: 'A transaction sees a part of another one, or two transactions overwrite each other’s update.',
  }),
  'total balance': explainedAt('lab4c#whole-transactions', { levelInSimulation: 'linearizability', safety: 'always' }),
  'batch of a request': explainedAt('lab4a#the-batch', {
    topic: 'written',
    concern: 'chore',
    harm: 'A request reads one snapshot and writes one batch. Otherwise it takes effect only in part.',
  }),
  locks: explainedAt('lab4a#locks', {
    topic: 'read',
    harm: 'A lock announces a write that may still commit. If it is missed, two transactions write the key at once.',
  }),
  'newest record': explainedAt('lab4a#the-newest-record', {
    topic: 'read',
    harm: 'Prewrite finds conflicts by the newest record. With a wrong one, an update is lost or refused.',
  }),
  'open iterators': explainedAt('lab4a#iterators', { topic: 'read', concern: 'chore', harm: LEAK }),
  'record of the transaction': explainedAt('lab4a#the-record-of-the-transaction', {
    topic: 'read',
    harm:
      'This record says whether the transaction has committed or was rolled back. With a wrong one, a committed ' +
      'transaction is rolled back, or an aborted one is reported as committed.',
  }),
  'records on disk': explainedAt('lab4a#records-on-disk', {
    topic: 'written',
    harm: 'Other requests find records by this layout. With another one, they miss locks and versions.',
  }),
  'visible version': explainedAt('lab4a#the-visible-version', {
    topic: 'read',
    harm:
      'A transaction must read the last put or delete that was committed up to its start. Otherwise it sees a later ' +
      'write or a deleted value, or a rollback hides a value. Its snapshot is then inconsistent.',
  }),
  'all or nothing': explainedAt('lab4b#all-or-nothing', { topic: 'written' }),
  'commit of a transaction': explainedAt('lab4b#commit', { topic: 'written' }),
  latches: explainedAt('lab4b#latches', {
    safety: 'in simulation',
    harm: 'Two requests both check a key before either writes, so both succeed, and one update is lost.',
  }),
  'needless writes': explainedAt('lab4b#repeated-requests', {
    topic: 'written',
    concern: 'speed',
    harm: 'A request that changes nothing should not cost a write through Raft.',
  }),
  prewrite: explainedAt('lab4b#prewrite', {
    topic: 'written',
    harm:
      'A prewrite must lock each free key and store its value, so that the commit cannot fail. Otherwise a commit ' +
      'publishes a missing value, or a transaction without a conflict aborts.',
  }),
  'reads at a timestamp': explainedAt('lab4b#reads', {
    topic: 'read',
    harm:
      'A read must return what was committed up to its timestamp, whatever happens later. Otherwise a transaction ' +
      'sees an inconsistent snapshot, or waits for a write that it cannot see.',
  }),
  'reads of locked keys': explainedAt('lab4b#reads-of-locked-keys', { topic: 'read', safety: 'in simulation' }),
  'repeated requests': explainedAt('lab4b#repeated-requests'),
  'write conflicts': explainedAt('lab4b#write-conflicts', { topic: 'read', safety: 'in simulation' }),
  'committed transactions': explainedAt('lab4c#committed-transactions', {
    harm: 'A commit is final. If a rollback succeeds after it, half of the transaction disappears.',
  }),
  'concurrent requests': explainedAt('lab4c#any-sequence-of-requests'),
  'expired locks': explainedAt('lab4c#expired-locks', { topic: 'written' }),
  'keys of a scan': explainedAt('lab4c#keys-of-a-scan', { topic: 'read' }),
  'locks in a scan': explainedAt('lab4c#locks-in-a-scan', { topic: 'read' }),
  'reading and latching': explainedAt('lab4c#between-reading-and-latching'),
  'resolving locks': explainedAt('lab4c#resolving-locks', {
    topic: 'written',
    harm:
      'Each lock of a transaction must get the outcome of its primary key, and other locks must stay. Otherwise the ' +
      'transaction commits in part or at a wrong time, or another transaction loses its lock.',
  }),
  rollback: explainedAt('lab4c#rollback', {
    topic: 'written',
    harm:
      'A rollback must remove only its own lock and value, and leave a record. Otherwise a late prewrite revives the ' +
      'transaction, or another transaction loses its lock.',
  }),
  'sequences of requests': explainedAt('lab4c#any-sequence-of-requests'),
  'status of a transaction': explainedAt('lab4c#the-status-of-a-transaction', {
    harm:
      'Readers commit or roll back the other keys by this answer, so it must be true and final. Otherwise one ' +
      'transaction is committed on some keys and rolled back on others.',
  }),
} satisfies PropertyRecords;
