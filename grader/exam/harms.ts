/**
 * The harm that the violation of each property does in a real system. A key gives it to the examiner, because a test's
 * message states only a symptom. If a property can be violated in opposite ways, it has one text for each way.
 */
import type { GradedProperty } from '#harness/verdict/property';

import { type Case, FAILURES_MAX, isAboutProperty } from './find-cases';
import { type Conduct, type TurningPoint, conductsAt } from './turning-point';

type Harms = Readonly<Partial<Record<GradedProperty, string | Partial<Record<Conduct, string>>>>>;

const LEAK =
  'An open reader or iterator pins old data in the engine, so each such request leaks memory and disk space.';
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
const NO_VOTE =
  'The candidate lacks a vote that it should get, so the election can fail, and clients wait for a leader.';
const PASSED_LOCK =
  'The reader ignores a write that is still undecided. If such a write commits with a timestamp up to the ' +
  'reader’s, the reader has missed a part of its snapshot, and a second read gives another result.';
const LATER_LOCK =
  'A transaction that started after the read’s timestamp cannot commit into its snapshot. So the reader waits for a ' +
  'lock that cannot affect it.';

const STANDALONE: Harms = {
  answers: 'A client acts on the answer, so it must describe what the store has really done.',
  linearizability: 'A client reads a value that was already overwritten, or an acknowledged write is lost or repeated.',
  liveness: 'The faults have ended, but the system does not recover: clients wait forever.',
  atomicity: 'A reader or a crash finds half of a batch. Data that must change together then contradict each other.',
  'binary data': 'Keys and values are arbitrary bytes. If one is changed, a client reads data that nobody wrote.',
  buffers: 'The caller may reuse its buffer. If the store shares it, stored data change without any write.',
  'closed reader': `${LEAK} A reader that is closed too early has no consistent data.`,
  'column families': 'Families are separate key spaces. If they mix, a write overwrites or reveals unrelated data.',
  delete: 'A client is told that a key is deleted, and later reads its old value.',
  durability:
    'An answer promises that the write survives a crash. If it is given before the write is synced, a power failure ' +
    'loses data that the client believes to be safe.',
  'last put':
    'An answer promises that the write has taken effect. Otherwise the client’s next read misses its own write, and ' +
    'it never learns of a write that fails.',
  'missing and empty': 'An empty value is data. A client that cannot tell it from a missing key decides wrongly.',
  'named errors':
    'Exactly the requests that cannot be served must fail, without an effect and with an error that the client can ' +
    'act on. Otherwise bad data are stored, a valid request is refused, or a bug passes for an ordinary error.',
  'changes of a batch': 'A batch must have the effect of its changes in their order, or an older value wins.',
  'ordered map': 'A client gets an answer that does not follow from the writes before it.',
  scan:
    'A client pages through a range by start key and limit. If a scan returns other entries, the client misses or ' +
    'repeats keys, or gets more data than it can hold.',
  snapshot:
    'A reader must see one moment, with all writes that were acknowledged before it. Otherwise a client sees a ' +
    'state that never existed.',
};

const RAFT: Harms = {
  'elected by a majority': TWO_LEADERS,
  'election safety': TWO_LEADERS,
  'one vote per term': TWO_LEADERS,
  elections: {
    acts:
      'A node campaigns, votes or leads when it must not. A needless campaign deposes a working leader, and a ' +
      'second vote or a false majority allows two leaders in one term.',
    refuses: 'A node gives up an election that it can win, so the group is without a leader for longer.',
    omits: 'A node misses its change of role, so the election does not end, and clients wait for a leader.',
  },
  votes: {
    acts:
      'A candidate can get a vote that it must not get. A second vote in a term allows two leaders, and a vote ' +
      'for an outdated log allows a leader that lacks committed entries.',
    refuses: NO_VOTE,
    omits: NO_VOTE,
  },
  'vote for an up-to-date log': `A candidate that lacks entries overwrites them as leader. ${LOST_ENTRY}`,
  terms: {
    acts:
      'A message of another term counts as current, so a deposed leader or an old election can still change the ' +
      'node.',
    refuses: 'A node gives up its role or refuses a message without a newer term, so the group loses a working leader.',
    omits: 'A node keeps something of an old term, so it follows a deposed leader or blocks the new one.',
  },
  'monotonic term': 'A node whose term goes back can vote again in that term, which can then have two leaders.',
  'elected leader': NEEDLESS_ELECTIONS,
  'election timeout': NEEDLESS_ELECTIONS,
  'stable leader': NEEDLESS_ELECTIONS,
  heartbeats: {
    acts: 'The leader sends needless heartbeats, which take the network away from the messages that commit entries.',
    omits: 'A heartbeat is late or missing, so a follower can time out and depose a healthy leader.',
  },
  'quorum check': {
    refuses: 'A leader steps down although it should stay, so clients wait for a needless election.',
    omits:
      'A leader without a majority stays. It can commit nothing, so its clients wait and do not look for the new ' +
      'leader.',
  },
  commit: {
    acts:
      'An entry counts as committed although a later leader can still overwrite it. It is applied and ' +
      'acknowledged, and then lost.',
    omits: 'Entries that could be committed are not, so their clients wait.',
  },
  quorum: `An entry is safe exactly when more than half of the members have it. ${LOST_ENTRY}`,
  'monotonic commit index': 'If the commit index goes back, entries that were applied can be overwritten.',
  'leader completeness': LOST_ENTRY,
  'leader append-only': LOST_ENTRY,
  'state machine safety': LOST_ENTRY,
  'log matching': 'Index and term must identify an entry and all before it. Otherwise stores diverge unnoticed.',
  'entries from the leader': 'Only the leader creates entries. Otherwise one index and term name two commands.',
  appends: {
    acts:
      'The follower keeps or commits entries that are not known to match the leader’s log. It can apply an entry ' +
      'that is later overwritten, so the stores diverge.',
    refuses: 'The follower refuses entries that match, so it lags and does not count for a majority.',
    omits: 'The follower does not take over the leader’s entries or commit index, so it lags behind.',
  },
  log: 'Votes, appends and commits rely on these indexes and terms. A wrong one loses entries or lets logs diverge.',
  'log window': 'A compacted log must act like the whole log. Otherwise a follower gets wrong entries, or none.',
  proposals: {
    acts:
      'A node appends although it must refuse. If it is no leader, one index and term can name two commands. If ' +
      'it is handing over, the target may never catch up.',
    refuses: 'A working leader refuses a proposal, so its clients cannot write.',
  },
  backtracking:
    'A rejection tells the leader where the logs can match. If it goes back too far or trusts a stale rejection, it ' +
    'sends again what the follower has. If it goes back too little, the follower catches up slowly or never.',
  pipelining: {
    acts: 'The leader sends more than the follower needs or may have in flight, so it floods a slow follower.',
    omits: 'The leader holds back entries that the follower needs, so the follower stalls and commits wait for it.',
  },
  replication: 'A follower that does not get its entries cannot count for a majority, so commits stall.',
  messages: 'Needless messages grow with the load, and take the network away from those that commit entries.',
  'persisted before sent': SENT_EARLY,
  ready:
    'The host persists, sends and applies only what a ready hands out. If something is missing, a vote or an entry ' +
    'is lost in a crash, or the node stalls. If something is repeated, work is done twice or without end.',
  'pending snapshot':
    'The host must install each snapshot once, before later entries. Otherwise it applies entries to data that lack ' +
    'earlier writes, and its store diverges.',
};

const REPLICATED: Harms = {
  'acknowledged before committed': 'A new leader can overwrite the entry, so an acknowledged write is lost.',
  'durable before acknowledged':
    'An entry counts as committed only if it is synced on a majority. Otherwise a power failure loses a write that ' +
    'the client saw acknowledged.',
  'durable before sent': SENT_EARLY,
  'applied state':
    'All stores must apply the same commands once, in order, and record that with the data. Otherwise they diverge, ' +
    'a restart repeats or skips a command, or a client gets an answer that the data do not bear out.',
  'complete answers': 'The client needs the term and one response per request, or it cannot use the answer.',
  'group commit': 'A sync is the slowest step of a write. Each needless one delays all commands of the store.',
  'number of writes': 'Each needless write occupies the disk, and delays all commands of the store.',
  'slow disk': 'A majority is enough to commit, so one slow disk must not delay the clients.',
  'impossible commands': {
    acts: 'Once such a command is committed, every store fails to apply it, even after a restart.',
    refuses: 'A valid command is refused, so the client cannot store its data.',
  },
  'log on disk': {
    omits:
      'After a restart, a node knows only its disk. It then forgets a vote or an entry that it has promised, or ' +
      'revives an entry that was overwritten.',
  },
  'not leader': {
    acts:
      'A command is proposed by a peer that is not the leader of the command’s term. The client gets no refusal, ' +
      'and its outdated command can take effect after it has retried elsewhere.',
    refuses: 'The client is sent away from a leader that could serve it.',
  },
  'one answer each': {
    acts:
      'The client is told that its command took effect although that is not certain, so an acknowledged write can ' +
      'be lost.',
    refuses:
      'The client is told that its command failed although it can take effect. It retries, and the write is ' +
      'applied twice.',
    omits: 'The client gets no answer although the outcome is decided, so it hangs instead of continuing or retrying.',
  },
  'one entry each': 'Two equal commands are two writes. If they share an entry, one is acknowledged and never applied.',
  'one reader per answer': LEAK,
  'write failed':
    'Messages and answers promise that the write is durable. If they leave although it failed or is not synced, ' +
    'others rely on data that a crash can lose.',
  'unmodified input': 'The caller still uses this object, so it sees a state that was never committed or stored.',
  'catching up': 'A follower that never catches up counts for no majority, so one more failure stops the region.',
  compaction:
    'Only applied entries may be discarded, and all of them should be. Otherwise a restart needs entries that are ' +
    'gone, or the log fills the disk.',
  'log size': 'A log that is never compacted fills memory and disk.',
  'installing a snapshot':
    'A snapshot must replace exactly the data and the log of its region, in one write. Otherwise deleted keys ' +
    'return, keys are lost, or a crash leaves a mixture, and this store differs from the others for good.',
  'receiving snapshots':
    'After a snapshot, log, commit index and members must be those of the snapshot. Otherwise the node applies ' +
    'entries twice, counts wrong majorities, or never catches up.',
  'sending snapshots':
    'A follower whose entries were discarded can catch up only with a snapshot. But a snapshot copies the whole ' +
    'region, so a needless or repeated one overloads disk and network.',
  'stale snapshots':
    'A late snapshot must not move a node back. Otherwise it loses entries that it has acknowledged, or its commit ' +
    'index and its data return to an older state.',
};

const MEMBERSHIP: Harms = {
  'campaigns of members':
    'A node must campaign only as a member, and among the current members. With outdated ones, its majority need ' +
    'not overlap the real one, and a term can have two leaders.',
  'commit through a removal': 'The smaller majority has the entry already, so no response may come: its client hangs.',
  'end of a transfer':
    'A leader refuses proposals during a transfer. If a failed transfer does not end, the region takes no writes. ' +
    'If it ends early, new entries leave the target behind.',
  'leader transfer':
    'The target must be a member with the whole log before it campaigns. Otherwise it deposes the leader and loses ' +
    'the election, or the transfer blocks writes for nothing.',
  membership:
    'Majorities must count exactly the current members, with what they really have. Otherwise an entry commits on ' +
    'too few nodes, or a healthy leader cannot commit or steps down.',
  'new members': 'An empty node must not campaign, and must be caught up. Until then the group tolerates fewer faults.',
  'one change at a time':
    'Majorities of two configurations overlap only if these differ by one member. With two changes in flight, two ' +
    'disjoint majorities can each elect a leader.',
  'proposing a change':
    'Only a leader may append a change, and only one that leaves a working group. Otherwise logs diverge, or the ' +
    'group can never commit or elect again.',
  'removed leader': 'A removed leader must pass on the commit index and step down, or the others cannot continue.',
  'removed members':
    'A removed node hears no heartbeats, so it campaigns in ever higher terms. If members obey it, it deposes every ' +
    'leader. If they ignore too much, a needed election fails.',
  'timeout now':
    'The target of a transfer must campaign at once, or writes stay paused. If a leader or a non-member obeys the ' +
    'message, a late one deposes a healthy leader.',
};

const REGIONS: Harms = {
  'changing peers':
    'The region, its record and Raft’s members must change together, with a new confVer. Otherwise stores count ' +
    'different majorities, or accept commands that were meant for the old peers.',
  'early right half':
    'The peer of the right half may have voted before the split. If the split resets its term or vote, it can vote ' +
    'twice in one term, and the new region can have two leaders.',
  'keys of a region':
    'A key outside the range belongs to another Raft group. A command with such a key writes data that no reader ' +
    'finds, or creates a region that overlaps another one.',
  'leader of two peers': {
    acts:
      'The leader of two peers proposes its own removal. If that is committed and its last message is lost, the ' +
      'other peer needs a vote that never comes. If Raft refuses it, only a transfer can lead to the removal.',
  },
  'proposing a change of peers': {
    acts:
      'An invalid change enters the log, and a committed change cannot be refused. The region gets peers that it ' +
      'must not have, such as two on one store, which one failure takes together.',
    refuses: 'A valid change is never proposed, so the scheduler cannot repair or move the region.',
  },
  'proposing a split':
    'A committed split is applied on every store. An invalid one creates an empty region, or peers without an id, ' +
    'so it must be refused before it enters the log.',
  'region epoch': {
    acts:
      'A command from a sender with an outdated range or outdated peers is accepted, so it can touch keys that ' +
      'have moved, or undo a change.',
    refuses: 'A valid command is refused, so its client retries without need.',
  },
  'removed peer': {
    acts: 'A peer that is still a member destroys itself, so the region loses a live replica.',
    omits:
      'The removed peer leaves no tombstone or keeps running. It holds data that it no longer owns, and a late ' +
      'message or a restart can revive it.',
  },
  'removed right half':
    'A removed peer that is created again has forgotten its votes, and keeps data that nobody owns.',
  splitting:
    'The halves must cover the old range exactly, with a new version, and be on disk before the new peer starts. ' +
    'Otherwise keys have two owners or none, or a crash loses a half.',
  'stale commands': {
    acts:
      'The region has changed between the proposal and its application, and the command still takes effect. It ' +
      'can write keys that now belong to another region, and that acknowledged write is lost.',
  },
  'transfer command': {
    acts:
      'A transfer that cannot happen is reported as started, so the leadership is not where the scheduler ' +
      'believes.',
    refuses: 'A valid transfer is refused, so the scheduler cannot move the leadership.',
  },
  'back and forth': 'Each move copies a whole region. Moves that undo each other load the cluster forever.',
  tolerance:
    'A move must not make the target fuller than the source, or the next move undoes it, forever. If the rule is ' +
    'stricter than that, the stores stay unbalanced.',
  convergence: 'The moves must end with balanced stores. Otherwise one store fills up, or regions move forever.',
  'deposed leaders':
    'A deposed leader may still send heartbeats. If the scheduler believes them, it sends clients and orders to a ' +
    'peer that cannot serve them. If it refuses the real leader, its picture is stale too.',
  'peers that move': 'A pending peer is cheapest to move, and a leader dearest: its move interrupts the clients.',
  replicas: 'A region that moves while it gains or loses a peer can end with too few replicas, or too many.',
  'region heartbeats':
    'Clients are routed by the scheduler’s regions. If it drops a current heartbeat or keeps a replaced region, ' +
    'keys are routed to the wrong store, or to none.',
  'stale heartbeats':
    'Heartbeats arrive late and out of order. An old one that is accepted undoes a split or a change of peers in ' +
    'the scheduler, which then routes clients and orders by a region that no longer exists.',
  'source and target':
    'A move must relieve the fullest store, and fill a live one without a peer of the region. Otherwise it does not ' +
    'balance, or one failure takes two replicas.',
  'store counters': 'Balancing decides by these sums. If they drift, it moves regions to stores that are already full.',
};

const TRANSACTIONS: Harms = {
  'batch of a request': 'A request reads one snapshot and writes one batch. Otherwise it takes effect only in part.',
  locks: 'A lock announces a write that may still commit. If it is missed, two transactions write the key at once.',
  'newest record': 'Prewrite finds conflicts by the newest record. With a wrong one, an update is lost or refused.',
  'open iterators': LEAK,
  'record of the transaction':
    'This record says whether the transaction has committed or was rolled back. With a wrong one, a committed ' +
    'transaction is rolled back, or an aborted one is reported as committed.',
  'records on disk': 'Other requests find records by this layout. With another one, they miss locks and versions.',
  'visible version':
    'A transaction must read the last put or delete that was committed up to its start. Otherwise it sees the ' +
    'future, a deleted value, or nothing behind a rollback, and its snapshot is inconsistent.',
  'all or nothing': {
    acts:
      'A request takes effect although one of its keys fails. So only a part of the transaction is locked or ' +
      'committed, and the client’s answer does not say so.',
  },
  'commit of a transaction': {
    acts:
      'The commit succeeds without this transaction’s own lock. The client believes in a write that was rolled ' +
      'back or never prewritten.',
    refuses: 'A transaction that holds its locks cannot commit, so it aborts without need.',
  },
  latches: 'Two requests both check a key before either writes, so both succeed, and one update is lost.',
  'needless writes': 'A request that changes nothing should not cost a write through Raft.',
  prewrite:
    'A prewrite must lock each free key and store its value, so that the commit cannot fail. Otherwise a commit ' +
    'publishes a missing value, or a transaction without a conflict aborts.',
  'reads at a timestamp':
    'A read must return what was committed up to its timestamp, whatever happens later. Otherwise a transaction ' +
    'sees an inconsistent snapshot, or waits for a write that it cannot see.',
  'reads of locked keys': {
    acts: PASSED_LOCK,
    refuses: LATER_LOCK,
  },
  'repeated requests': {
    refuses:
      'A client repeats a request whose answer was lost, and gets an error for its own earlier success. It aborts ' +
      'without need, or runs a committed transaction twice.',
  },
  'write conflicts': {
    acts:
      'A transaction locks a key that another one has locked or written since its start. Both can commit, and one ' +
      'update is lost.',
    refuses: 'A transaction that overlaps with no other writer of the key is aborted without need.',
  },
  'committed transactions': 'A commit is final. If a rollback succeeds after it, half of the transaction disappears.',
  'expired locks': {
    acts: 'A transaction whose TTL has not passed is rolled back, so a live client loses its transaction.',
    refuses:
      'An expired lock is not rolled back, so a dead client’s lock still blocks all readers and writers of the ' +
      'key.',
  },
  'locks in a scan': {
    acts: PASSED_LOCK,
    refuses: LATER_LOCK,
  },
  'reading and latching': {
    acts:
      'A lock that was read before the latch may be gone. Acting on it ends a key twice, or removes the lock of ' +
      'another transaction.',
  },
  'resolving locks':
    'All locks of a transaction must end as its primary key did, and no other lock. Otherwise it is committed in ' +
    'part or at a wrong time, or another transaction loses its lock.',
  rollback:
    'A rollback must remove only its own lock and value, and leave a record. Otherwise a late prewrite revives the ' +
    'transaction, or another transaction loses its lock.',
  'status of a transaction':
    'Readers commit or roll back the other keys by this answer, so it must be true and final. Otherwise one ' +
    'transaction is committed on some keys and rolled back on others.',
  'snapshot isolation': 'A transaction sees a part of another one, or two transactions overwrite each other’s update.',
};

const HARMS: Harms = { ...STANDALONE, ...RAFT, ...REPLICATED, ...MEMBERSHIP, ...REGIONS, ...TRANSACTIONS };

/** The harm of a change. It is `undefined` unless the run shows that a text is about this change. */
export function harmOf(found: Case, point: TurningPoint | undefined): string | undefined {
  const harm = HARMS[found.failure.property as GradedProperty];
  // Without a wait, or without a line of the main path, a run violates whichever property the test checks first.
  if (found.mutation.kind === 'await' || found.failures === FAILURES_MAX) return undefined;
  const [real, changed] = point === undefined ? [] : conductsAt(point);
  if (typeof harm === 'object') return changed === real ? undefined : harm[changed!];
  // A single text is about a missing protection. It fits neither a refusal, nor the same outcome in other words.
  const isHarmless = changed === 'refuses' || (changed === 'omits' && real === 'omits');
  return isAboutProperty(found) && found.failures < FAILURES_MAX - 1 && !isHarmless ? harm : undefined;
}
