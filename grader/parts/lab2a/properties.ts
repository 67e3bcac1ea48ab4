import { type PropertyRecords, explainedAt } from '#grader/catalogue/property-record';
import { inLab2a, ofRaft } from '#grader/parts/common/anchors';

/** Students write the functions that read the log in lab2aa, and the others in lab2ab. */
const LOG = { ...inLab2a('lab2ab#log'), lab2aa: 'lab2aa#reading-the-log' } as const;

export const properties = {
  commit: explainedAt(ofRaft('lab2ab#commit'), { topic: 'commit' }),
  'elected by a majority': explainedAt(ofRaft('lab2aa#votes'), {
    topic: 'election',
    headline: 'A leader needs the votes of a majority.',
  }),
  'election safety': explainedAt(ofRaft('lab2aa#votes'), {
    topic: 'election',
    headline: 'A term must have at most one leader.',
  }),
  'entries from the leader': explainedAt(ofRaft('lab2ab#proposals'), { topic: 'log' }),
  'leader append-only': explainedAt(ofRaft('lab2ab#conflicts'), {
    topic: 'log',
    headline: 'A leader may only append to its log.',
  }),
  // Wrong votes or commits would be reported under their own properties first. So a violation of leader completeness
  // means that an entry was lost from a log.
  'leader completeness': explainedAt(ofRaft('lab2ab#commit'), {
    topic: 'log',
    headline: 'A leader must have every committed entry.',
  }),
  'log matching': explainedAt(ofRaft('lab2ab#conflicts'), { topic: 'log' }),
  'messages unchanged': explainedAt('lab2ab#log', { concern: 'sharing' }),
  'monotonic commit index': explainedAt(ofRaft('lab2ab#log'), {
    topic: 'commit',
    headline: 'The commit index must never decrease.',
  }),
  'monotonic term': explainedAt(
    { ...ofRaft('lab2aa#terms'), lab3b: 'lab3b#a-right-half-that-is-there-already' },
    { topic: 'election', headline: 'The term must never decrease.' },
  ),
  'one vote per term': explainedAt(
    { ...ofRaft('lab2aa#votes'), lab3b: 'lab3b#a-right-half-that-is-there-already' },
    { topic: 'vote', headline: 'A node may vote only once in a term.' },
  ),
  'persisted before sent': explainedAt(
    {
      ...inLab2a('lab2ac#ready'),
      lab2b: 'lab2b#durability',
      lab2c: 'lab2b#durability',
      lab3b: 'lab3b#a-right-half-that-is-there-already',
      lab5d: 'lab5d#sending',
    },
    { topic: 'persisted' },
  ),
  'plain state': explainedAt('lab2ab#log'),
  ready: explainedAt('lab2ac#ready', { topic: 'ready' }),
  'state machine safety': explainedAt(ofRaft('lab2ab#appends'), {
    topic: 'commit',
    headline: 'All nodes must apply the same entries.',
  }),
  'vote for an up-to-date log': explainedAt(ofRaft('lab2aa#votes'), { topic: 'vote' }),
  appends: explainedAt('lab2ab#appends', { topic: 'log' }),
  backtracking: explainedAt('lab2ab#backtracking', { topic: 'flow', concern: 'speed' }),
  'election timeout': explainedAt('lab2aa#timeouts', { topic: 'timer' }),
  'elected leader': explainedAt('lab2aa#votes', { topic: 'election', level: 'liveness' }),
  elections: explainedAt('lab2aa#votes', { topic: 'election' }),
  heartbeats: explainedAt('lab2aa#heartbeats', { topic: 'heartbeats' }),
  log: explainedAt(LOG, { topic: 'log' }),
  'log window': explainedAt(LOG, { topic: 'log' }),
  messages: explainedAt(
    { ...inLab2a('lab2ab#pipelining'), lab7b: 'lab7b#messages' },
    { topic: 'flow', concern: 'speed' },
  ),
  'pending snapshot': explainedAt('lab2ac#snapshots', { topic: 'ready' }),
  pipelining: explainedAt('lab2ab#pipelining', { topic: 'flow', concern: 'speed' }),
  proposals: explainedAt('lab2ab#proposals', { topic: 'log' }),
  quorum: explainedAt('lab2ab#commit', { topic: 'commit' }),
  'quorum check': explainedAt('lab2aa#quorum-check', { topic: 'election' }),
  replication: explainedAt('lab2ab#pipelining', { topic: 'flow' }),
  'stable leader': explainedAt('lab2aa#timeouts', { topic: 'election' }),
  terms: explainedAt('lab2aa#terms', { topic: 'election' }),
  votes: explainedAt('lab2aa#votes', { topic: 'vote' }),
} satisfies PropertyRecords;

declare module '#harness/verdict/property' {
  interface KnownProperties extends Record<keyof typeof properties, true> {}
}
