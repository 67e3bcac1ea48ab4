export type Protocol = 'store' | 'raft';

/** What a property is about. It decides which events witness a violation, and which state a story shows. */
export interface Topic {
  /** The fields of the state that matter, the most important first. `progress` stands for that of every follower. */
  readonly fields: readonly string[];
  /** The effects that a step tells first. */
  readonly deeds: readonly ('change' | 'message' | 'write' | 'answer')[];
  /** The protocols whose rules of evidence apply. See `PROTOCOL_RULES`. */
  readonly protocols: readonly Protocol[];
  /** Otherwise a story leaves out the heartbeats that change nothing. */
  readonly isAboutHeartbeats?: boolean | undefined;
}

const BOTH = ['store', 'raft'] as const;

export const TOPICS = {
  election: { fields: ['role', 'votes', 'term', 'vote'], deeds: ['change'], protocols: ['raft'] },
  vote: { fields: ['vote', 'log', 'term'], deeds: ['message', 'change'], protocols: ['raft'] },
  timer: { fields: ['timer', 'role'], deeds: ['change'], protocols: ['raft'] },
  log: { fields: ['log', 'commit'], deeds: ['change'], protocols: BOTH },
  commit: { fields: ['commit', 'log', 'progress'], deeds: ['change'], protocols: BOTH },
  flow: { fields: ['progress', 'log'], deeds: ['message'], protocols: ['raft'] },
  heartbeats: { fields: ['progress', 'log'], deeds: ['message'], isAboutHeartbeats: true, protocols: ['raft'] },
  ready: { fields: ['stable', 'applied', 'log'], deeds: ['change'], protocols: ['raft'] },
  members: { fields: ['members', 'change', 'role', 'configuration'], deeds: ['change'], protocols: BOTH },
  transfer: { fields: ['transfer', 'role'], deeds: ['message', 'change'], protocols: BOTH },
  reads: {
    fields: ['reads', 'lease', 'commit'],
    deeds: ['change', 'answer'],
    isAboutHeartbeats: true,
    protocols: BOTH,
  },
  persisted: { fields: ['raftState', 'log'], deeds: ['write'], protocols: BOTH },
  applied: { fields: ['applyState', 'commit', 'log'], deeds: ['write'], protocols: BOTH },
  answers: { fields: ['proposals', 'log', 'commit'], deeds: ['answer'], protocols: BOTH },
  written: { fields: [], deeds: ['write'], protocols: ['store'] },
  read: { fields: [], deeds: [], protocols: ['store'] },
  /** For a property that any part of a system can violate, such as linearizability or liveness. */
  general: { fields: ['log', 'commit'], deeds: [], protocols: BOTH },
  /** For the nodes of `typekv/lab`, whose protocol is unknown. */
  own: { fields: [], deeds: ['change', 'write', 'answer', 'message'], protocols: [] },
} satisfies Record<string, Topic>;

export type TopicName = keyof typeof TOPICS;
