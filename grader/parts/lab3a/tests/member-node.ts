import { ScriptedNode, type ScriptedNodeOptions, loadCode } from '#grader/parts/scenarios/raft/scripted-node';
import type { ScenarioContext } from '#harness/scenario/context';
import type { Property } from '#harness/verdict/property';
import { ConfChange, type Entry, type Message } from '#kit/wire/raft';
import { foundersStorage, logStart } from '#grader/parts/scenarios/raft/changes';
import { appendLimits } from '#grader/parts/scenarios/raft/election-settings';

/**
 * Node 1, an initial member of its group. The test handles its readies, and fakes the messages of the other members.
 */
export class MemberNode extends ScriptedNode {
  static override async start(context: ScenarioContext, options: ScriptedNodeOptions): Promise<MemberNode> {
    return new MemberNode(await loadCode(context), {
      property: 'membership',
      config: appendLimits(context),
      ...options,
      members: [],
      changesMembers: true,
    });
  }

  /** @param property the property that a wrong status of the node violates */
  static found(
    context: ScenarioContext,
    founders: readonly number[],
    property: Property = 'membership',
  ): Promise<MemberNode> {
    return MemberNode.start(context, { storage: foundersStorage(founders, logStart(context)), property });
  }

  /** Starts node 1 as the leader, with its first entry acknowledged by all other members. */
  static async lead(context: ScenarioContext, founders: readonly number[], property?: Property): Promise<MemberNode> {
    const node = await MemberNode.found(context, founders, property);
    node.becomeLeader();
    return node;
  }

  /** Makes the node win an election, and the other members acknowledge its log. */
  becomeLeader(): void {
    this.win();
    const { lastIndex } = this.status;
    for (const id of this.status.members.filter((member) => member !== 1)) this.acknowledge(id, lastIndex);
    this.settle();
  }

  /** Node 2, the leader of `term`, appends entries to the end of this node's log, and sends its commit index. */
  receive(term: number, entries: readonly Entry[], commit: number): void {
    const { lastIndex } = this.status;
    this.append(term, [lastIndex, this.node.termAt(lastIndex)!], entries, commit);
  }

  /** Proposes a change, with the data that the driver applies. @returns the index of its entry */
  proposeChange(change: ConfChange): number {
    return this.node.proposeConfChange(change, ConfChange.encode(change).finish()).index;
  }

  /** Handles all readies and returns their messages. */
  settled(): readonly Message[] {
    return this.settle().flatMap(({ messages }) => messages);
  }
}
