import type { RaftNode } from '#cluster/raft-node';
import { ELECTION_TIMEOUT, HEARTBEAT_INTERVAL, raftSettings } from '#grader/parts/scenarios/settings';
import { check } from '#harness/scenario/check';
import type { ScenarioContext } from '#harness/scenario/context';
import type { NodeCode } from '#harness/scenario/node-code';
import type { RaftDriver } from '#harness/scenario/raft/raft-driver';
import { fakeMessageCall, raftMessageFacts } from '#harness/trace/describe-ready';
import { describeState, describeTimer } from '#harness/trace/describe-state';
import { aboutStatus, commitsTooMuch, compareStatus, describeStatus } from '#harness/scenario/raft/describe-status';
import { ManualRaftGroup } from '#harness/scenario/raft/manual-raft-group';
import { wrongData } from '#harness/scenario/raft/wrong-data';
import type { Property } from '#harness/verdict/property';
import { SIMULATION_ACTOR } from '#harness/trace/vocabulary';
import { StateNotes } from '#harness/scenario/state-notes';
import { tracedCall } from '#harness/scenario/traced-calls';
import type { DescribeSubject } from '#harness/verdict/subject';
import { violation } from '#harness/verdict/verdict';
import { describeTraffic } from '#harness/trace/traffic';
import type { EventData, EventKind } from '#harness/trace/vocabulary';
import { printBytes } from '#kit/bytes';
import { describeConfState } from '#kit/raft/conf-state';
import { describeMessage, messageName } from '#kit/raft/message';
import type { RaftState, RaftStatus } from '#kit/raft/state';
import type { MemoryRaftStorage } from '#kit/raft/storage';
import { ConfState, type Entry, type Message, MessageType, type Snapshot } from '#kit/wire/raft';
import { type CallNote, type ResultNote, returns } from '#harness/trace/facts';

import { withoutLongQueue } from './long-queue';
import { type MemberConfig, ScriptedMember } from './scripted-member';

/** The timeouts of a test that does not vary them. */
export const ELECTION_TICKS = ELECTION_TIMEOUT.default;
export const HEARTBEAT_TICKS = HEARTBEAT_INTERVAL.default;

export interface GroupOptions extends Partial<Omit<MemberConfig, 'id'>> {
  /** The number of members. Their ids are 1, 2, … */
  readonly size: number;
  /** Is added to each id. Default: 0. */
  readonly idOffset?: number;
  /** The initial storage of a node. Default: an empty one. */
  readonly storage?: (id: number) => MemoryRaftStorage | undefined;
}

/**
 * How many elections a node may start before a test gives up making it the leader. The other nodes tick once between
 * two attempts.
 */
const ATTEMPTS_MAX = 4 * ELECTION_TICKS;

/**
 * Without ticks and proposals, a group must stop sending messages within this many delivery rounds and this many
 * messages.
 */
const ROUNDS_MAX = 2_000;
const MESSAGES_MAX = 20_000;

/**
 * The group of the scripted tests of parts 2aa and 2ab: a test decides which messages are delivered, delayed or
 * dropped. It then checks the status of the nodes, and the messages that they send. Everything is recorded in the
 * trace.
 */
export class ScriptedGroup extends ManualRaftGroup<ScriptedMember> {
  /** Messages that are dropped instead of delivered. */
  isDropped: (message: Message) => boolean = dropsNothing;
  /** The nodes whose hosts are busy: their outgoing messages stay queued in the node. */
  readonly busy = new Set<number>();
  private readonly shown = new Map<number, string>();
  private readonly notes = new Map<number, StateNotes>();

  constructor(
    readonly context: ScenarioContext,
    members: readonly ScriptedMember[],
  ) {
    super();
    for (const member of members) {
      this.add(member);
      context.simulation.note(member.actor, 'subject', () => ({ name: `node ${member.id}` }));
      this.notes.set(member.id, new StateNotes(context.simulation, member.actor));
    }
    for (const id of this.ids) this.show(id);
  }

  static async start(context: ScenarioContext, options: GroupOptions): Promise<ScriptedGroup> {
    const { size, idOffset = 0, storage, ...more } = options;
    const ids = Array.from({ length: size }, (_, i) => idOffset + i + 1);
    const members: ScriptedMember[] = [];
    for (const id of ids) {
      const config = {
        id,
        members: ids,
        ...raftSettings(context),
        sendsSnapshots: false,
        ...more,
      };
      members.push(await ScriptedMember.start(context, config, storage?.(id)));
    }
    return new ScriptedGroup(context, members);
  }

  /** The setting of this run. A test that passes its own value to `start` must not use it. */
  get electionTicks(): number {
    return this.context.setting(ELECTION_TIMEOUT);
  }

  /** See `electionTicks`. */
  get heartbeatTicks(): number {
    return this.context.setting(HEARTBEAT_INTERVAL);
  }

  protected takeMessages({ node }: RaftDriver): readonly Message[] {
    return node.takeMessages();
  }

  protected handleOutput(id: number, driver: RaftDriver): void {
    const { simulation } = this.context;
    for (const sent of this.busy.has(id) ? [] : this.takeMessages(driver)) {
      const { number, message } = this.addInFlight(sent, simulation.nextMessageNumber());
      const [type, summary] = [messageName(message.msgType), describeMessage(message)];
      const more = () => ({ ...raftMessageFacts(message), ...simulation.messageLines(this.actor(id), message) });
      simulation.record(this.actor(id), 'send', { message: number, to: this.actor(message.to), type, summary }, more);
    }
    this.show(id);
  }

  tick(id: number, times = 1): void {
    for (let i = 0; i < times; i++) this.call(id, tickCall, (node) => node.tick());
  }

  campaign(id: number): void {
    this.call(id, 'campaign', (node) => node.campaign());
  }

  propose(id: number, data: Uint8Array): { index: number; term: number } {
    return this.call(id, `propose ${printBytes(data)}`, (node) => node.propose(data), entryResult);
  }

  /** Delivers a copy of `message` to a node. The message may be fake. */
  step(id: number, message: Message): void {
    this.call(
      id,
      () => fakeMessageCall(message),
      (node) => node.step(copyOf(message)),
    );
  }

  /**
   * Calls a node.
   * @param what describes the call for the report
   * @param returned describes its result for the report
   */
  protected call<Result>(
    id: number,
    what: string | (() => CallNote),
    action: (node: RaftNode) => Result,
    returned?: (result: Result) => string | ResultNote,
  ): Result {
    const notes = { simulation: this.context.simulation, actor: this.actor(id), actorKind: 'node' } as const;
    const call = typeof what === 'string' ? () => what : what;
    return this.act(id, (node) => tracedCall(notes, { call, result: returned }, () => action(node)));
  }

  /** Gives a node many inputs, which a report shows as one call. */
  repeat(id: number, what: string, times: number, input: (node: RaftNode, i: number) => void): void {
    if (times === 0) return;
    this.call(id, what, (node) => {
      for (let i = 0; i < times; i++) {
        input(node, i);
        this.context.simulation.reportProgress();
      }
    });
  }

  /** Like `repeat`, but the messages of the node are lost. */
  repeatUnheard(id: number, what: string, times: number, input: (node: RaftNode, i: number) => void): void {
    withoutLongQueue(this.driver(id).node, () =>
      this.repeat(id, what, times, (node, i) => {
        input(node, i);
        node.takeMessages();
      }),
    );
  }

  /** Works on a node's state directly, as a later part does, and completes the new messages as the host does. */
  onState<Result>(
    id: number,
    what: string,
    action: (state: RaftState, code: NodeCode) => Result,
    returned?: (result: Result) => ResultNote,
  ): Result {
    const run = (node: RaftNode): Result => {
      const state = node.inspect();
      const { length } = state.messages;
      const result = action(state, this.member(id).code);
      for (const message of state.messages.slice(length)) Object.assign(message, { from: id, term: state.term });
      return result;
    };
    return this.call(id, what, run, returned);
  }

  /** Delivers `message` to a node and returns its responses, without sending them. */
  responsesTo(id: number, message: Message): readonly Message[] {
    const before = this.inFlight.length;
    this.step(id, message);
    return this.inFlight.splice(before).map((sent) => sent.message);
  }

  /** Runs `act`, which gives a node several inputs, and only then collects the node's outgoing messages. */
  together(id: number, act: () => void): void {
    this.busy.add(id);
    act();
    this.busy.delete(id);
    this.handleOutput(id, this.driver(id));
  }

  /** Only messages among `ids` are delivered from now on. */
  connectOnly(...ids: readonly number[]): void {
    this.isDropped = ({ from, to }) => !ids.includes(from) || !ids.includes(to);
    this.noteFault(() => (ids.length > 1 ? `only ${namesOf(ids)} can reach each other` : 'no node can reach another'));
  }

  /** From now on, messages to and from `ids` are dropped. */
  isolate(...ids: readonly number[]): void {
    this.isDropped = ({ from, to }) => ids.includes(from) || ids.includes(to);
    this.noteFault(() => `${namesOf(ids)} ${ids.length > 1 ? 'are' : 'is'} cut off`);
  }

  heal(): void {
    if (this.isDropped === dropsNothing) return;
    this.isDropped = dropsNothing;
    this.noteFault(() => 'all nodes can reach each other');
  }

  protected noteFault(what: () => string): void {
    this.context.simulation.note(SIMULATION_ACTOR, 'fault', () => ({ what: what() }));
  }

  /** Delivers the message at `position` among those in flight; by default the oldest. */
  deliver(position = 0): void {
    const [next] = this.inFlight.splice(position, 1);
    const { number, message, handedOut } = next!;
    const { from, to } = message;
    handedOut.check(from);
    if (!this.has(to) || this.isDropped(message)) return this.record(from, 'drop', { message: number, why: 'lost' });
    this.record(to, 'receive', { message: number, from: this.actor(from) });
    this.act(to, (node) => node.step(copyOf(message)));
  }

  /** Delivers all messages and the responses to them, until no message is in flight, or until `isDone`. */
  async settle(isDone?: () => boolean): Promise<void> {
    const before = this.sent.length;
    for (let round = 0; this.inFlight.length > 0; round++) {
      await this.nextRound();
      for (let left = this.inFlight.length; left > 0; left--) {
        this.deliver();
        this.checkEnds(round, before);
        if (isDone?.()) return;
      }
    }
  }

  /** Lets a millisecond pass, so that each round of ticks or deliveries is a step of the debugger. */
  protected nextRound(): Promise<void> {
    return this.context.simulation.sleep(1);
  }

  /**
   * Fails the test if the nodes keep sending messages beyond `ROUNDS_MAX` or `MESSAGES_MAX`.
   * @param before the number of messages that had been sent before the first delivery round
   */
  private checkEnds(rounds: number, before: number): void {
    const count = this.sent.length - before;
    if (rounds !== ROUNDS_MAX && count <= MESSAGES_MAX) return;
    const sent = this.sent
      .slice(before)
      .map(({ from, msgType }) => ({ from: `node ${from}`, type: messageName(msgType) }));
    throw violation(
      'messages',
      `Expected the nodes to stop sending without ticks and proposals, found ${count} messages in ${rounds} ` +
        `rounds.\nThe messages: ${describeTraffic(sent)}.`,
    );
  }

  /** Ticks all nodes, or some, and delivers all messages after each tick. */
  async run(ticks: number, ids: readonly number[] = this.ids): Promise<void> {
    for (let i = 0; i < ticks; i++) {
      for (const id of ids) this.tick(id);
      await this.nextRound();
      await this.settle();
    }
  }

  /**
   * Makes a node the leader. This may take several campaigns: its term may be too low, and other nodes may refuse to
   * vote until their leader has been silent for an election timeout.
   */
  async elect(id: number): Promise<void> {
    const sent = this.sent.length;
    for (let attempt = 0; attempt < ATTEMPTS_MAX; attempt++) {
      this.campaign(id);
      await this.settle();
      if (this.status(id).role === 'leader') return;
      for (const other of this.ids) if (this.status(other).role !== 'leader') this.tick(other);
      // Drop the messages in flight, so that no other node wins an election in between.
      this.takeInFlight();
    }
    check(
      false,
      this.failedElection(id, sent),
      () => `Expected node ${id} to become leader. ${this.describeAttempts(id, sent)}\n${this.describe()}`,
      () => ({ actors: [`node ${id}`] }),
    );
  }

  /** The nodes whose last index or commit index is not `last`. */
  lagging(last: number): number[] {
    return this.ids.filter((id) => this.status(id).lastIndex !== last || this.status(id).commit !== last);
  }

  /** The lagging nodes come first, because a screen may have room for only one node. */
  describeLagging(last: number): string {
    const ids = new Set([...this.lagging(last), ...this.ids]);
    const lines = [...ids].map((id) => `  node ${describeStatus(this.status(id))}`);
    return [`Expected last index and commit index ${last} on all nodes, found:`, ...lines].join('\n');
  }

  /** @param since the number of messages that had been sent before the first campaign */
  private describeAttempts(id: number, since: number): string {
    const hasCampaigned = this.sent
      .slice(since)
      .some(({ from, msgType }) => from === id && msgType === MessageType.MsgRequestVote);
    if (hasCampaigned)
      return `It started up to ${ATTEMPTS_MAX} elections in which a majority could vote for it, and won none. Found:`;
    const { members, confState, log, pendingConfIndex, config } = this.driver(id).node.inspect();
    const configuration = config.jointConsensus
      ? describeConfState(confState)
      : `members ${members.join(', ') || 'none'}`;
    const change = config.changesMembers ? `, pendingConfIndex ${pendingConfIndex}` : '';
    return (
      `It did not campaign: \`campaign\` was called ${ATTEMPTS_MAX} times, and it sent no vote request. Its state: ` +
      `${configuration}; commit index ${log.committed}, applied ${log.applied}${change}. Found:`
    );
  }

  /**
   * The property that a node violates if it is not elected.
   * @param _since the number of messages that had been sent before its first campaign
   */
  protected failedElection(_id: number, _since: number): Property {
    return 'elected leader';
  }

  /** Makes a node a candidate without any votes of others. @returns its vote requests, which are not delivered */
  becomeCandidate(id: number): readonly Message[] {
    const { term } = this.status(id);
    for (let attempt = 0; attempt < ATTEMPTS_MAX; attempt++) {
      this.campaign(id);
      // With pre-vote, the node first needs responses from the others. They may refuse until their leader has been
      // silent for an election timeout.
      while (!this.isCandidate(id, term) && this.inFlight.length > 0) this.deliver();
      const requests = this.takeInFlight().filter(({ from }) => from === id);
      if (this.isCandidate(id, term)) return requests;
      for (const other of this.ids) if (this.status(other).role === 'follower') this.tick(other);
      this.takeInFlight();
    }
    check(
      false,
      'elections',
      () =>
        `Expected node ${id} to be a candidate in a term after ${term}, found: ` +
        `node ${describeStatus(this.status(id))}.`,
    );
  }

  private isCandidate(id: number, after: number): boolean {
    const { role, term } = this.status(id);
    return role === 'candidate' && term > after;
  }

  /**
   * Checks that a node's status has the expected fields.
   * @param about can decide whether a difference is unsafe. By default, `commitsWithoutMajority` decides
   */
  expect(id: number, expected: Partial<RaftStatus>, property: Property, when: string, about?: DescribeSubject): void {
    const differs = compareStatus(expected, this.status(id));
    check(
      differs === undefined,
      property,
      () => `${when}. Expected of node ${id}: ${differs!.expected}; found: ${differs!.found}.`,
      () => ({
        ...aboutStatus(expected, this.status(id)),
        unsafe: this.commitsWithoutMajority(id, expected),
        ...about?.(),
      }),
    );
  }

  /**
   * Whether a node has committed more than expected, and no majority of its members has that entry. A higher index
   * alone proves nothing: a leader may have appended an extra entry, or have caught up on a late commit.
   */
  commitsWithoutMajority(id: number, expected: Partial<RaftStatus>): boolean {
    const status = this.status(id);
    if (!commitsTooMuch(expected, status)) return false;
    const { commit, members } = status;
    const termOn = (member: number): number | undefined => {
      const { entries, snapshotIndex, snapshotTerm } = this.driver(member).node.inspect().log;
      return commit <= snapshotIndex ? snapshotTerm : entries[commit - snapshotIndex - 1]?.term;
    };
    const holders = members.filter((member) => this.has(member) && termOn(member) === termOn(id));
    return termOn(id) === undefined || 2 * holders.length <= members.length;
  }

  async restart(id: number): Promise<void> {
    await this.member(id).restart();
    this.show(id);
  }

  private actor(id: number): string {
    return this.has(id) ? this.member(id).actor : `node ${id}`;
  }

  private record<Kind extends EventKind>(id: number, kind: Kind, data: EventData[Kind]): void {
    this.context.simulation.record(this.actor(id), kind, data);
  }

  /** Records the status of a node if it has changed. */
  protected show(id: number): void {
    const { role, term, vote, leader, commit, applied, lastIndex } = this.status(id);
    const data = { role, term, vote, leader, commit, applied, lastIndex };
    const text = JSON.stringify(data);
    if (this.shown.get(id) !== text) {
      this.shown.set(id, text);
      this.record(id, 'status', data);
    }
    this.notes.get(id)?.show(() => {
      const state = this.driver(id).node.inspect();
      // Hide the stable index: this group handles no readies, so it never advances.
      return { ...describeState(state), stable: '', timer: describeTimer(state) };
    });
  }
}

/** The result of a proposal in a report: `returns 7@2`. */
export function entryResult({ index, term }: { readonly index: number; readonly term: number }): ResultNote {
  return returns(`${index}@${term}`);
}

export function tickCall(): CallNote {
  return { what: 'tick', method: 'tick' };
}

/** Copies a message, because the receiving node may keep references to its content. */
function copyOf(message: Message): Message {
  const entries = message.entries.map((entry) => ({ ...entry, data: dataOf(message, entry).slice() }));
  return { ...message, entries, snapshot: message.snapshot === undefined ? undefined : copySnapshot(message.snapshot) };
}

function dataOf(message: Message, entry: Entry): Uint8Array {
  const { data } = entry;
  if (typeof (data as Partial<Uint8Array> | undefined)?.slice !== 'function') throw wrongData(message, entry);
  return data;
}

function copySnapshot({ data, metadata }: Snapshot): Snapshot {
  const { index, term, confState } = metadata!;
  return { data: data.slice(), metadata: { index, term, confState: ConfState.fromPartial(confState!) } };
}

function dropsNothing(): boolean {
  return false;
}

function namesOf(ids: readonly number[]): string {
  return `${ids.length > 1 ? 'nodes' : 'node'} ${ids.join(', ')}`;
}
