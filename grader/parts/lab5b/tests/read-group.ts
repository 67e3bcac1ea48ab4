import { heartbeatResponse } from '#grader/parts/scenarios/raft/fake-messages';
import { readId } from '#grader/parts/scenarios/raft/node-among-fakes';
import {
  ELECTION_TICKS,
  type GroupOptions,
  HEARTBEAT_TICKS,
  ScriptedGroup,
} from '#grader/parts/scenarios/raft/scripted-group';
import { type MemberConfig, ScriptedMember } from '#grader/parts/scenarios/raft/scripted-member';
import { check } from '#harness/scenario/check';
import type { ScenarioContext } from '#harness/scenario/context';
import { MANY, padding } from '#harness/scenario/padding';
import type { Property } from '#harness/verdict/property';
import type { RaftDriver } from '#harness/scenario/raft/raft-driver';
import { alwaysUnsafe } from '#harness/verdict/cause';
import { bytesOf, printBytes, toHex } from '#kit/bytes';
import { quantity } from '#kit/quantity';
import { describeConfChange, makeMessage } from '#kit/raft/message';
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

interface CrowdOptions {
  readonly context?: Uint8Array;
  /** The largest number of other reads. */
  readonly largest?: number;
}

interface Read {
  /** The reads that `readAmongOthers` adds have the name of the read that they surround. */
  readonly name: string;
  readonly isPadding: boolean;
  readonly context: Uint8Array;
  /** The index up to which the node had applied the log when it was allowed to answer; `undefined` before. */
  applied: number | undefined;
}

/**
 * A limit for padding that another case already has in full. Plain code looks at all waiting reads after each event, so
 * it needs seconds for the largest amount.
 */
export const FEW_TICKS = 2 * MANY;

/**
 * A group that reads without the log. Its nodes handle readies at once. The test decides which messages are delivered.
 */
export class ReadGroup extends ScriptedGroup {
  /** Nodes whose disks are slow: they persist and apply nothing. */
  readonly slow = new Set<number>();
  /** By `readId`. */
  private readonly reads = new Map<string, Read>();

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
    const read = this.reads.get(readId({ from: id, context }));
    const what = (): string => `takeReadable of node ${id} has returned the context ${printBytes(context)}`;
    const where = 'Has a message lost the context of its read, or has a read of a follower stayed on the leader?';
    check(
      read !== undefined,
      'answers to reads',
      () => `${what()}, but no read of this node has this context. ${where}`,
    );
    check(
      read.applied === undefined,
      'answers to reads',
      () => `${what()} a second time. Expected that it takes the read out of reads.confirmed.`,
    );
    read.applied = applied;
  }

  /**
   * Starts a read on a node.
   * @param name must be unique among all reads
   * @param context must be unique among the reads of this node
   */
  read(id: number, name: string, context = bytesOf(name)): void {
    this.reads.set(readId({ from: id, context }), { name, isPadding: false, context, applied: undefined });
    this.call(id, `readIndex "${name}"`, (node) => node.readIndex(context));
  }

  /**
   * Starts a read in the middle of the run's padding: other reads of the same node, which begin at the same moment.
   * Every check of `name` then holds for them too. So use it only if the first of these reads begins no round, or if
   * the checks do not depend on that.
   */
  readAmongOthers(id: number, name: string, { context = bytesOf(name), largest }: CrowdOptions = {}): void {
    // The contexts differ in their first bytes, so that a linear search is fast.
    const others = Array.from({ length: padding(this.context, 'other reads', largest) }, (_, i) =>
      bytesOf(`${i % 97} ${i} ${toHex(context)}`),
    );
    const before = others.splice(0, others.length / 2);
    this.readOthers(id, name, before);
    this.read(id, name, context);
    this.readOthers(id, name, others);
  }

  /** Starts a read of a follower among others. Their requests are dropped, and `tellIndex` fakes the answers. */
  readUnheard(id: number, name: string): void {
    this.together(id, () => {
      this.readAmongOthers(id, name);
      this.driver(id).node.takeMessages();
    });
  }

  private readOthers(id: number, name: string, contexts: readonly Uint8Array[]): void {
    if (contexts.length === 0) return;
    for (const context of contexts)
      this.reads.set(readId({ from: id, context }), { name, isPadding: true, context, applied: undefined });
    this.repeat(id, `readIndex for ${quantity(contexts.length, 'other read')}`, contexts.length, (node, i) =>
      node.readIndex(contexts[i]!),
    );
  }

  /** Gives a follower the index of a read and of its padding, in fake messages of node 1. */
  tellIndex(id: number, name: string, index: number): void {
    const { term } = this.status(id);
    const answers = this.named([name]).map(({ context }) =>
      makeMessage(MessageType.MsgReadIndexResp, id, { from: 1, term, index, context }),
    );
    if (answers.length === 1) return this.step(id, answers[0]!);
    const what = `node 1 sends the index ${index} for "${name}" and ${quantity(answers.length - 1, 'other read')}`;
    this.repeat(id, what, answers.length, (node, i) => node.step(answers[i]!));
  }

  /**
   * Lets the run's padding pass as ticks of a leader. All its messages are lost, but it stays in office, because late
   * responses to ordinary heartbeats keep arriving.
   */
  tickForLong(id: number, largest?: number): void {
    const { term, members } = this.status(id);
    const responses = members.filter((from) => from !== id).map((from) => heartbeatResponse({ from, to: id, term }));
    const ticks = padding(this.context, 'ticks', largest);
    this.repeat(id, `${quantity(ticks, 'tick')}, whose messages are lost`, ticks, (node) => {
      for (const response of responses) node.step(response);
      node.tick();
      node.takeMessages();
      this.answerReads(this.driver(id));
    });
  }

  /**
   * Lets the run's padding pass as rounds of node 1, with one read each.
   * @param responders the nodes that answer the heartbeats. With node 1, they are a majority
   * @param late responses that arrive again in each round, before those of `responders`. They must confirm nothing
   */
  readInManyRounds(property: Property, responders: readonly number[], late: readonly Message[] = []): void {
    const rounds = padding(this.context, 'rounds');
    this.repeat(1, `${quantity(rounds, 'more round')}, with one read each`, rounds, (node, i) => {
      node.readIndex(bytesOf(`round ${i}`));
      const heartbeats = node
        .takeMessages()
        .filter(({ to, msgType }) => responders.includes(to) && msgType === MessageType.MsgHeartbeat);
      for (const response of late) node.step(response);
      const what = (): string => `Node 1 has completed ${quantity(i, 'more round')}, and begins another read`;
      check(
        node.takeReadable().length === 0,
        property,
        () => `${what()}. Expected that it waits for responses to new heartbeats, found an answer.`,
        alwaysUnsafe,
      );
      for (const { to: from, term, context } of heartbeats)
        node.step({ ...heartbeatResponse({ from, to: 1, term }), context });
      check(
        node.takeReadable().length > 0,
        property,
        () => `${what()}. A majority answers its heartbeats. Expected an answer to the read, found none.`,
      );
    });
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
    return this.named([name]).find(({ isPadding }) => !isPadding)!.applied;
  }

  /** These reads, with their padding. */
  private named(names: readonly string[]): readonly Read[] {
    return [...this.reads.values()].filter(({ name }) => names.includes(name));
  }

  expectAnswered(names: readonly string[], property: Property, when: string): void {
    const reads = this.named(names);
    const missing = reads.filter(({ applied }) => applied === undefined);
    check(
      missing.length === 0,
      property,
      () =>
        `${when}. Expected that ${printReads(reads)} can be answered now, found no answer to ${printReads(missing)}.`,
    );
  }

  /**
   * @param safeFrom an early answer is harmless if the node had applied the entry at this index. By default, each early
   *   answer is unsafe: nothing proves that the node's data are new enough
   */
  expectWaiting(names: readonly string[], property: Property, when: string, safeFrom = Infinity): void {
    const reads = this.named(names);
    const early = reads.filter(({ applied }) => applied !== undefined);
    check(
      early.length === 0,
      property,
      () => `${when}. Expected that ${printReads(reads)} must wait, found an answer to ${printReads(early)}.`,
      () => ({ unsafe: early.some(({ applied }) => applied! < safeFrom) }),
    );
  }

  /** Checks that the read can be answered, and sees the entry at `index`. */
  expectSees(name: string, index: number, property: Property, when: string): void {
    this.expectAnswered([name], property, when);
    this.expectSeesIfAnswered(name, index, property, when);
  }

  /** Checks that the read is still waiting, or sees the entry at `index`. */
  expectSeesIfAnswered(name: string, index: number, property: Property, when: string): void {
    const stale = this.named([name]).filter(({ applied = index }) => applied < index);
    check(
      stale.length === 0,
      property,
      () =>
        `${when}. Expected that ${printReads(stale.slice(0, 1))} is answered after entry ${index} was applied, ` +
        `found an answer after entry ${stale[0]!.applied}.`,
      alwaysUnsafe,
    );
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

/** Formats reads: `the read "a"`, or `the reads "a", "b" and 40 other reads`. */
function printReads(reads: readonly Read[]): string {
  const names = reads.filter(({ isPadding }) => !isPadding).map(({ name }) => `"${name}"`);
  const named = `the ${names.length === 1 ? 'read' : 'reads'} ${names.join(', ')}`;
  const others = quantity(reads.length - names.length, 'other read');
  if (names.length === reads.length) return named;
  return names.length === 0 ? others : `${named} and ${others}`;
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
