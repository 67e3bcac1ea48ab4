import { ScriptedGroup } from '#grader/parts/scenarios/raft/scripted-group';
import { type MemberConfig, ScriptedMember } from '#grader/parts/scenarios/raft/scripted-member';
import { raftSettings } from '#grader/parts/scenarios/settings';
import type { ScenarioContext } from '#harness/scenario/context';
import type { RaftDriver } from '#harness/scenario/raft/raft-driver';
import { bytesOf } from '#kit/bytes';
import { makeEntry } from '#kit/raft/message';
import { MemoryRaftStorage } from '#kit/raft/storage';
import { ConfChange, type ConfChangeV2, type Message, MessageType } from '#kit/wire/raft';
import { retention } from '#grader/costs/retention/retention';
import { type Counts, addCount } from '#grader/costs/units';
import { type WorkloadDefinition, times } from '#grader/costs/workload';

const DATA = bytesOf('d'.repeat(200));

/** A leader may announce each new commit index with appends, as etcd does. That doubles the messages. */
export const WITH_COMMIT_MESSAGES = { messages: 2.5 };

/** The options of a group that runs all of labs 2 and 3. */
export const WITH_CHANGES = { usesReadies: true, sendsSnapshots: true, changesMembers: true };

export interface MeteredGroupOptions extends Partial<Omit<MemberConfig, 'id' | 'members'>> {
  /** The number of members. Default: 3. */
  readonly members?: number;
  /** The number of further nodes, which are empty and no members yet. Default: 0. */
  readonly newPeers?: number;
  /** The number of committed entries, of term 1, with which every member's log begins. */
  readonly committed: number;
  /** The terms of a member's entries after those. Default: none. */
  readonly tail?: (id: number) => readonly number[];
  /** Whether messages are taken from readies, which need lab2ac. Default: false. */
  readonly usesReadies?: boolean;
}

/** A scripted group that counts what its nodes send, and what their readies ask of the host. */
export class MeteredGroup extends ScriptedGroup {
  private ofReadies: Counts = {};
  private usesReadies = false;

  static async of(context: ScenarioContext, options: MeteredGroupOptions): Promise<MeteredGroup> {
    const { members: count = 3, newPeers = 0, committed, tail, usesReadies = false, ...more } = options;
    const ids = times(count, (i) => i + 1);
    const members: ScriptedMember[] = [];
    for (let id = 1; id <= count + newPeers; id++) {
      const config = { ...raftSettings(context), id, members: id <= count ? ids : [], sendsSnapshots: false, ...more };
      const storage = id <= count ? storageWith(ids, committed, tail?.(id) ?? []) : undefined;
      members.push(await ScriptedMember.start(context, config, storage));
    }
    const group = new MeteredGroup(context, members);
    group.usesReadies = usesReadies;
    return group;
  }

  /** Lets the time of some heartbeats pass on node 1 alone, so that no other node campaigns. */
  heartbeats(count: number): Promise<void> {
    return this.run(count * this.heartbeatTicks, [1]);
  }

  /** Proposes entries on node 1, and delivers nothing. */
  proposeMany(count: number): void {
    for (let i = 0; i < count; i++) this.propose(1, DATA);
  }

  /** Proposes entries on node 1. After each, it delivers messages until none is left. */
  async replicate(count: number): Promise<void> {
    for (let i = 0; i < count; i++) {
      this.proposeMany(1);
      await this.settle();
    }
  }

  /** Proposes a change of the members on node 1, and delivers messages until all nodes have applied it. */
  async change(wanted: ConfChange | ConfChangeV2): Promise<void> {
    this.act(1, (node) =>
      'changes' in wanted
        ? node.proposeConfChangeV2(wanted)
        : node.proposeConfChange(wanted, ConfChange.encode(wanted).finish()),
    );
    await this.settle();
    await this.heartbeats(2);
  }

  /** Node 3 is cut off while the others commit entries. */
  async leaveBehind(entries: number): Promise<void> {
    this.isolate(3);
    this.proposeMany(entries);
    await this.settle();
    await this.heartbeats(1);
    this.heal();
  }

  /** Node 1 discards its applied entries, except for the last `kept`. */
  compactLeader(kept = 0): void {
    this.act(1, (node) => node.compact(node.status().applied - kept));
  }

  /** Ends a round of a long run, so that neither the logs nor the records of this group grow. */
  endRound(): void {
    for (const id of this.ids) {
      const { node, disk } = this.driver(id);
      const { log } = node.inspect();
      // Without readies, nothing else marks entries as stable and applied.
      if (!this.usesReadies) log.stable = log.applied = log.committed;
      this.act(id, () => node.compact(log.applied));
      if (disk.appliedIndex > disk.storage.truncated().index) disk.storage.truncate(disk.appliedIndex);
    }
    this.sent.length = 0;
  }

  /** What the readies ask of the hosts during `work`, and until no message is left. Needs `usesReadies`. */
  async countReadies(work: () => unknown): Promise<Counts> {
    this.ofReadies = {};
    await this.count(work);
    return { ...this.ofReadies };
  }

  /** Counts the messages of `work`, and all that follow from them. */
  async count(work: () => unknown): Promise<Counts> {
    const counts: Counts = {};
    const before = this.sent.length;
    await work();
    await this.settle();
    for (const { msgType, entries } of this.sent.slice(before)) {
      addCount(counts, 'messages');
      if (msgType === MessageType.MsgSnapshot) addCount(counts, 'snapshots sent');
      for (const { data } of entries) addCount(counts, 'bytes sent', data.length);
    }
    return counts;
  }

  /** Also counts the round trips of messages until `isDone`: by default, until node 1 has committed its log. */
  async countRoundTrips(
    work: () => unknown,
    isDone = (): boolean => this.status(1).commit >= this.status(1).lastIndex,
  ): Promise<Counts> {
    let hops = 0;
    const counts = await this.count(() => {
      work();
      for (; this.inFlight.length > 0 && !isDone(); hops++)
        for (let left = this.inFlight.length; left > 0; left--) this.deliver();
    });
    return { ...counts, 'round trips': Math.ceil(hops / 2) };
  }

  protected override takeMessages(driver: RaftDriver): readonly Message[] {
    if (!this.usesReadies) return super.takeMessages(driver);
    return driver.settle().flatMap(({ hardState, entries, snapshot, committedEntries, messages }) => {
      const records = entries.length + Number(hardState !== undefined) + Number(snapshot !== undefined);
      addCount(this.ofReadies, 'syncs', Math.min(1, records));
      addCount(this.ofReadies, 'records written', records);
      addCount(this.ofReadies, 'entries applied', committedEntries.length);
      return messages;
    });
  }
}

/** Runs a workload on a group that node 1 leads. The unrelated data are committed entries. */
export function withLeader(
  options: Partial<MeteredGroupOptions>,
  use: (group: MeteredGroup) => Promise<Counts>,
): WorkloadDefinition['run'] {
  return async (context, committed) => use(await startLed(context, { committed, ...options }));
}

/** Defines a workload that looks for kept objects in a group that node 1 leads at first. */
export function groupRetention(
  about: Parameters<typeof retention>[0],
  options: Partial<MeteredGroupOptions>,
  round: (group: MeteredGroup, number: number) => Promise<void>,
): WorkloadDefinition {
  return retention(about, async (context) => {
    const group = await startLed(context, { committed: 0, ...options });
    return {
      code: group.ids.map((id) => group.member(id).code),
      state: () => group.ids.map((id) => group.driver(id).node.inspect()),
      round: (number) => round(group, number).then(() => group.endRound()),
    };
  });
}

async function startLed(context: ScenarioContext, options: MeteredGroupOptions): Promise<MeteredGroup> {
  const group = await MeteredGroup.of(context, options);
  await group.elect(1);
  await group.heartbeats(2);
  return group;
}

function storageWith(members: readonly number[], committed: number, tail: readonly number[]): MemoryRaftStorage {
  const terms = [...times(committed, () => 1), ...tail];
  const storage = new MemoryRaftStorage();
  storage.setMembers(members);
  storage.append(terms.map((term, i) => makeEntry(term, i + 1, DATA)));
  storage.setHardState({ term: terms.at(-1) ?? 1, vote: 0, commit: committed });
  storage.setAppliedIndex(committed);
  return storage;
}
