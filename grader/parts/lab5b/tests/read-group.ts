import {
  ELECTION_TICKS,
  type GroupOptions,
  HEARTBEAT_TICKS,
  ScriptedGroup,
} from '#grader/parts/scenarios/raft/scripted-group';
import { type MemberConfig, ScriptedMember } from '#grader/parts/scenarios/raft/scripted-member';
import { check } from '#harness/scenario/check';
import type { ScenarioContext } from '#harness/scenario/context';
import type { Property } from '#harness/verdict/property';
import type { RaftDriver } from '#harness/scenario/raft/raft-driver';
import { alwaysUnsafe } from '#harness/verdict/cause';
import { bytesOf, equalBytes, printBytes } from '#kit/bytes';
import { describeConfChange } from '#kit/raft/message';
import { ConfChange, type Message, MessageType } from '#kit/wire/raft';

/**
 * The configuration of a node that serves reads without log entries. The features of the other parts from lab3 onwards
 * are off.
 */
export const READ_CONFIG = { checkQuorum: true, readsWithoutLog: true } as const;

export interface ReadGroupOptions extends GroupOptions {
  /** Overrides of the configuration for one node. */
  readonly configOf?: (id: number) => Partial<MemberConfig>;
}

interface Read {
  readonly name: string;
  /** The node that wants to read. */
  readonly id: number;
  readonly context: Uint8Array;
  /** The index up to which the node had applied the log when it was allowed to answer; `undefined` before. */
  applied: number | undefined;
}

/**
 * A group that reads without the log. Its nodes handle readies at once. The test decides which messages are delivered.
 */
export class ReadGroup extends ScriptedGroup {
  /** Nodes whose disks are slow: they persist and apply nothing. */
  readonly slow = new Set<number>();
  private readonly reads: Read[] = [];

  static override async start(context: ScenarioContext, options: ReadGroupOptions): Promise<ReadGroup> {
    return new ReadGroup(context, await startMembers(context, options));
  }

  /** Starts a group in which node 1 leads, and all others have its log and commit index. */
  static async led(context: ScenarioContext, options: ReadGroupOptions): Promise<ReadGroup> {
    const group = await ReadGroup.start(context, options);
    await group.lead();
    return group;
  }

  protected async lead(): Promise<void> {
    await this.elect(1);
    await this.run(2 * HEARTBEAT_TICKS, [1]);
  }

  protected override takeMessages(driver: RaftDriver): readonly Message[] {
    this.answerReads(driver);
    if (this.slow.has(driver.status.id)) return driver.node.takeMessages();
    const messages = driver.settle().flatMap((ready) => ready.messages);
    this.answerReads(driver);
    return messages;
  }

  private answerReads({ node, disk, status: { id } }: RaftDriver): void {
    for (const context of node.takeReadable()) this.answer(context, id, disk.appliedIndex);
  }

  private answer(context: Uint8Array, id: number, applied: number): void {
    const read = this.reads.find((other) => other.id === id && equalBytes(other.context, context));
    const what = `takeReadable of node ${id} has returned the context ${printBytes(context)}`;
    const where = 'Has a message lost the context of its read, or has a read of a follower stayed on the leader?';
    check(read !== undefined, 'answers to reads', () => `${what}, but no read of this node has this context. ${where}`);
    check(
      read.applied === undefined,
      'answers to reads',
      () => `${what} a second time. Expected that it takes the read out of reads.confirmed.`,
    );
    read.applied = applied;
  }

  /**
   * Starts a read on a node.
   * @param name must be unique among all reads
   * @param context must be unique among the reads of this node
   */
  read(id: number, name: string, context = bytesOf(name)): void {
    this.reads.push({ name, id, context, applied: undefined });
    this.call(id, `readIndex "${name}"`, (node) => node.readIndex(context));
  }

  proposeChange(leader: number, change: ConfChange): void {
    this.call(leader, `proposeConfChange: ${describeConfChange(change)}`, (node) =>
      node.proposeConfChange(change, ConfChange.encode(change).finish()),
    );
  }

  apply(id: number, change: ConfChange): void {
    this.call(id, `applyConfChange: ${describeConfChange(change)}`, (node) => node.applyConfChange(change));
  }

  transfer(leader: number, target: number): void {
    this.call(leader, `transferLeader to node ${target}`, (node) => node.transferLeader(target));
  }

  /**
   * The index up to which the node had applied the log when it was allowed to answer; `undefined` if it may not answer
   * yet.
   */
  appliedFor(name: string): number | undefined {
    return this.reads.find((read) => read.name === name)!.applied;
  }

  expectAnswered(names: readonly string[], property: Property, when: string): void {
    const missing = names.filter((name) => this.appliedFor(name) === undefined);
    check(
      missing.length === 0,
      property,
      () =>
        `${when}. Expected that the ${quoted(names)} can be answered now, found no answer to the ${quoted(missing)}.`,
    );
  }

  /**
   * @param safeFrom an early answer is harmless if the node had applied the entry at this index. By default, each early
   *   answer is unsafe: nothing proves that the node's data are new enough
   */
  expectWaiting(names: readonly string[], property: Property, when: string, safeFrom = Infinity): void {
    const early = names.filter((name) => this.appliedFor(name) !== undefined);
    check(
      early.length === 0,
      property,
      () => `${when}. Expected that the ${quoted(names)} must wait, found an answer to the ${quoted(early)}.`,
      () => ({ unsafe: early.some((name) => this.appliedFor(name)! < safeFrom) }),
    );
  }

  /** Checks that the read can be answered, and sees the entry at `index`. */
  expectSees(name: string, index: number, property: Property, when: string): void {
    this.expectAnswered([name], property, when);
    const applied = this.appliedFor(name)!;
    check(
      applied >= index,
      property,
      () =>
        `${when}. Expected that the read "${name}" is answered after entry ${index} was applied, found an answer ` +
        `after entry ${applied}.`,
      alwaysUnsafe,
    );
  }

  /** Checks that the read is still waiting, or sees the entry at `index`. */
  expectSeesIfAnswered(name: string, index: number, property: Property, when: string): void {
    if (this.appliedFor(name) !== undefined) this.expectSees(name, index, property, when);
  }

  /** Delivers the heartbeats in flight, and returns the responses without delivering them. */
  answerHeartbeats(): readonly Message[] {
    for (let left = this.inFlight.length; left > 0; left--) this.deliver();
    const responses = this.takeInFlight(({ msgType }) => msgType === MessageType.MsgHeartbeatResponse);
    // A leader may send its heartbeats in any order.
    return responses.toSorted((left, right) => left.from - right.from);
  }

  /** Returns the messages of one type, skipping the group's first `since` messages. */
  sentSince(since: number, msgType: MessageType): readonly Message[] {
    return this.sent.slice(since).filter((message) => message.msgType === msgType);
  }
}

export async function startMembers(
  context: ScenarioContext,
  { size, storage, configOf, ...more }: ReadGroupOptions,
): Promise<readonly ScriptedMember[]> {
  const ids = Array.from({ length: size }, (_, i) => i + 1);
  const ticks = { electionTicks: ELECTION_TICKS, heartbeatTicks: HEARTBEAT_TICKS };
  const members: ScriptedMember[] = [];
  for (const id of ids)
    members.push(
      await ScriptedMember.start(
        context,
        { ...READ_CONFIG, ...ticks, id, members: ids, ...more, ...configOf?.(id) },
        storage?.(id),
      ),
    );
  return members;
}

/** Formats the names of reads: `read "a"`, or `reads "a", "b"`. */
function quoted(names: readonly string[]): string {
  return `${names.length === 1 ? 'read' : 'reads'} ${names.map((name) => `"${name}"`).join(', ')}`;
}

/**
 * Says how leaders confirm reads. Failure messages include this, because a stale read has different causes with leases.
 */
export function describeReadMode(hasLeases: boolean): string {
  return hasLeases
    ? 'In this run, leaders have leases. Check whether a lease gave the read its index, and whether a node broke ' +
        'its promise.'
    : 'In this run, leaders have no leases: each read needs a round.';
}
