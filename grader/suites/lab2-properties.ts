import { type PropertyRecords, explainedAt, inLab2a, ofRaft } from '#grader/catalogue/property-record';

import { LEAK } from './lab1-properties';

const LOST_ENTRY =
  'A committed entry must stay on a majority and in every later leader. Otherwise a write that a client saw ' +
  'acknowledged disappears, or two stores apply different commands at one index.';
const TWO_LEADERS =
  'Two majorities always share a node, which votes once per term. Without that, a term can have two leaders, which ' +
  'commit different entries at one index.';
const NEEDLESS_ELECTIONS =
  'Followers must start an election when the leader is gone, and only then. Otherwise the group stays without a ' +
  'leader, or deposes a healthy one, and clients wait.';
const SENT_EARLY =
  'A message is a promise about the sender’s disk. If it leaves before term, vote and entries are durable, a crash ' +
  'lets the node vote twice, or lose an entry that the leader has counted as committed.';

export const LAB2 = {
  commit: explainedAt(ofRaft('lab2ab#commit'), { topic: 'commit', safety: 'in simulation' }),
  'elected by a majority': explainedAt(ofRaft('lab2aa#votes'), {
    topic: 'election',
    headline: 'A leader needs the votes of a majority.',
    safety: 'always',
    harm: TWO_LEADERS,
  }),
  'election safety': explainedAt(ofRaft('lab2aa#two-leaders-in-one-term'), {
    topic: 'election',
    headline: 'A term must have at most one leader.',
    safety: 'always',
    harm: TWO_LEADERS,
  }),
  'entries from the leader': explainedAt(ofRaft('lab2ab#proposals'), {
    topic: 'log',
    safety: 'always',
    harm: 'Only the leader creates entries. Otherwise one index and term name two commands.',
  }),
  'leader append-only': explainedAt(ofRaft('lab2ab#conflicts'), {
    topic: 'log',
    headline: 'A leader may only append to its log.',
    safety: 'always',
    harm: LOST_ENTRY,
  }),
  // Wrong votes or commits would be reported under their own properties first. So a violation of leader completeness
  // means that an entry was lost from a log.
  'leader completeness': explainedAt(ofRaft('lab2ab#a-committed-entry-disappears'), {
    topic: 'log',
    headline: 'A leader must have every committed entry.',
    safety: 'always',
    harm: LOST_ENTRY,
  }),
  'log matching': explainedAt(ofRaft('lab2ab#conflicts'), {
    topic: 'log',
    safety: 'in simulation',
    harm:
      'An index and a term must identify an entry and all entries before it. Otherwise stores diverge, and ' +
      'nobody notices.',
  }),
  'messages unchanged': explainedAt('lab2ab#log', { concern: 'sharing' }),
  'monotonic commit index': explainedAt(ofRaft('lab2ab#commit'), {
    topic: 'commit',
    headline: 'The commit index must never decrease.',
    harm: 'If the commit index goes back, entries that were applied can be overwritten.',
  }),
  'monotonic term': explainedAt(
    { ...ofRaft('lab2aa#terms'), lab3b: 'lab3b#a-right-half-that-is-there-already' },
    {
      topic: 'election',
      headline: 'The term must never decrease.',
      safety: 'always',
      harm: 'A node whose term goes back can vote again in that term, which can then have two leaders.',
    },
  ),
  'one vote per term': explainedAt(
    { ...ofRaft('lab2aa#votes'), lab3b: 'lab3b#a-right-half-that-is-there-already' },
    { topic: 'vote', headline: 'A node may vote only once in a term.', safety: 'always', harm: TWO_LEADERS },
  ),
  'persisted before sent': explainedAt(
    {
      ...inLab2a('lab2ac#ready'),
      lab2b: 'lab2b#durability',
      lab2c: 'lab2b#durability',
      lab3b: 'lab3b#a-right-half-that-is-there-already',
      lab5d: 'lab5d#sending',
    },
    { topic: 'persisted', safety: 'always', harm: SENT_EARLY },
  ),
  'plain state': explainedAt('lab2ab#log'),
  ready: explainedAt('lab2ac#ready', {
    topic: 'ready',
    harm:
      'The host persists, sends and applies only what a ready hands out. If something is missing, a vote or an entry ' +
      'is lost in a crash, or the node stalls. If something is repeated, work is done twice or without end.',
  }),
  'state machine safety': explainedAt(ofRaft('lab2ab#appends'), {
    topic: 'commit',
    headline: 'All nodes must apply the same entries.',
    safety: 'always',
    harm: LOST_ENTRY,
  }),
  'vote for an up-to-date log': explainedAt(ofRaft('lab2aa#votes'), {
    topic: 'vote',
    safety: 'always',
    harm: `A candidate that lacks entries overwrites them as leader. ${LOST_ENTRY}`,
  }),
  appends: explainedAt('lab2ab#appends', { topic: 'log' }),
  backtracking: explainedAt('lab2ab#backtracking', {
    topic: 'flow',
    concern: 'speed',
    harm:
      'A rejection tells the leader where the logs can match. If it goes back too far or trusts a stale rejection, ' +
      'it sends again what the follower has. If it goes back too little, the follower catches up slowly or never.',
  }),
  'election timeout': explainedAt('lab2aa#timeouts', { topic: 'timer', harm: NEEDLESS_ELECTIONS }),
  'elected leader': explainedAt('lab2aa#votes', { topic: 'election', level: 'liveness', harm: NEEDLESS_ELECTIONS }),
  elections: explainedAt('lab2aa#votes', { topic: 'election' }),
  heartbeats: explainedAt('lab2aa#heartbeats', { topic: 'heartbeats' }),
  log: explainedAt('lab2ab#log', {
    topic: 'log',
    harm: 'Votes, appends and commits rely on these indexes and terms. A wrong one loses entries or lets logs diverge.',
  }),
  'log window': explainedAt('lab2ab#log', {
    topic: 'log',
    harm: 'A compacted log must act like the whole log. Otherwise a follower gets wrong entries, or none.',
  }),
  messages: explainedAt(
    { ...inLab2a('lab2ab#pipelining'), lab7b: 'lab7b#messages' },
    {
      topic: 'flow',
      concern: 'speed',
      harm: 'Needless messages grow with the load, and take the network away from those that commit entries.',
    },
  ),
  'pending snapshot': explainedAt('lab2ac#snapshots', {
    topic: 'ready',
    harm:
      'The host must install each snapshot once, before later entries. Otherwise it applies entries to data that ' +
      'lack earlier writes, and its store diverges.',
  }),
  pipelining: explainedAt('lab2ab#pipelining', { topic: 'flow', concern: 'speed' }),
  proposals: explainedAt('lab2ab#proposals', { topic: 'log' }),
  quorum: explainedAt('lab2ab#commit', {
    topic: 'commit',
    harm: `An entry is safe exactly when more than half of the members have it. ${LOST_ENTRY}`,
  }),
  'quorum check': explainedAt('lab2aa#quorum-check', { topic: 'election' }),
  replication: explainedAt('lab2ab#pipelining', {
    topic: 'flow',
    harm: 'A follower that does not get its entries cannot count for a majority, so commits stall.',
  }),
  'stable leader': explainedAt('lab2aa#timeouts', { topic: 'election', harm: NEEDLESS_ELECTIONS }),
  terms: explainedAt('lab2aa#terms', { topic: 'election' }),
  votes: explainedAt('lab2aa#votes', { topic: 'vote' }),
  'partitioned leader': explainedAt('lab2b#partitioned-leaders', { topic: 'election', safety: 'always' }),
  requests: explainedAt('lab2b#requests'),
  'acknowledged before committed': explainedAt('lab2b#callbacks', {
    topic: 'answers',
    safety: 'always',
    harm: 'A new leader can overwrite the entry, so an acknowledged write is lost.',
  }),
  'applied state': explainedAt(
    { lab2b: 'lab2b#applying', lab2c: 'lab2c#installing', lab3b: 'lab3b#checked-twice' },
    {
      topic: 'applied',
      safety: 'always',
      harm:
        'All stores must apply the same commands once, in order, and store the applied index with the data. ' +
        'Otherwise they diverge, a restart repeats or skips a command, or a client gets an answer that does not ' +
        'match the data.',
    },
  ),
  'complete answers': explainedAt('lab2b#requests', {
    topic: 'answers',
    concern: 'chore',
    harm: 'The client needs the term and one response per request, or it cannot use the answer.',
  }),
  'durable before acknowledged': explainedAt('lab2b#durability', {
    topic: 'answers',
    safety: 'always',
    harm:
      'An entry counts as committed only if it is synced on a majority. Otherwise a power failure loses a write that ' +
      'the client saw acknowledged.',
  }),
  'durable before sent': explainedAt('lab2b#durability', { topic: 'persisted', safety: 'always', harm: SENT_EARLY }),
  'group commit': explainedAt('lab2b#group-commit', {
    topic: 'persisted',
    concern: 'speed',
    harm: 'A sync is the slowest step of a write. Each needless one delays all commands of the store.',
  }),
  'impossible commands': explainedAt('lab2b#command-validation', { topic: 'answers', concern: 'chore' }),
  'log on disk': explainedAt(
    {
      lab2b: 'lab2b#disk-layout',
      lab2c: 'lab2c#atomicity',
      lab3b: 'lab3b#applying-a-split',
      lab5d: 'lab5d#persisting',
    },
    { topic: 'persisted', safety: 'in simulation' },
  ),
  'not leader': explainedAt('lab2b#not-leader', { topic: 'answers' }),
  'number of writes': explainedAt('lab2b#group-commit', {
    topic: 'persisted',
    concern: 'speed',
    harm: 'Each needless write occupies the disk, and delays all commands of the store.',
  }),
  'one answer each': explainedAt({ lab2b: 'lab2b#callbacks', lab2c: 'lab2c#installing' }, { topic: 'answers' }),
  'one entry each': explainedAt('lab2b#callbacks', {
    topic: 'answers',
    harm: 'Two equal commands are two writes. If they share an entry, one is acknowledged and never applied.',
  }),
  'one reader per answer': explainedAt('lab2b#requests', { topic: 'answers', harm: LEAK }),
  'slow disk': explainedAt('lab2b#group-commit', {
    harm: 'A majority is enough to commit, so one slow disk must not delay the clients.',
  }),
  'write failed': explainedAt('lab2b#durability', {
    topic: 'persisted',
    harm:
      'Messages and answers promise that the write is durable. If they leave although it failed or is not synced, ' +
      'others rely on data that a crash can lose.',
  }),
  'catching up': explainedAt('lab2c#catching-up', {
    topic: 'flow',
    harm: 'A follower that never catches up cannot help to form a majority, so one more failure stops the region.',
  }),
  compaction: explainedAt('lab2c#compaction', {
    topic: 'applied',
    harm:
      'Only applied entries may be discarded, and all of them should be. Otherwise a restart needs entries that are ' +
      'gone, or the log fills the disk.',
  }),
  'installing a snapshot': explainedAt('lab2c#installing', {
    topic: 'persisted',
    harm:
      'A snapshot must replace exactly the data and the log of its region, in one write. Otherwise deleted keys ' +
      'return, keys are lost, or a crash leaves a mixture, and this store differs from the others for good.',
  }),
  'log size': explainedAt(
    { lab2c: 'lab2c#compaction', lab7b: 'lab7b#bounded-disk' },
    { topic: 'applied', harm: 'A log that is never compacted fills memory and disk.' },
  ),
  'receiving snapshots': explainedAt('lab2c#receiving', {
    topic: 'log',
    harm:
      'After a snapshot, log, commit index and members must be those of the snapshot. Otherwise the node applies ' +
      'entries twice, counts wrong majorities, or never catches up.',
  }),
  'sending snapshots': explainedAt('lab2c#sending', {
    topic: 'flow',
    harm:
      'A follower whose entries were discarded can catch up only with a snapshot. But a snapshot copies the whole ' +
      'region, so a needless or repeated one overloads disk and network.',
  }),
  'stale snapshots': explainedAt('lab2c#stale-snapshots', {
    topic: 'log',
    harm:
      'A late snapshot must not move a node back. Otherwise it loses entries that it has acknowledged, or its commit ' +
      'index and its data return to an older state.',
  }),
  'unmodified input': explainedAt(
    {
      lab2b: 'lab2b#shared-objects',
      lab2c: 'lab2b#shared-objects',
      lab3b: 'lab2b#shared-objects',
    },
    {
      concern: 'sharing',
      harm: 'The caller still uses this object, so it sees a state that was never committed or stored.',
    },
  ),
} satisfies PropertyRecords;
