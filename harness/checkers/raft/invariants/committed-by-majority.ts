import type { DurableLog } from '#harness/checkers/raft/durable-log';
import { capitalized, printNodes } from '#harness/checkers/raft/invariants/print-nodes';
import { type NodeChange, type NodeView, groupsOf, termOf } from '#harness/checkers/raft/node-view';
import { type ActorOfNode, type RaftInvariant, nodeActor, violated } from '#harness/checkers/raft/raft-invariant';
import { breaksCourseRule } from '#harness/verdict/course-rules';
import { quantity } from '#kit/quantity';

const SECTION = 'figure 2, leaders; sections 5.3 and 5.4.2';

/**
 * A leader moves its commit index only to an entry of its own term that a majority of the current members have in their
 * logs.
 */
export class CommittedByMajority implements RaftInvariant {
  private readonly views = new Map<number, NodeView>();

  constructor(
    private readonly durable: (node: number) => Pick<DurableLog, 'has'>,
    private readonly actorOf: ActorOfNode = nodeActor,
  ) {}

  check({ before, after, isSameIncarnation }: NodeChange): void {
    this.views.set(after.node, after);
    if (after.role !== 'leader' || !isSameIncarnation || after.commit <= before!.commit) return;
    const term = termOf(after, after.commit);
    if (term !== undefined && !this.hadMajority(before!, after, term)) this.checkCommit(after, term);
  }

  /**
   * Whether the entry had a majority in the previous configuration. A host can apply a membership change in the same
   * event that commits it, and the commit was then decided by the old members.
   */
  private hadMajority(before: NodeView, after: NodeView, term: number): boolean {
    const hasChanged = before.members !== after.members || before.groups !== after.groups;
    if (!hasChanged || term !== after.term) return false;
    return groupsOf(before).every((members) => 2 * this.holders(members, after.commit, term).length > members.length);
  }

  private holders(members: readonly number[], index: number, term: number): number[] {
    return members.filter((member) => this.has(member, index, term));
  }

  private checkCommit(leader: NodeView, term: number): void {
    const { node, commit } = leader;
    const done =
      `${capitalized(this.actorOf(node))}, the leader of term ${leader.term}, ` +
      `moved its commit index to entry ${commit} of term ${term}.`;
    if (term !== leader.term)
      throw violated('commit', SECTION, `${done} Expected an entry of its own term, ${leader.term}.`, () => ({
        index: commit,
        ...(leader.members.every((member) => this.has(member, commit, term)) && breaksCourseRule('noCommitByAll')),
      }));
    for (const members of groupsOf(leader)) {
      const holders = this.holders(members, commit, term);
      if (holders.length * 2 > members.length) continue;
      const message =
        `${done} Expected a majority of the ${leader.groups === undefined ? 'members' : 'voters'}, ` +
        `${printNodes(members, this.actorOf)}, to have this entry, ` +
        `found it in ${holders.length} of ${quantity(members.length, 'log')}: ${printNodes(holders, this.actorOf)}.`;
      throw violated('commit', SECTION, message, () => ({ index: commit }));
    }
  }

  /**
   * Whether a member has the entry in memory or on its disk. The disk is checked because the member may have crashed
   * right after acknowledging the entry.
   */
  private has(member: number, index: number, term: number): boolean {
    const view = this.views.get(member);
    return (
      (view !== undefined && (index < view.start || termOf(view, index) === term)) ||
      this.durable(member).has(index, term)
    );
  }
}
