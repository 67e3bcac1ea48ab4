/** A read that waits until the leader has confirmed that it still leads. */
export interface ReadRequest {
  /** The node that requested the read: the leader itself, or a follower. */
  readonly from: number;
  /** Identifies the read at the node that requested it. No other read of that node has the same context. */
  readonly context: Uint8Array;
}

/**
 * A read whose index is known. When the entry at this index is applied, the data has every write that was acknowledged
 * before the read.
 */
export interface ReadState {
  readonly context: Uint8Array;
  readonly index: number;
}

/** The clock of a node, and what is known about the clocks of all nodes. */
export interface LeaseClock {
  /** The time of this node's clock in milliseconds. It never decreases. */
  readonly now: () => number;
  /** The interval of ticks in milliseconds, on the clock of the node that ticks. */
  readonly tickMs: number;
  /** The maximum drift of a clock, as a fraction. 0.01: in 100 s, a clock gains or loses at most 1 s. Below 1. */
  readonly maxDrift: number;
}

/**
 * The reads of a node that do not go through the log (lab5b). A leader confirms the reads that wait in **rounds** of
 * heartbeats: at most one round is in flight, and all reads that arrive meanwhile share the next one.
 */
export interface Reads {
  /** Leader only: the reads that wait for the next round of heartbeats, oldest first. */
  waiting: ReadRequest[];
  /** Leader only: the number of the latest round of heartbeats that confirms reads. Never decreases. */
  round: number;
  /** Leader only: the reads that the current round of heartbeats will confirm. Empty if no round is in flight. */
  confirming: ReadRequest[];
  /** Leader only: the commit index when the current round of heartbeats began. */
  index: number;
  /** Leader only: the nodes that have answered the current round of heartbeats, this node included. */
  answered: Set<number>;
  /** The reads of this node whose index is known. They stay here until that index is applied. */
  confirmed: ReadState[];

  /**
   * Only with leases: when this node last promised its leader not to vote for another node, on its own clock.
   * Initially, the time at which it started.
   */
  promisedAt: number;
  /** Leader only, with leases: when the latest round of heartbeats began, on the leader's clock. */
  roundBeganAt: number;
  /** Leader only, with leases: when its lease ends, on its clock. -Infinity if it has none. */
  leaseEndsAt: number;
  /** Leader only, with leases: whether it has begun to transfer its leadership in this term. */
  hasTransferred: boolean;
}

/**
 * The reads of a node that starts: there are none.
 * @param clock the clock for leases, or null to use no leases
 */
export function newReads(clock: LeaseClock | null): Reads {
  const ofRounds = { waiting: [], round: 0, confirming: [], index: 0, answered: new Set<number>(), confirmed: [] };
  return { ...ofRounds, promisedAt: clock?.now() ?? 0, roundBeganAt: 0, leaseEndsAt: -Infinity, hasTransferred: false };
}
