import { raftSettings } from '#grader/parts/scenarios/settings';
import { type GroupOptions, ScriptedGroup, entryResult } from '#grader/parts/scenarios/raft/scripted-group';
import { ScriptedMember } from '#grader/parts/scenarios/raft/scripted-member';
import { aboutStatus } from '#harness/scenario/raft/describe-status';
import { equalValues } from '#harness/checkers/difference';
import { check } from '#harness/scenario/check';
import type { ScenarioContext } from '#harness/scenario/context';
import type { Property } from '#harness/verdict/property';
import type { DescribeSubject } from '#harness/verdict/subject';
import type { RaftDriver } from '#harness/scenario/raft/raft-driver';
import { printBytes } from '#kit/bytes';
import { describeConfChange } from '#kit/raft/message';
import { ConfChange, type Message, MessageType } from '#kit/wire/raft';
import { addNode, foundersStorage, logStart, removeNode } from '#grader/parts/scenarios/raft/changes';

export interface MemberGroupOptions extends Omit<GroupOptions, 'size' | 'storage'> {
  /** The ids of the nodes begin after this number. `founders` and `newPeers` include it. Default: 0. */
  readonly idOffset?: number;
  /** The members at the start. */
  readonly founders: readonly number[];
  /** The ids of nodes that can be added later. They start with an empty log and know no members. */
  readonly newPeers?: readonly number[];
}

/**
 * A Raft group whose members change. Its nodes handle each ready immediately, and so apply a change as soon as they
 * know that it is committed. The test decides which messages are delivered.
 */
export class MemberGroup extends ScriptedGroup {
  static async found(
    context: ScenarioContext,
    { founders, newPeers = [], idOffset = 0, ...more }: MemberGroupOptions,
  ): Promise<MemberGroup> {
    const members: ScriptedMember[] = [];
    for (let id = idOffset + 1; id <= Math.max(...founders, ...newPeers); id++) {
      const config = { ...raftSettings(context), id, members: [], changesMembers: true, ...more };
      const storage = founders.includes(id) ? foundersStorage(founders, logStart(context)) : undefined;
      members.push(await ScriptedMember.start(context, config, storage));
    }
    return new MemberGroup(context, members);
  }

  /** Starts a group in which `leader` is elected and all initial members have its log. */
  static async led(
    context: ScenarioContext,
    options: MemberGroupOptions,
    leader = options.founders[0]!,
  ): Promise<MemberGroup> {
    const group = await MemberGroup.found(context, options);
    await group.elect(leader);
    await group.run(2 * group.heartbeatTicks, [leader]);
    return group;
  }

  protected override takeMessages(driver: RaftDriver): readonly Message[] {
    this.checkNode(driver);
    const readies = driver.settle((ready) => {
      driver.finish(ready);
      this.checkNode(driver);
    });
    return readies.flatMap(({ messages }) => messages);
  }

  /** Runs after each event of a node, and after each of its readies. */
  protected checkNode(driver: RaftDriver): void {
    this.checkProgress(driver);
  }

  /**
   * Checks that the leader tracks the progress of every member. Otherwise the next append would throw inside the code
   * of lab2a.
   */
  private checkProgress({ node }: RaftDriver): void {
    const { config, role, members, progress } = node.inspect();
    const without = role === 'leader' ? members.filter((id) => !progress.has(id)) : [];
    check(
      without.length === 0,
      'membership',
      () =>
        `Node ${config.id} leads the members ${members.join(', ')}. ` +
        `Expected progress for each of them, found none for node ${without.join(', ')}.`,
    );
  }

  /**
   * Returns the property to report for a failed election: a membership property if the candidate requested no votes or
   * no node responded, and otherwise the election property of lab2a.
   */
  protected override failedElection(id: number, since: number): Property {
    const sent = this.sent.slice(since);
    if (!sent.some(({ from, msgType }) => from === id && msgType === MessageType.MsgRequestVote))
      return 'campaigns of members';
    const isAnswered = sent.some(({ to, msgType }) => to === id && msgType === MessageType.MsgRequestVoteResponse);
    return isAnswered ? 'elections' : 'removed members';
  }

  /** @param data the entry's data, if the test compares it. Default: the encoded change */
  proposeChange(id: number, change: ConfChange, data?: Uint8Array): { index: number; term: number } {
    const withData = data === undefined ? '' : `, data ${printBytes(data)}`;
    const what = `proposeConfChange: ${describeConfChange(change)}${withData}`;
    return this.call(
      id,
      what,
      (node) => node.proposeConfChange(change, data ?? ConfChange.encode(change).finish()),
      entryResult,
    );
  }

  addMember(leader: number, id: number): { index: number; term: number } {
    return this.proposeChange(leader, addNode(id));
  }

  removeMember(leader: number, id: number): { index: number; term: number } {
    return this.proposeChange(leader, removeNode(id));
  }

  apply(id: number, change: ConfChange): void {
    this.call(id, `applyConfChange: ${describeConfChange(change)}`, (node) => node.applyConfChange(change));
  }

  transfer(leader: number, target: number): void {
    this.call(leader, `transferLeader to node ${target}`, (node) => node.transferLeader(target));
  }

  /** Discards all applied entries of a node from its memory. */
  compact(id: number): void {
    this.call(id, 'compact', (node) => node.compact(node.status().applied));
  }

  /** The smallest match index, as the leader knows it. */
  minMatch(id: number): number {
    return this.driver(id).node.minMatch();
  }

  expectMembers(id: number, members: readonly number[], property: Property, when: string): void {
    const found = this.status(id).members;
    check(
      equalValues(found, members),
      property,
      () => `${when}. Expected the members ${members.join(', ')} on node ${id}, found ${found.join(', ') || 'none'}.`,
      () => aboutStatus({ members }, this.status(id)),
    );
  }

  /** @param about see `expect` */
  expectCommit(id: number, commit: number, property: Property, when: string, about?: DescribeSubject): void {
    const found = this.status(id).commit;
    check(
      found === commit,
      property,
      () => `${when}. Expected commit index ${commit} of node ${id}, found ${found}.`,
      () => ({
        ...aboutStatus({ commit }, this.status(id)),
        unsafe: this.commitsWithoutMajority(id, { commit }),
        ...about?.(),
      }),
    );
  }

  /** Checks that node `id` is the leader in `term`. */
  expectLeader(id: number, property: Property, when: string, term = this.status(id).term): void {
    const status = this.status(id);
    const isRight = status.role === 'leader' && status.term === term;
    const isElectedAgain = status.role === 'leader' && status.term > term;
    const since = isElectedAgain ? `. It stepped down, and was elected again in term ${status.term}` : '';
    check(
      isRight,
      property,
      () => `${when}. Expected node ${id} to lead term ${term}${since}. Found:\n${this.describe()}`,
      () => aboutStatus({ role: 'leader', term }, status),
    );
  }
}
