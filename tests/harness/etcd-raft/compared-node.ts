import { RaftNode } from '#cluster/raft-node';
import { RaftDisk } from '#harness/scenario/raft/raft-disk';
import { RaftDriver } from '#harness/scenario/raft/raft-driver';
import type { RaftMember } from '#harness/scenario/raft/raft-group';

export const ELECTION_TICKS = 3;

/** A node with its disk. */
export class ComparedNode implements RaftMember {
  /** Drives the running incarnation; `undefined` while the node is down. */
  driver: RaftDriver | undefined;
  readonly disk = new RaftDisk();
  private incarnations = 0;

  /** @param electionTimeout in ticks; it is fixed, so that etcd's raft can use the same value */
  constructor(
    readonly id: number,
    private readonly electionTimeout: number,
    private readonly preVote: 'answers' | 'asks',
    private readonly voters: readonly number[],
  ) {
    this.start();
  }

  /** Starts the node from the state on its disk. */
  start(): void {
    this.incarnations++;
    const config = {
      id: this.id,
      members: this.voters,
      electionTicks: ELECTION_TICKS,
      heartbeatTicks: 1,
      checkQuorum: true,
    };
    const features = { changesMembers: true, jointConsensus: true, preVote: this.preVote };
    this.driver = new RaftDriver(RaftNode, { ...config, ...features, random: (bound) => this.draw(bound) }, this.disk);
  }

  /**
   * Replaces the node's random number generator with fixed values. The node draws two things, which differ in `bound`:
   * its election timeout, and the id of its first round of pre-votes.
   */
  private draw(bound: number): number {
    return bound === ELECTION_TICKS ? this.electionTimeout - ELECTION_TICKS : this.incarnations * 1000;
  }

  get leads(): boolean {
    return this.driver?.status.role === 'leader';
  }

  /** Discards the applied entries, in memory and on the disk. */
  compact(): void {
    const { node, status } = this.driver!;
    if (status.applied <= this.disk.storage.truncated().index) return;
    node.compact(status.applied);
    this.disk.storage.truncate(status.applied);
  }
}
