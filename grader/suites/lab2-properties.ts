import { type PropertyRecords, explainedAt, inLab2a, ofRaft } from '#grader/catalogue/property-record';

/** Students write the functions that read the log in lab2aa, and the others in lab2ab. */
const LOG = { ...inLab2a('lab2ab#log'), lab2aa: 'lab2aa#reading-the-log' } as const;

export const LAB2 = {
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
  'catching up': explainedAt('lab2c#catching-up', { topic: 'flow' }),
  compaction: explainedAt('lab2c#compaction', { topic: 'applied' }),
  'installing a snapshot': explainedAt('lab2c#installing', { topic: 'persisted' }),
  'log size': explainedAt({ lab2c: 'lab2c#compaction', lab7b: 'lab7b#bounded-disk' }, { topic: 'applied' }),
  'receiving snapshots': explainedAt('lab2c#receiving', { topic: 'log' }),
  'sending snapshots': explainedAt('lab2c#sending', { topic: 'flow' }),
  'stale snapshots': explainedAt('lab2c#stale-snapshots', { topic: 'log' }),
  'unmodified input': explainedAt(
    {
      lab2b: 'lab2b#shared-objects',
      lab2c: 'lab2b#shared-objects',
      lab3b: 'lab2b#shared-objects',
    },
    { concern: 'sharing' },
  ),
} satisfies PropertyRecords;
