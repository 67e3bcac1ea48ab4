import { foundersStorage } from '#grader/parts/scenarios/raft/changes';
import { MemberGroup } from '#grader/parts/scenarios/raft/member-group';
import { ELECTION_TICKS, HEARTBEAT_TICKS, entryResult } from '#grader/parts/scenarios/raft/scripted-group';
import { type MemberConfig, ScriptedMember } from '#grader/parts/scenarios/raft/scripted-member';
import { check, checkAccepted, checkData, checkRefused } from '#harness/scenario/check';
import type { ScenarioContext } from '#harness/scenario/context';
import { commitsTooMuch } from '#harness/scenario/raft/describe-status';
import type { Property } from '#harness/verdict/property';
import type { RaftDriver } from '#harness/scenario/raft/raft-driver';
import { withSubject } from '#harness/verdict/subject';
import { bytesOf } from '#kit/bytes';
import { ascending, describeConfState, newConfState } from '#kit/raft/conf-state';
import { describeConfChangeV2 } from '#kit/raft/message';
import type { RaftState, RaftStatus } from '#kit/raft/state';
import type { MemoryRaftStorage } from '#kit/raft/storage';
import {
  type ConfChangeSingle,
  ConfChangeV2,
  type ConfStateV2,
  EntryType,
  type Message,
  type Snapshot,
} from '#kit/wire/raft';

import { canDecideApart, isJointMajority, mayRefuse, unlessRefused } from './drawn-configurations';
import { changeOf } from './joint-changes';

/** The configuration of a node that uses joint consensus. */
export const JOINT_CONFIG = { checkQuorum: true, changesMembers: true, jointConsensus: true } as const;

const SNAPSHOTS: Property = 'restored configurations';

/** Builds a configuration from its non-empty fields. */
export function confStateOf(fields: Partial<ConfStateV2>): ConfStateV2 {
  return { ...newConfState([]), ...fields };
}

/** The joint configuration that replaces voters 1, 2 and 3 with 1, 2 and 4. */
export const REPLACING: ConfStateV2 = confStateOf({ voters: [1, 2, 4], votersOutgoing: [1, 2, 3], autoLeave: true });

export interface JointGroupOptions extends Partial<Omit<MemberConfig, 'id' | 'members'>> {
  /** The configuration at the beginning. */
  readonly confState: ConfStateV2;
  /**
   * The number of nodes, with ids from 1. Nodes outside the configuration have no log. Default: the highest id in the
   * configuration.
   */
  readonly size?: number;
  /** Changes the initial storage of a member. */
  readonly prepare?: (storage: MemoryRaftStorage, node: number) => void;
}

/** All nodes of a configuration. */
export function nodesOf({ voters, votersOutgoing, learners }: ConfStateV2): number[] {
  // A node can be in two of these lists.
  const nodes = [voters, votersOutgoing, learners].flat();
  return ascending(new Set(nodes));
}

/** Formats a configuration and the members: `voters 1 2, learners 3; members 1 2 3`. */
export function describeWithMembers(confState: ConfStateV2, members: readonly number[]): string {
  return `${describeConfState(confState)}; members ${members.join(' ') || 'none'}`;
}

/** The fields of a configuration. A solution's object may have more. */
export function confFields({ voters, learners, votersOutgoing, learnersNext, autoLeave }: ConfStateV2): ConfStateV2 {
  return { voters, learners, votersOutgoing, learnersNext, autoLeave: Boolean(autoLeave) };
}

/** Checks a configuration, and that `members` are all of its nodes. See `checkData`. */
export function checkWithMembers(
  found: Pick<RaftState, 'confState' | 'members'>,
  expected: ConfStateV2,
  property: Property,
  lead: string,
): void {
  const actual = { confState: confFields(found.confState), members: found.members };
  const wanted = { confState: confFields(expected), members: nodesOf(expected) };
  withSubject(
    () => ({ unsafe: canDecideApart(expected, found.confState) }),
    () => checkData(actual, wanted, property, lead, (each) => describeWithMembers(each.confState, each.members)),
  );
}

/** The initial storage of a node that has applied a configuration. */
export function storageWithConfiguration(confState: ConfStateV2): MemoryRaftStorage {
  const nodes = nodesOf(confState);
  const storage = foundersStorage(nodes);
  storage.setConfState({ nodes, v2: confState });
  return storage;
}

/**
 * A group whose nodes use joint consensus. They handle readies immediately, so they apply a change as soon as they know
 * that it is committed.
 */
export class JointGroup extends MemberGroup {
  static async of(
    context: ScenarioContext,
    { confState, size, prepare, ...more }: JointGroupOptions,
  ): Promise<JointGroup> {
    const nodes = nodesOf(confState);
    const members: ScriptedMember[] = [];
    for (let id = 1; id <= (size ?? nodes.at(-1)!); id++) {
      const config = {
        ...JOINT_CONFIG,
        electionTicks: ELECTION_TICKS,
        heartbeatTicks: HEARTBEAT_TICKS,
        id,
        members: [],
        ...more,
      };
      const storage = nodes.includes(id) ? storageWithConfiguration(confState) : undefined;
      if (storage !== undefined) prepare?.(storage, id);
      members.push(await ScriptedMember.start(context, config, storage));
    }
    return new JointGroup(context, members);
  }

  /** Starts a group in which `leader` is elected and all others have heard from it. */
  static async ledBy(leader: number, context: ScenarioContext, options: JointGroupOptions): Promise<JointGroup> {
    const group = await JointGroup.of(context, options);
    await group.elect(leader);
    await group.run(2 * HEARTBEAT_TICKS, [leader]);
    return group;
  }

  protected override takeMessages(driver: RaftDriver): readonly Message[] {
    checkSnapshots(driver.node.inspect());
    return super.takeMessages(driver);
  }

  protected override checkNode(driver: RaftDriver): void {
    super.checkNode(driver);
    checkOneChange(driver.node.inspect());
  }

  proposeV2(leader: number, change: ConfChangeV2): { index: number; term: number } {
    const what = `proposeConfChangeV2: ${describeConfChangeV2(change)}`;
    return this.call(leader, what, (node) => node.proposeConfChangeV2(change), entryResult);
  }

  change(leader: number, ...changes: readonly ConfChangeSingle[]): { index: number; term: number } {
    return this.proposeV2(leader, changeOf(changes));
  }

  /** Proposes a change. @returns `undefined` if the leader has refused it, and `mayRefuse` allows that */
  tryToPropose(leader: number, change: ConfChangeV2): { index: number; term: number } | undefined {
    return unlessRefused(mayRefuse(this.confState(leader), change, leader), () => this.proposeV2(leader, change));
  }

  /** Counts the voters by the leader's progress, because scripts fake the responses. */
  override commitsWithoutMajority(id: number, expected: Partial<RaftStatus>): boolean {
    const { role, confState, members, progress, log } = this.driver(id).node.inspect();
    if (role !== 'leader' || !commitsTooMuch(expected, this.status(id))) return false;
    const holders = members.filter((member) => member === id || (progress.get(member)?.match ?? 0) >= log.committed);
    return !isJointMajority(confState, holders);
  }

  /** Checks that the leader rejects a change and appends nothing. */
  async expectRefused(
    leader: number,
    change: ConfChangeV2,
    property: Property,
    when: string,
    code = 'ConfChangeRefused',
  ): Promise<void> {
    const { lastIndex } = this.status(leader);
    const what = `${when}: a proposal to ${describeConfChangeV2(change)}`;
    await checkRefused(code, property, what, () => this.proposeV2(leader, change));
    const found = this.status(leader).lastIndex;
    check(
      found === lastIndex,
      property,
      () => `${what} was refused. Expected ${lastIndex} as its last index, found ${found}.`,
    );
  }

  /** Checks that the leader accepts proposals. */
  expectAccepts(leader: number, property: Property, when: string): void {
    checkAccepted(property, `${when}: a proposal to node ${leader}`, () => this.propose(leader, bytesOf('accepted')));
  }

  /**
   * Chooses the property to blame for a failed election. A violation of the rule about who may campaign is blamed on
   * joint consensus, where any old or new voter may campaign.
   */
  protected override failedElection(id: number, since: number): Property {
    const property = super.failedElection(id, since);
    return property === 'campaigns of members' ? 'joint majorities' : property;
  }

  confState(id: number): ConfStateV2 {
    return this.driver(id).node.inspect().confState;
  }

  expectConfiguration(ids: readonly number[], expected: ConfStateV2, property: Property, when: string): void {
    for (const id of ids) {
      const lead = `${when}. Expected the configuration of node ${id}:`;
      checkData(confFields(this.confState(id)), confFields(expected), property, lead, describeConfState);
      this.expectMembers(id, nodesOf(expected), property, when);
    }
  }

  /** Ticks all nodes of `ids` until one of them leads all voters among them. */
  async expectElection(ids: readonly number[], property: Property, when: string): Promise<number> {
    for (let ticks = 0; ticks < 20 * ELECTION_TICKS; ticks++) {
      const leader = this.leaderAmong(ids);
      if (leader !== undefined) return leader;
      await this.run(1, ids);
    }
    check(
      false,
      property,
      () => `${when}. Expected that one of the nodes ${ids.join(', ')} becomes leader, found:\n${this.describe()}`,
    );
  }

  private leaderAmong(ids: readonly number[]): number | undefined {
    const leaders = this.leaders().filter((id) => ids.includes(id));
    return leaders.sort((left, right) => this.status(right).term - this.status(left).term)[0];
  }
}

/**
 * Checks after each event that a node's outgoing snapshots carry its configuration, and that the node has adopted the
 * configuration of a received snapshot. Otherwise it would use the wrong voters, and the test would fail far from the
 * cause.
 */
function checkSnapshots({ config: { id }, confState, messages, pendingSnapshot }: Readonly<RaftState>): void {
  const own = confFields(confState);
  for (const { snapshot, to } of messages) {
    const lead = `Node ${id} sends a snapshot to node ${to}. Expected its configuration in it:`;
    checkCopy(configurationIn(snapshot) ?? own, own, lead);
  }
  const lead = `Node ${id} has received a snapshot, which replaces its configuration. Expected that of the snapshot:`;
  checkCopy(own, configurationIn(pendingSnapshot) ?? own, lead);
}

function checkCopy(copy: ConfStateV2, original: ConfStateV2, lead: string): void {
  withSubject(
    () => ({ unsafe: canDecideApart(original, copy) }),
    () => checkData(copy, original, SNAPSHOTS, lead, describeConfState),
  );
}

/**
 * Checks that a leader does not propose to leave the joint configuration repeatedly. It would produce readies forever,
 * and the failure would wrongly point to lab2a.
 */
function checkOneChange({ config: { id }, role, term, log }: Readonly<RaftState>): void {
  if (role !== 'leader') return;
  const [first, second] = log.entries.filter(
    (entry) => entry.entryType === EntryType.EntryConfChangeV2 && entry.term === term && entry.index > log.committed,
  );
  check(
    second === undefined,
    'joint changes',
    () =>
      `Node ${id} has appended a change in entry ${second!.index}, but its change in entry ${first!.index} is ` +
      'not committed. Expected one change at a time. Do maybeLeaveJoint and proposeConfChangeV2 check and set ' +
      'pendingConfIndex?',
    // A repeated "leave" leads to no further configuration.
    () => ({ unsafe: ConfChangeV2.decode(second!.data).changes.length > 0 }),
  );
}

/** Describes the configuration in a snapshot. If the snapshot has no `v2` field, all its nodes are voters. */
function configurationIn(snapshot: Snapshot | undefined): ConfStateV2 | undefined {
  if (snapshot === undefined) return undefined;
  const { nodes, v2 } = snapshot.metadata!.confState!;
  return confFields(v2 ?? newConfState(nodes));
}
