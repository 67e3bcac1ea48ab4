import type { Rule } from './cause-search';
import { RAFT_RULES, STORE_RULES } from './protocol-rules';

/** What a property is about. It decides which events witness a violation, and which state a story shows. */
export interface Topic {
  /** The fields of the state that matter, the most important first. `progress` stands for that of every follower. */
  readonly fields: readonly string[];
  /** The effects that a step tells first. */
  readonly deeds: readonly ('change' | 'message' | 'write' | 'answer')[];
  /** The rules of evidence that know the protocol. */
  readonly rules: readonly Rule[];
  /** Otherwise a story leaves out the heartbeats that change nothing. */
  readonly isAboutHeartbeats?: boolean | undefined;
}

const BOTH = [...STORE_RULES, ...RAFT_RULES];

export const TOPICS = {
  election: { fields: ['role', 'votes', 'term', 'vote'], deeds: ['change'], rules: RAFT_RULES },
  vote: { fields: ['vote', 'log', 'term'], deeds: ['message', 'change'], rules: RAFT_RULES },
  timer: { fields: ['timer', 'role'], deeds: ['change'], rules: RAFT_RULES },
  log: { fields: ['log', 'commit'], deeds: ['change'], rules: BOTH },
  commit: { fields: ['commit', 'log', 'progress'], deeds: ['change'], rules: BOTH },
  flow: { fields: ['progress', 'log'], deeds: ['message'], rules: RAFT_RULES },
  heartbeats: { fields: ['progress', 'log'], deeds: ['message'], isAboutHeartbeats: true, rules: RAFT_RULES },
  ready: { fields: ['stable', 'applied', 'log'], deeds: ['change'], rules: RAFT_RULES },
  members: { fields: ['members', 'change', 'role', 'configuration'], deeds: ['change'], rules: BOTH },
  transfer: { fields: ['transfer', 'role'], deeds: ['message', 'change'], rules: BOTH },
  reads: { fields: ['reads', 'lease', 'commit'], deeds: ['change', 'answer'], isAboutHeartbeats: true, rules: BOTH },
  persisted: { fields: ['raftState', 'log'], deeds: ['write'], rules: BOTH },
  applied: { fields: ['applyState', 'commit', 'log'], deeds: ['write'], rules: BOTH },
  answers: { fields: ['proposals', 'log', 'commit'], deeds: ['answer'], rules: BOTH },
  written: { fields: [], deeds: ['write'], rules: STORE_RULES },
  read: { fields: [], deeds: [], rules: STORE_RULES },
  /** For a property that any part of a system can violate, such as linearizability or liveness. */
  general: { fields: ['log', 'commit'], deeds: [], rules: BOTH },
  /** For the nodes of `typekv/lab`, whose protocol is unknown. */
  own: { fields: [], deeds: ['change', 'write', 'answer', 'message'], rules: [] },
} satisfies Record<string, Topic>;

export type TopicName = keyof typeof TOPICS;
