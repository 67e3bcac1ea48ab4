import type { GradedProperty } from '#harness/verdict/property';

/** What a property is about. It decides which events witness a violation, and which state a story shows. */
export interface Topic {
  /** The fields of the state that matter, the most important first. `progress` stands for that of every follower. */
  readonly fields: readonly string[];
  /** The effects that a step tells first. */
  readonly deeds: readonly ('change' | 'message' | 'write' | 'answer')[];
  /** Otherwise a story leaves out the heartbeats that change nothing. */
  readonly isAboutHeartbeats?: boolean | undefined;
}

const ELECTION: Topic = { fields: ['role', 'votes', 'term', 'vote'], deeds: ['change'] };
const VOTE: Topic = { fields: ['vote', 'log', 'term'], deeds: ['message', 'change'] };
const TIMER: Topic = { fields: ['timer', 'role'], deeds: ['change'] };
const LOG: Topic = { fields: ['log', 'commit'], deeds: ['change'] };
const COMMIT: Topic = { fields: ['commit', 'log', 'progress'], deeds: ['change'] };
const FLOW: Topic = { fields: ['progress', 'log'], deeds: ['message'] };
const HEARTBEATS: Topic = { ...FLOW, isAboutHeartbeats: true };
const READY: Topic = { fields: ['stable', 'applied', 'log'], deeds: ['change'] };
const MEMBERS: Topic = { fields: ['members', 'change', 'role', 'configuration'], deeds: ['change'] };
const TRANSFER: Topic = { fields: ['transfer', 'role'], deeds: ['message', 'change'] };
const READS: Topic = { fields: ['reads', 'lease', 'commit'], deeds: ['change', 'answer'], isAboutHeartbeats: true };
const PERSISTED: Topic = { fields: ['raftState', 'log'], deeds: ['write'] };
const APPLIED: Topic = { fields: ['applyState', 'commit', 'log'], deeds: ['write'] };
const ANSWERS: Topic = { fields: ['proposals', 'log', 'commit'], deeds: ['answer'] };
const WRITTEN: Topic = { fields: [], deeds: ['write'] };
const READ: Topic = { fields: [], deeds: [] };

const PROPERTIES: readonly (readonly [Topic, readonly GradedProperty[]])[] = [
  [ELECTION, ['elections', 'elected leader', 'elected by a majority', 'election safety', 'terms', 'monotonic term']],
  [ELECTION, ['stable leader', 'quorum check', 'partitioned leader', 'undisturbed leader', 'lower terms']],
  [VOTE, ['votes', 'one vote per term', 'vote for an up-to-date log', 'answers to pre-votes', 'ignored vote requests']],
  [TIMER, ['election timeout']],
  [LOG, ['log', 'log window', 'log matching', 'leader append-only', 'leader completeness', 'entries from the leader']],
  [LOG, ['appends', 'proposals', 'receiving snapshots', 'stale snapshots']],
  [COMMIT, ['commit', 'quorum', 'monotonic commit index', 'state machine safety', 'commit through a removal']],
  [FLOW, ['backtracking', 'pipelining', 'replication', 'messages', 'sending snapshots', 'catching up']],
  [HEARTBEATS, ['heartbeats']],
  [READY, ['ready', 'pending snapshot']],
  [MEMBERS, ['membership', 'new members', 'removed members', 'removed leader', 'campaigns of members', 'learners']],
  [MEMBERS, ['one change at a time', 'proposing a change', 'joint changes', 'changes of configurations']],
  [TRANSFER, ['leader transfer', 'end of a transfer', 'timeout now', 'transfers with PreVote']],
  [READS, ['answers to reads', 'confirmed reads', 'rounds of reads', 'leases', 'promises', 'leases and transfers']],
  [PERSISTED, ['log on disk', 'group commit', 'number of writes', 'installing a snapshot', 'write failed']],
  [PERSISTED, ['persisted before sent', 'durable before sent']],
  [APPLIED, ['applied state', 'compaction', 'log size']],
  [ANSWERS, ['one answer each', 'one entry each', 'complete answers', 'one reader per answer', 'not leader']],
  [ANSWERS, ['acknowledged before committed', 'durable before acknowledged', 'impossible commands', 'stale commands']],
  [ANSWERS, ['proposing a split', 'proposing a change of peers', 'leader of two peers', 'transfer command']],
  [WRITTEN, ['durability', 'atomicity', 'last put', 'delete', 'changes of a batch']],
  [WRITTEN, ['splitting', 'changing peers', 'early right half', 'removed right half', 'regions on disk']],
  [WRITTEN, ['records on disk', 'batch of a request', 'prewrite', 'commit of a transaction', 'all or nothing']],
  [WRITTEN, ['rollback', 'resolving locks', 'expired locks', 'needless writes']],
  [READ, ['scan', 'snapshot', 'ordered map', 'buffers', 'closed reader', 'visible version', 'newest record', 'locks']],
  [READ, ['record of the transaction', 'write conflicts', 'keys of a scan', 'locks in a scan', 'reads at a timestamp']],
  [READ, ['reads of locked keys', 'open iterators', 'missing and empty', 'column families']],
];

const TOPICS: ReadonlyMap<string, Topic> = new Map(
  PROPERTIES.flatMap(([topic, properties]) => properties.map((property) => [property, topic] as const)),
);

/** For a property that any part of a system can violate, such as linearizability or liveness. */
const GENERAL: Topic = { fields: ['log', 'commit'], deeds: [] };

export function topicFor(property: string): Topic {
  return TOPICS.get(property) ?? GENERAL;
}
