import { TypeKVError } from '#kit/errors';
import type { LeaseClock } from '#kit/raft/reads';

/** The configuration of a Raft node. All members of a group use the same values, except for `id`. */
export interface RaftConfig {
  /** This node's id: an integer of at least 1. In `vote` and `leader`, 0 means none. */
  readonly id: number;

  /** The ids of the members of a new group. Ignored if the storage already has members. */
  readonly members: readonly number[];

  /**
   * The lower bound of the election timeout, in ticks; the upper bound is twice as high. A follower that hears from no
   * leader for its timeout starts an election (Raft, section 5.2). Greater than `heartbeatTicks`; ten times as many is
   * usual.
   */
  readonly electionTicks: number;

  /** The interval between two heartbeats of a leader, in ticks. At least 1. */
  readonly heartbeatTicks: number;

  /**
   * The maximum size of the entries' data in one append, in bytes. A single entry that is larger is sent alone. At
   * least 1. Default 1 MiB.
   */
  readonly maxAppendBytes?: number;

  /** The maximum number of appends in flight (sent and not answered) to one follower. At least 1. Default 64. */
  readonly maxInflightAppends?: number;

  /**
   * Whether a leader steps down if it has not heard from a majority for `electionTicks` ticks (Raft thesis, section
   * 6.2), so that its clients look for the new leader. Default false.
   */
  readonly checkQuorum?: boolean;

  /**
   * Whether the group replicates a log. If false, it only elects leaders; part lab2aa is graded with it. Default true.
   */
  readonly replicates?: boolean;

  /**
   * Whether the leader sends a snapshot to a follower whose next entry was discarded (part lab2c). If false, that
   * follower waits; the parts before lab2c are graded with it. Default true.
   */
  readonly sendsSnapshots?: boolean;

  /**
   * Whether the members of the group can change, and the leadership can be transferred (part lab3a). If false, the node
   * calls nothing of that part; the parts before lab3a are graded with it. Default false.
   */
  readonly changesMembers?: boolean;

  /**
   * How this node uses PreVote (part lab5a). Default `none`.
   *
   * - `none`: it calls no code of lab5a.
   * - `answers`: it answers pre-votes, and ignores vote requests while it hears from a leader, but campaigns without a
   *   pre-vote.
   * - `asks`: it also asks for pre-votes before it campaigns. No member may have `asks` while another has `none`,
   *   because it would wait for answers forever.
   *
   * PreVote needs `checkQuorum`: a leader that gets no answers must step down, because its followers ignore all vote
   * requests while they hear from it.
   */
  readonly preVote?: 'none' | 'answers' | 'asks';

  /**
   * Whether several members can change at once, and members can be learners (part lab5c). If false, the node calls
   * nothing of that part. All members must have the same value. Needs `changesMembers`. Default false.
   */
  readonly jointConsensus?: boolean;

  /**
   * Whether reads can bypass the log (part lab5b). If false, the node calls nothing of that part. A node with this
   * option off does not answer nodes that have it on, so all members must have it. Default false.
   */
  readonly readsWithoutLog?: boolean;

  /**
   * The clock for leader leases (part lab5b): for some time after a round of heartbeats, the leader serves reads
   * without contacting other members. All members must have it. Needs `readsWithoutLog` and `checkQuorum`. With
   * `changesMembers`, it also needs `preVote`, which marks the vote requests of a leader transfer. Default null: no
   * leases.
   */
  readonly lease?: LeaseClock | null;

  /** Returns a uniformly distributed integer in [0, `bound`). The host passes `Runtime.random`. */
  readonly random: (bound: number) => number;
}

const DEFAULTS = {
  maxAppendBytes: 1024 * 1024,
  maxInflightAppends: 64,
  checkQuorum: false,
  replicates: true,
  sendsSnapshots: true,
  changesMembers: false,
  preVote: 'none' as const,
  jointConsensus: false,
  readsWithoutLog: false,
  lease: null,
};

/**
 * Checks `config` and fills in the defaults.
 * @throws TypeKVError `InvalidArgument`; the message names the field and its value
 */
export function raftConfigWithDefaults(config: RaftConfig): Required<RaftConfig> {
  const complete = { ...DEFAULTS, ...config };
  for (const field of ['id', 'electionTicks', 'heartbeatTicks', 'maxAppendBytes', 'maxInflightAppends'] as const) {
    check(
      Number.isSafeInteger(complete[field]) && complete[field] > 0,
      `${field} must be an integer of at least 1, not ${complete[field]}`,
    );
  }
  const { electionTicks, heartbeatTicks, members } = complete;
  check(
    electionTicks > heartbeatTicks,
    `electionTicks (${electionTicks}) must be greater than heartbeatTicks (${heartbeatTicks})`,
  );
  check(new Set(members).size === members.length, `members must be different ids, not ${members.join(', ')}`);
  check(
    members.every((id) => Number.isSafeInteger(id) && id > 0),
    `members must be integers of at least 1, not ${members.join(', ')}`,
  );
  check(complete.preVote === 'none' || complete.checkQuorum, `preVote '${complete.preVote}' needs checkQuorum`);
  const { lease, readsWithoutLog, checkQuorum, changesMembers, preVote } = complete;
  check(lease === null || (readsWithoutLog && checkQuorum), 'lease needs readsWithoutLog and checkQuorum');
  check(lease === null || !changesMembers || preVote !== 'none', 'with changesMembers, lease needs preVote');
  check(!complete.jointConsensus || complete.changesMembers, 'jointConsensus needs changesMembers');
  return complete;
}

function check(condition: boolean, message: string): void {
  if (!condition) throw new TypeKVError('InvalidArgument', `invalid Raft configuration: ${message}`);
}
