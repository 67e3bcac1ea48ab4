/** What a property is about. It decides which events witness a violation, and which state a story shows. */
export interface Topic {
  /** The fields of the state that matter, the most important first. `progress` stands for that of every follower. */
  readonly fields: readonly string[];
  /** The effects that a step tells first. */
  readonly deeds: readonly ('change' | 'message' | 'write' | 'answer')[];
  /** Otherwise a story leaves out the heartbeats that change nothing. */
  readonly isAboutHeartbeats?: boolean | undefined;
}

export const TOPICS = {
  election: { fields: ['role', 'votes', 'term', 'vote'], deeds: ['change'] },
  vote: { fields: ['vote', 'log', 'term'], deeds: ['message', 'change'] },
  timer: { fields: ['timer', 'role'], deeds: ['change'] },
  log: { fields: ['log', 'commit'], deeds: ['change'] },
  commit: { fields: ['commit', 'log', 'progress'], deeds: ['change'] },
  flow: { fields: ['progress', 'log'], deeds: ['message'] },
  heartbeats: { fields: ['progress', 'log'], deeds: ['message'], isAboutHeartbeats: true },
  ready: { fields: ['stable', 'applied', 'log'], deeds: ['change'] },
  members: { fields: ['members', 'change', 'role', 'configuration'], deeds: ['change'] },
  transfer: { fields: ['transfer', 'role'], deeds: ['message', 'change'] },
  reads: { fields: ['reads', 'lease', 'commit'], deeds: ['change', 'answer'], isAboutHeartbeats: true },
  persisted: { fields: ['raftState', 'log'], deeds: ['write'] },
  applied: { fields: ['applyState', 'commit', 'log'], deeds: ['write'] },
  answers: { fields: ['proposals', 'log', 'commit'], deeds: ['answer'] },
  written: { fields: [], deeds: ['write'] },
  read: { fields: [], deeds: [] },
  /** For a property that any part of a system can violate, such as linearizability or liveness. */
  general: { fields: ['log', 'commit'], deeds: [] },
} satisfies Record<string, Topic>;

export type TopicName = keyof typeof TOPICS;
