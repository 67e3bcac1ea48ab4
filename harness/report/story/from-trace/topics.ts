/** See `LEVELS`. */
export type LevelName = 'raft' | 'log' | 'replicated store' | 'store' | 'cluster' | 'protocol' | 'service';

/** What a property is about. It decides which events witness a violation, and which state a story shows. */
export interface Topic {
  /** The fields of the state that matter, the most important first. `progress` stands for that of every follower. */
  readonly fields: readonly string[];
  /** The effects that a step tells first. */
  readonly deeds: readonly ('change' | 'message' | 'write' | 'answer')[];
  /** The level to which its properties belong. Missing if code of any level can violate them. */
  readonly level?: LevelName;
  /** Otherwise a story leaves out the heartbeats that change nothing. */
  readonly isAboutHeartbeats?: boolean | undefined;
}

export const TOPICS = {
  election: { fields: ['role', 'votes', 'term', 'vote'], deeds: ['change'], level: 'raft' },
  vote: { fields: ['vote', 'log', 'term'], deeds: ['message', 'change'], level: 'raft' },
  timer: { fields: ['timer', 'role'], deeds: ['change'], level: 'raft' },
  log: { fields: ['log', 'commit'], deeds: ['change'], level: 'log' },
  commit: { fields: ['commit', 'log', 'progress'], deeds: ['change'], level: 'log' },
  flow: { fields: ['progress', 'log'], deeds: ['message'], level: 'raft' },
  heartbeats: { fields: ['progress', 'log'], deeds: ['message'], isAboutHeartbeats: true, level: 'raft' },
  ready: { fields: ['stable', 'applied', 'log'], deeds: ['change'], level: 'raft' },
  members: { fields: ['members', 'change', 'role', 'configuration'], deeds: ['change'], level: 'replicated store' },
  transfer: { fields: ['transfer', 'role'], deeds: ['message', 'change'], level: 'replicated store' },
  reads: {
    fields: ['reads', 'lease', 'commit'],
    deeds: ['change', 'answer'],
    isAboutHeartbeats: true,
    level: 'replicated store',
  },
  persisted: { fields: ['raftState', 'log'], deeds: ['write'], level: 'replicated store' },
  applied: { fields: ['applyState', 'commit', 'log'], deeds: ['write'], level: 'replicated store' },
  answers: { fields: ['proposals', 'log', 'commit'], deeds: ['answer'], level: 'replicated store' },
  written: { fields: [], deeds: ['write'], level: 'store' },
  read: { fields: [], deeds: [], level: 'store' },
  /** For a property that any part of a system can violate, such as linearizability or liveness. */
  general: { fields: ['log', 'commit'], deeds: [] },
  /** For the nodes of `typekv/lab`, whose protocol is unknown. */
  own: { fields: [], deeds: ['change', 'write', 'answer', 'message'], isAboutHeartbeats: true },
} satisfies Record<string, Topic>;

export type TopicName = keyof typeof TOPICS;

export function isAboutRaft(name: TopicName = 'general'): boolean {
  const { level }: Topic = TOPICS[name];
  return level === 'raft' || level === 'log' || level === 'replicated store';
}
