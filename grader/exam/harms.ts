/**
 * Why each property matters: the harm that its violation does in a real system. A key gives it to the examiner, because
 * a test's message states only a symptom. A text must fit every line that can violate its property.
 */
import type { GradedProperty } from '#harness/verdict/property';

type Harms = Readonly<Partial<Record<GradedProperty, string>>>;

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
const SLOW_SYNCS = 'A sync is the slowest step of a write. Each needless one delays all commands of the store.';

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
  elections:
    'A leader needs the votes of a majority, and each node has one vote per term. If a node leads with less or ' +
    'forgets its vote, a term can have two leaders. If nobody wins or gives way, the group cannot serve clients.',
  votes:
    'One vote per term prevents two leaders, and a vote only for an up-to-date log keeps committed entries. A vote ' +
    'that is refused without need, as for a repeated request, delays the election.',
  'vote for an up-to-date log': `A candidate that lacks entries overwrites them as leader. ${LOST_ENTRY}`,
  terms:
    'Terms tell current messages from stale ones. A node that obeys an old term, or keeps its role or vote in a new ' +
    'one, follows a deposed leader or blocks the new one.',
  'monotonic term': 'A node whose term goes back can vote again in that term, which can then have two leaders.',
  'elected leader': NEEDLESS_ELECTIONS,
  'election timeout': NEEDLESS_ELECTIONS,
  'stable leader': NEEDLESS_ELECTIONS,
  heartbeats:
    'Heartbeats keep followers from starting elections, and tell them what is committed. Too few depose a healthy ' +
    'leader, too many waste the network, and a wrong commit index commits entries that do not match.',
  'quorum check':
    'A leader without a majority can commit nothing, so it must step down and let its clients look elsewhere. A ' +
    'leader that has a majority must stay, or the group suffers needless elections.',
  commit:
    'Nodes apply what is committed. If the commit index is too high, they apply an entry that a later leader can ' +
    'overwrite. If it lags or goes back, clients wait for writes that are already safe.',
  quorum: `An entry is safe exactly when more than half of the members have it. ${LOST_ENTRY}`,
  'monotonic commit index': 'If the commit index goes back, entries that were applied can be overwritten.',
  'leader completeness': LOST_ENTRY,
  'leader append-only': LOST_ENTRY,
  'state machine safety': LOST_ENTRY,
  'log matching': 'Index and term must identify an entry and all before it. Otherwise stores diverge unnoticed.',
  'entries from the leader': 'Only the leader creates entries. Otherwise one index and term name two commands.',
  appends:
    'A follower may keep, confirm and commit only entries that are known to match the leader’s log. Otherwise it ' +
    'applies an entry that is later overwritten, or a committed one is lost. If it refuses a match, it lags.',
  log: 'Votes, appends and commits rely on these indexes and terms. A wrong one loses entries or lets logs diverge.',
  'log window': 'A compacted log must act like the whole log. Otherwise a follower gets wrong entries, or none.',
  proposals:
    'Only a leader may append, or one index and term can name two commands. During a transfer it must not, or the ' +
    'target never catches up. A new leader needs an entry of its own term to commit the earlier ones.',
  backtracking:
    'A rejection tells the leader where the logs can match. If it goes back too far or trusts a stale rejection, it ' +
    'sends again what the follower has. If it goes back too little, the follower catches up slowly or never.',
  pipelining:
    'The leader must send each entry soon, once, and within its limits. Otherwise it floods a slow follower, or a ' +
    'follower stalls and commits wait for it.',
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
  'group commit': SLOW_SYNCS,
  'number of writes': SLOW_SYNCS,
  'slow disk': 'A majority is enough to commit, so one slow disk must not delay the clients.',
  'impossible commands': 'Once such a command is committed, every store fails to apply it, even after a restart.',
  'log on disk':
    'After a restart, a node knows only its disk. If that differs from the log and the hard state, the node forgets ' +
    'a vote or an entry, or revives an overwritten one. Needless records slow every write.',
  'not leader':
    'Only the leader of the command’s term may propose it. Any other peer must say so at once and name the leader, ' +
    'so that the client can retry safely. A wrong refusal sends the client away from a working leader.',
  'one answer each':
    'Index and term decide whether a command took effect. A false success loses a write, a false refusal makes the ' +
    'client apply it twice, and without an answer the client hangs.',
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
  'keys of a region': 'A key outside the range belongs to another Raft group. A write here is lost to its readers.',
  'leader of two peers':
    'If the leader of two removes itself and its last message is lost, the other peer needs a vote that never ' +
    'comes. So the leadership must move first, and only in this case.',
  'proposing a change of peers':
    'A committed change cannot be refused, so an invalid one, such as a second peer on a store, must be refused ' +
    'before. A valid one must be proposed and answered, or the scheduler cannot repair or move the region.',
  'proposing a split':
    'A committed split is applied on every store. An invalid one creates an empty region, or peers without an id, ' +
    'so it must be refused before it enters the log.',
  'region epoch':
    'The epoch shows that a sender knows the current range and peers. A stale command can touch keys that have ' +
    'moved, or undo a change. A needless refusal makes clients retry.',
  'removed peer':
    'Exactly the removed peer must leave a tombstone and discard its data. Otherwise a late message revives it ' +
    'without its vote, or a live replica is destroyed.',
  'removed right half':
    'A removed peer that is created again has forgotten its votes, and keeps data that nobody owns.',
  splitting:
    'The halves must cover the old range exactly, with a new version, and be on disk before the new peer starts. ' +
    'Otherwise keys have two owners or none, or a crash loses a half.',
  'stale commands':
    'The region can change between the proposal and its application. A command that is not checked again writes ' +
    'keys that now belong to another region, and that acknowledged write is lost.',
  'transfer command':
    'The scheduler relies on the answer. A transfer to a peer that the region lacks must be refused, and a valid ' +
    'one must start, or the leadership is not where the scheduler believes.',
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
  'all or nothing':
    'The client takes an error to mean that nothing happened, and a success that everything did. A partial request ' +
    'leaves locks that block others, or commits half of a transaction.',
  'commit of a transaction':
    'Success must mean that this transaction’s own lock became a record at its commit timestamp. Otherwise a client ' +
    'believes in a write that was rolled back, or commits the lock of another transaction.',
  latches: 'Two requests both check a key before either writes, so both succeed, and one update is lost.',
  'needless writes': 'A request that changes nothing should not cost a write through Raft.',
  prewrite:
    'A prewrite must lock each free key and store its value, so that the commit cannot fail. Otherwise a commit ' +
    'publishes a missing value, or a transaction without a conflict aborts.',
  'reads at a timestamp':
    'A read must return what was committed up to its timestamp, whatever happens later. Otherwise a transaction ' +
    'sees an inconsistent snapshot, or waits for a write that it cannot see.',
  'reads of locked keys':
    'A lock that is not later than the read may still commit before the read’s timestamp, so a read past it can ' +
    'miss a write of its snapshot. A later lock cannot, so waiting for it only blocks the reader.',
  'repeated requests':
    'A client repeats a request whose answer was lost, so the repetition must have the same outcome. Otherwise the ' +
    'client aborts on its own lock, or takes a committed transaction as failed and runs it twice.',
  'write conflicts':
    'Of two overlapping transactions that write one key, only one may commit, or an update is lost. A rollback ' +
    'record must stop a late prewrite in the same way. Without an overlap, a refusal is a needless abort.',
  'committed transactions': 'A commit is final. If a rollback succeeds after it, half of the transaction disappears.',
  'expired locks':
    'The TTL decides when others may give up on a transaction. A rollback before that aborts a live transaction, ' +
    'and without one after it, the locks of a dead client block the key.',
  'keys of a scan':
    'A scan must agree with a get of each key. Otherwise a transaction misses, repeats or invents rows.',
  'locks in a scan':
    'A lock that is not later than the scan may still commit into its snapshot, so a scan that passes it can miss ' +
    'a write. A later lock cannot, so reporting it only blocks the reader.',
  'reading and latching':
    'A lock that was read before the latch may be gone. Acting on it ends a key twice, or removes the lock of ' +
    'another transaction.',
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

/** @returns `undefined` for the properties that only optional labs or whole simulations have */
export function harmOf(property: string): string | undefined {
  return Object.hasOwn(HARMS, property) ? HARMS[property as GradedProperty] : undefined;
}
