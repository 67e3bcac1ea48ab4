/**
 * Goal: in any order of events, a leader gives each read its index at the right time. Method: the leader of a random
 * group gets random inputs: reads of all members, responses of all rounds, ticks, commits, compactions, membership
 * changes, transfers and new terms. After each input, the reads that got an index are compared with a model. The clock
 * skips the times at which a correct lease may or may not be valid.
 */
import type { RaftNode } from '#cluster/raft-node';
import { printDistinctly } from '#grader/parts/scenarios/awkward-data';
import { type Draws, drawnRuns } from '#grader/parts/scenarios/draws';
import { addNode, removeNode } from '#grader/parts/scenarios/raft/changes';
import { drawPadding } from '#grader/parts/scenarios/raft/drawn-padding';
import { drawStorage } from '#grader/parts/scenarios/raft/drawn-storage';
import { appendResponse, heartbeatResponse, vote } from '#grader/parts/scenarios/raft/fake-messages';
import {
  NODE_IDS,
  NodeAmongFakes,
  STRANGER,
  describeContext,
  describeRead,
  listFirst,
  readId,
  startRead,
} from '#grader/parts/scenarios/raft/node-among-fakes';
import { equalValues } from '#harness/checkers/difference';
import { check } from '#harness/scenario/check';
import type { ScenarioContext } from '#harness/scenario/context';
import type { Property } from '#harness/verdict/property';
import { purpose } from '#harness/simulation/choices/choices';
import { bytesOf, concatBytes, equalBytes } from '#kit/bytes';
import { hasContext } from '#kit/raft/context';
import { describeConfChange, makeMessage } from '#kit/raft/message';
import type { ReadRequest } from '#kit/raft/reads';
import { type Message, MessageType } from '#kit/wire/raft';
import { tickCall } from '#grader/parts/scenarios/raft/scripted-group';
import { MANY } from '#harness/scenario/padding';
import { quantity } from '#kit/quantity';

import { DrawnClock, readContexts } from './drawn-clock';
import { describeTiming, reliableLeaseMs } from './durations';
import { READ_CONFIG } from './read-group';

const INPUTS = purpose('reads: drawn inputs of a leader');
const RUNS = 20;
const STEPS = 120;

export interface LeaderFeatures {
  readonly hasLeases: boolean;
  /** Whether the inputs include membership changes and transfers. Combined with leases, these need part 5a. */
  readonly changesMembers: boolean;
}

export function checkDrawnLeader(
  context: ScenarioContext,
  property: Property,
  features: LeaderFeatures,
): Promise<void> {
  const { hasLeases, changesMembers } = features;
  return drawnRuns(context, INPUTS, RUNS, async (draws) => {
    const members = draws.some(NODE_IDS, draws.between(1, 6));
    const clock = new DrawnClock(draws);
    const config = {
      ...READ_CONFIG,
      id: members[0]!,
      members,
      electionTicks: clock.electionTicks,
      heartbeatTicks: draws.between(1, 3),
      changesMembers,
      lease: hasLeases ? clock.lease : null,
      preVote: hasLeases && changesMembers ? 'answers' : 'none',
    } as const;
    const leader = new DrawnLeader(
      await NodeAmongFakes.of(context, config, drawStorage(context, draws, members)),
      draws,
      clock,
      property,
    );
    leader.elect();
    for (const _ of draws.steps('inputs of leader', STEPS)) leader.step();
  });
}

interface Round {
  readonly reads: readonly Read[];
  /** The members when the round began. */
  readonly members: readonly number[];
  readonly beganAt: number;
  readonly answered: Set<number>;
  /** The context that the heartbeats of this round carry; `undefined` if the leader is the only member. */
  context?: Uint8Array | undefined;
}

/** A read that needs an index of at least `indexMin`, the commit index at its arrival. */
interface Read extends ReadRequest {
  readonly indexMin: number;
}

class DrawnLeader {
  private waiting: Read[] = [];
  private round: Round | undefined;
  /** The start time of the last completed round, from which the lease is measured. */
  private leaseBeganAt = -Infinity;
  private hasTransferred = false;
  private otherReads = 0;
  /** The heartbeats of all rounds of this term. */
  private heartbeats: Message[] = [];
  /** The nodes that have never been members. */
  private readonly unused: number[];
  /** A lease is still valid this many milliseconds after the start of the round that granted it. */
  private readonly leaseLastsMs: number;

  constructor(
    private readonly node: NodeAmongFakes,
    private readonly draws: Draws,
    private readonly clock: DrawnClock,
    private readonly property: Property,
  ) {
    this.unused = NODE_IDS.filter((id) => !node.state.members.includes(id));
    this.leaseLastsMs = reliableLeaseMs(node.member(node.id), clock);
  }

  elect(): void {
    const { node } = this;
    node.campaign(node.id);
    for (const from of node.peers) node.step(node.id, vote({ from, to: node.id, term: node.state.term }));
    node.expect(node.id, { role: 'leader' }, 'elected leader', `All members have voted for node ${node.id}`);
    this.replicate();
  }

  step(): void {
    const { node, draws } = this;
    const [read, respond, wait] = [() => this.read(), () => this.respond(), () => this.wait()];
    const inputs = [
      read,
      read,
      read,
      respond,
      respond,
      respond,
      respond,
      wait,
      wait,
      () => this.tick(),
      () => this.write(),
      () => this.apply(),
    ];
    if (node.state.config.changesMembers) inputs.push(() => (draws.oneIn(6) ? this.transfer() : this.changeMembers()));
    if (this.unanswered().length === 0 && draws.oneIn(15)) this.leadLaterTerm();
    if (drawPadding(node.context, draws, 'long phases', 200) > 0) this.waitForLong();
    if (this.unanswered().length < MANY) this.readMany(drawPadding(node.context, draws, 'other reads', 150));
    draws.oneOf(inputs)();
    if (draws.oneIn(2)) node.flush();
  }

  /**
   * Deposes the leader and elects it again. The lab page lets a node keep its waiting reads and its lease, so this
   * happens only when it has neither.
   */
  private leadLaterTerm(): void {
    const { node } = this;
    if (node.peers.length === 0) return;
    this.waitUntil(this.leaseBeganAt + this.clock.leaseOverMs);
    node.step(node.id, heartbeatResponse({ from: node.peers[0]!, to: node.id, term: node.state.term + 1 }));
    this.hasTransferred = false;
    this.heartbeats = [];
    this.elect();
  }

  /** Starts a read. A node reuses a context only after the earlier read with it was answered. */
  private read(): void {
    const { node, draws } = this;
    const from = draws.oneOf([node.id, ...node.state.members]);
    const own = from === node.id ? node.state.reads.confirmed : [];
    const used = [...this.unanswered().filter((read) => read.from === from), ...own];
    const free = readContexts().filter((context) => !used.some((read) => equalBytes(read.context, context)));
    if (free.length === 0) return;
    const context = draws.oneOf(free);
    this.waiting.push({ from, context, indexMin: node.state.log.committed });
    if (from === node.id) this.call(`readIndex ${printDistinctly(context)}`, (raft) => raft.readIndex(context));
    else this.receive(makeMessage(MessageType.MsgReadIndex, node.id, { from, term: node.state.term, context }));
  }

  /** Starts many reads of one or two members. The first is an event of its own, because it may begin a round. */
  private readMany(count: number): void {
    if (count === 0) return;
    const { node, draws } = this;
    const readers = [draws.oneOf(node.state.members), draws.oneOf([node.id, ...node.state.members])];
    const reads = Array.from({ length: 1 + count }, (_, i) => this.newRead(readers[i % 2]!));
    for (const batch of [reads.slice(0, 1), reads.slice(1)]) {
      this.waiting.push(...batch);
      this.call(`${quantity(batch.length, 'read')} of the nodes ${[...new Set(readers)].join(', ')}`, (raft) => {
        for (const read of batch) startRead(raft, read);
      });
    }
  }

  /** Its context is not valid UTF-8, so all these contexts are equal as texts. */
  private newRead(from: number): Read {
    const number = ++this.otherReads;
    const context = Uint8Array.of(18, 12, 6, 0).map((shift) => 0x80 + ((number >> shift) % 64));
    return { from, context, indexMin: this.node.state.log.committed };
  }

  /** Many ticks pass, which change nothing. Or, if no read waits, all members answer many rounds. */
  private waitForLong(): void {
    const { node, draws } = this;
    if (this.unanswered().length > 0 || node.state.config.lease !== null) return node.leadForLong(draws, 1);
    const rounds = drawPadding(node.context, draws, 'rounds', 1);
    node.flush();
    node.repeat(node.id, `${quantity(rounds, 'round')}, with one read each`, rounds, (raft) => {
      startRead(raft, this.newRead(node.peers[0] ?? node.id));
      for (const { to: from, term, context } of raft.takeMessages())
        if (from !== node.id) raft.stepExpedited({ ...heartbeatResponse({ from, to: node.id, term }), context });
      raft.takeMessages();
    });
  }

  /** Delivers a heartbeat response, usually to a recent heartbeat. Its sender may have been removed. */
  private respond(): void {
    const { node, draws, heartbeats, round } = this;
    if (heartbeats.length === 0) return;
    const { to: from, context } = draws.oneOf(heartbeats.slice(draws.oneIn(4) ? 0 : -Math.max(1, node.peers.length)));
    const others = [
      { from: STRANGER },
      { context: undefined },
      { context: context!.slice(0, -1) },
      { context: concatBytes(context!, bytesOf('0')) },
    ];
    const response = { ...heartbeatResponse({ from, to: node.id, term: node.state.term }), context };
    const sent = draws.oneIn(6) ? { ...response, ...draws.oneOf(others) } : response;
    if (round?.context !== undefined && hasContext(sent, round.context)) round.answered.add(sent.from);
    this.receive(sent);
  }

  private wait(): void {
    const { clock, draws } = this;
    const beganAt = this.round?.beganAt ?? this.leaseBeganAt;
    const times = [
      clock.ms + 1,
      clock.ms + clock.lease.tickMs,
      beganAt + this.leaseLastsMs,
      beganAt + clock.leaseOverMs,
    ];
    this.waitUntil(draws.oneOf(times));
  }

  private waitUntil(ms: number): void {
    const { clock } = this;
    clock.ms = Math.max(clock.ms, ms);
    for (const beganAt of [this.leaseBeganAt, this.round?.beganAt ?? -Infinity])
      if (clock.ms > beganAt + this.leaseLastsMs) clock.ms = Math.max(clock.ms, beganAt + clock.leaseOverMs);
  }

  /**
   * Ticks the leader. Before a quorum check, all peers send heartbeat responses without a context. These keep the
   * leader in office, but confirm no reads.
   */
  private tick(): void {
    const { node } = this;
    const { electionElapsed, config, term } = node.state;
    if (electionElapsed + 1 >= config.electionTicks)
      for (const from of node.peers) this.receive(heartbeatResponse({ from, to: node.id, term }));
    this.compare('tick', () => node.handle(tickCall, this.property, (raft) => raft.tick()));
  }

  private write(): void {
    const { node } = this;
    if (node.state.transferTarget !== 0) return this.tick();
    node.propose(node.id, bytesOf('x'));
    node.proposeMany(this.draws, 25);
    if (!this.draws.oneIn(3)) this.replicate();
  }

  /** Lets a majority acknowledge the whole log. The other members fall behind, or are still probed. */
  private replicate(): void {
    const { node, draws } = this;
    const { term, lastIndex } = node.status(node.id);
    const count = draws.between(Math.floor(node.state.members.length / 2), node.peers.length);
    for (const from of draws.some(node.peers, count))
      this.receive(appendResponse({ from, to: node.id, term }, lastIndex));
  }

  /** The host applies what is committed, answers its reads, and perhaps compacts the log. */
  private apply(): void {
    const { node } = this;
    node.processReady();
    node.handle('takeReadable', this.property, (raft) => raft.takeReadable());
    if (this.draws.oneIn(2)) node.handle('compact', this.property, (raft) => raft.compact(node.state.log.applied));
  }

  /**
   * Changes the members. The lab page does not say whether a lease survives a change, or whether a removed node gets an
   * answer, so neither is tested.
   */
  private changeMembers(): void {
    const { node, draws } = this;
    const removable = node.peers.filter((peer) => !this.unanswered().some(({ from }) => from === peer));
    const added = removable.length === 0 || draws.oneIn(2) ? this.unused.pop() : undefined;
    if (added === undefined && removable.length === 0) return;
    const change = added === undefined ? removeNode(draws.oneOf(removable)) : addNode(added);
    this.waitUntil(this.leaseBeganAt + this.clock.leaseOverMs);
    node.handle(`applyConfChange: ${describeConfChange(change)}`, this.property, (raft) =>
      raft.applyConfChange(change),
    );
    // After a member is removed, the responses so far may be a majority for the current heartbeat round. The leader
    // notices this at its next event: a tick, or one more response. With that response, the number of responses passes
    // the quorum without ever being equal to it.
    const { round } = this;
    const from = node.peers.find((peer) => this.isAwaited(peer));
    if (round === undefined || from === undefined || draws.oneIn(3)) return this.tick();
    round.answered.add(from);
    this.receive({ ...heartbeatResponse({ from, to: node.id, term: node.state.term }), context: round.context });
  }

  /** Whether a node has received a heartbeat of the round in flight, and has not responded. */
  private isAwaited(peer: number): boolean {
    const { round, heartbeats } = this;
    if (round?.context === undefined || round.answered.has(peer)) return false;
    return heartbeats.some((heartbeat) => heartbeat.to === peer && hasContext(heartbeat, round.context!));
  }

  private transfer(): void {
    if (this.node.peers.length === 0) return;
    const target = this.draws.oneOf(this.node.peers);
    this.hasTransferred = true;
    this.call(`transferLeader to node ${target}`, (raft) => raft.transferLeader(target));
  }

  private receive(message: Message): void {
    const what = `a ${MessageType[message.msgType]} of node ${message.from} with ${describeContext(message)}`;
    this.compare(what, () => this.node.receive(message, this.property));
  }

  private call(what: string, action: (raft: RaftNode) => void): void {
    this.compare(what, () => this.node.handle(what, this.property, action));
  }

  /** Gives an event to both the node and the model, and compares the results. */
  private compare(event: string, handle: () => readonly Message[]): void {
    const { node, round: before } = this;
    const { length } = node.state.reads.confirmed;
    const sent = handle();
    const situation = this.describe(event);
    const own = node.state.reads.confirmed.slice(length).map((read) => ({ ...read, from: node.id }));
    const ofFollowers = sent
      .filter(({ msgType }) => msgType === MessageType.MsgReadIndexResp)
      .map((answer) => ({ ...answer, from: answer.to }));
    this.expectIndexes(this.continueReads(), [...own, ...ofFollowers], situation);
    this.expectHeartbeats(
      before,
      sent.filter(({ msgType }) => msgType === MessageType.MsgHeartbeat),
      situation,
    );
  }

  /** Advances the model, and returns the reads that must get their index now. */
  private continueReads(): readonly Read[] {
    const { id, state } = this.node;
    const due = this.endRound();
    if (this.hasLease()) return [...due, ...this.waiting.splice(0)];
    if (this.round !== undefined || this.waiting.length === 0) return due;
    const members = [...state.members];
    this.round = { reads: this.waiting.splice(0), members, beganAt: this.clock.ms, answered: new Set([id]) };
    return [...due, ...this.endRound()];
  }

  private endRound(): readonly Read[] {
    const { round } = this;
    const { members } = this.node.state;
    if (round === undefined || 2 * members.filter((member) => round.answered.has(member)).length <= members.length)
      return [];
    this.round = undefined;
    this.leaseBeganAt = round.beganAt;
    return round.reads;
  }

  private hasLease(): boolean {
    return (
      this.node.state.config.lease !== null &&
      !this.hasTransferred &&
      this.clock.ms <= this.leaseBeganAt + this.leaseLastsMs
    );
  }

  private expectIndexes(
    due: readonly Read[],
    given: readonly (Reader & { readonly index: number })[],
    situation: () => string,
  ): void {
    const print = (reads: readonly Reader[]): string => listFirst(reads.map(describeRead).sort(), '; ') || 'no read';
    const indexes = new Map(given.map((read) => [readId(read), read.index]));
    check(
      given.length === due.length && due.every((read) => indexes.has(readId(read))),
      this.property,
      () => `${situation()}. Expected an index now for: ${print(due)}. Found one for: ${print(given)}.`,
      () => ({ unsafe: given.length > due.length && given.some((read) => this.needsProof(read)) }),
    );
    const { committed } = this.node.state.log;
    for (const read of due) {
      const index = indexes.get(readId(read))!;
      const range =
        read.indexMin === committed
          ? `the commit index ${committed}`
          : `an index from ${read.indexMin} to ${committed}`;
      check(
        read.indexMin <= index && index <= committed,
        this.property,
        () => `${situation()}. Expected ${range} for ${describeRead(read)}, found ${index}.`,
        () => ({ unsafe: index < read.indexMin }),
      );
    }
  }

  /**
   * Whether neither a round nor a lease has confirmed a read yet. If the members have changed during the round, this is
   * unknown, because a majority of the former members is a proof too.
   */
  private needsProof(read: Reader): boolean {
    const { round, node } = this;
    if (round !== undefined && !equalValues(round.members, node.state.members)) return false;
    return this.unanswered().some((other) => readId(other) === readId(read));
  }

  /**
   * Checks the heartbeats. A new round sends a new context to all other members; heartbeats during a round repeat its
   * context.
   */
  private expectHeartbeats(before: Round | undefined, sent: readonly Message[], situation: () => string): void {
    const { round, node } = this;
    if (round === undefined) return;
    if (round !== before) {
      const { context } = sent.at(-1) ?? {};
      const isNew = context !== undefined && !this.heartbeats.some((heartbeat) => hasContext(heartbeat, context));
      const missing = node.peers.filter(
        (peer) => !isNew || !sent.some((heartbeat) => heartbeat.to === peer && hasContext(heartbeat, context)),
      );
      check(
        missing.length === 0,
        this.property,
        () =>
          `${situation()}. Expected a new round, found no heartbeat with a new context to the nodes ` +
          `${missing.join(', ')}.`,
      );
      round.context = context;
    }
    const [wrong] = round === before ? sent.filter((heartbeat) => !hasContext(heartbeat, round.context!)) : [];
    check(
      wrong === undefined,
      this.property,
      () =>
        `${situation()}. Expected heartbeats with the ${describeContext(round)}, found one with ` +
        `${describeContext(wrong!)}.`,
    );
    this.heartbeats.push(...sent.filter((heartbeat) => hasContext(heartbeat, round.context!)));
  }

  private unanswered(): readonly ReadRequest[] {
    return [...(this.round?.reads ?? []), ...this.waiting];
  }

  /** Captures the model's state before an event. The text is built lazily, only on failure. */
  private describe(event: string): () => string {
    const { node, round, clock, leaseBeganAt, hasTransferred } = this;
    const ago = (ms: number): string => `${(clock.ms - ms).toFixed(2)} ms ago`;
    return () => {
      const { members, config } = node.state;
      const answered = [...(round?.answered ?? [])].join(', ');
      const sentences = [
        `Node ${node.id} leads the members ${members.join(', ')}, and handles: ${event}`,
        round === undefined
          ? 'No round was in flight'
          : `In the round with the ${describeContext(round)}, the nodes ${answered || 'none'} have answered`,
      ];
      if (config.lease !== null) {
        sentences.push(
          `${describeTiming(clock)}, so the lease still lasts after ${this.leaseLastsMs} ms and is over after ` +
            `${clock.leaseOverMs.toFixed(2)} ms`,
        );
        if (round !== undefined) sentences.push(`The round began ${ago(round.beganAt)}`);
        if (leaseBeganAt > -Infinity) sentences.push(`The last round that has ended began ${ago(leaseBeganAt)}`);
      }
      return [...sentences, ...(hasTransferred ? ['The leader has begun a transfer in this term'] : [])].join('. ');
    };
  }
}

type Reader = Pick<Message, 'from' | 'context'>;
