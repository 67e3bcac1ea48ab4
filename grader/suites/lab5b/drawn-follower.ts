/**
 * Goal: in every state and under any leader, a follower serves reads correctly and keeps its promise not to vote during
 * a lease. Method: one node of a random group gets random inputs. The test checks what it sends, which reads it
 * returns, and which messages it ignores.
 */
import { printDistinctly } from '#grader/scenarios/awkward-data';
import type { Draws } from '#grader/scenarios/draws';
import { addNode, removeNode } from '#grader/scenarios/raft/changes';
import { changeEntry, drawStorage } from '#grader/scenarios/raft/drawn-storage';
import {
  type Envelope,
  appendMessage,
  entriesOf,
  heartbeat,
  heartbeatResponse,
  repeated,
  storageWith,
  vote,
  voteRequest,
} from '#grader/scenarios/raft/fake-messages';
import {
  NODE_IDS,
  NodeAmongFakes,
  STRANGER,
  describeContext,
  drawnRuns,
} from '#grader/scenarios/raft/node-among-fakes';
import { loadCode } from '#grader/scenarios/raft/scripted-node';
import { check } from '#harness/scenario/check';
import type { ScenarioContext } from '#harness/scenario/context';
import type { Property } from '#harness/scenario/property';
import { purpose } from '#harness/simulation/choices/choices';
import { EMPTY_BYTES, equalBytes } from '#kit/bytes';
import { ascending } from '#kit/raft/conf-state';
import { TRANSFER_CONTEXT, contextOf } from '#kit/raft/context';
import { describeConfChange, makeMessage, messageName } from '#kit/raft/message';
import type { LeaseClock, ReadState } from '#kit/raft/reads';
import type { RaftState } from '#kit/raft/state';
import { type Message, MessageType } from '#kit/wire/raft';

import { DrawnClock, readContexts } from './drawn-clock';
import { READ_CONFIG } from './read-group';

const READS = purpose('reads: drawn inputs of a follower');
const PROMISES = purpose('promises: drawn inputs');
const RUNS = 12;
const STEPS = 120;

interface LeaseCode {
  ignoresForPromise(state: RaftState, message: Message): boolean;
}

/** Generates the random inputs that both follower tests share. */
class DrawnFollower {
  /** The nodes that have never been members. */
  private readonly unused: number[];

  /** @param group the members at the beginning, this node first. A new node does not know them yet */
  constructor(
    readonly node: NodeAmongFakes,
    private readonly group: readonly number[],
    private readonly draws: Draws,
    private readonly property: Property,
  ) {
    this.unused = NODE_IDS.filter((id) => !group.includes(id));
  }

  static async start(
    context: ScenarioContext,
    draws: Draws,
    property: Property,
    settings: Settings,
  ): Promise<DrawnFollower> {
    const group = draws.some(NODE_IDS, draws.between(2, 5));
    const isNew = draws.oneIn(5);
    const members = isNew ? [] : group;
    // With leases, `changesMembers` would need part 5a. The test itself then keeps a non-member from campaigning.
    const changesMembers = settings.lease === null;
    const config = { ...READ_CONFIG, ...settings, heartbeatTicks: 1, changesMembers, id: group[0]!, members };
    const storage = isNew ? storageWith([], { term: 2 }) : drawStorage(draws, group);
    return new DrawnFollower(await NodeAmongFakes.of(context, config, storage), group, draws, property);
  }

  /**
   * Draws a sender. It may be the node's leader, the candidate for which it has voted, or a new member whose addition
   * it has not applied.
   */
  anySender(): number {
    const { draws, node } = this;
    const from = draws.oneOf([node.state.leader, node.state.vote, STRANGER, 0, 0]);
    return from === 0 || from === node.id ? draws.oneOf(this.group.slice(1)) : from;
  }

  /** Changes a part of the node's state on which neither its reads nor its promise may depend. */
  changeState(): void {
    const append = (): void => this.append();
    this.draws.oneOf([
      append,
      append,
      append,
      () => this.giveVote(),
      () => this.changeMembers(),
      () => this.compact(),
      () => this.snapshot(),
    ])();
  }

  /** The envelope of a message from the current leader or a new one. */
  private fromLeader(): Envelope {
    const { id, state } = this.node;
    const { role, leader, term } = state;
    const isNew = role === 'leader' || this.draws.oneIn(5);
    return { from: isNew || leader === 0 ? this.anySender() : leader, to: id, term: isNew ? term + 1 : term };
  }

  /** Appends entries without committing them. The last one may be a membership change. */
  private append(): void {
    const { node, draws } = this;
    // A node without members gets its first entries with a snapshot.
    if (node.state.members.length === 0) return;
    const [envelope, last] = [this.fromLeader(), node.driver(node.id).node.lastEntry()];
    const entries = entriesOf(repeated(envelope.term, draws.between(1, 5)), last.index + 1);
    const added = draws.oneIn(3) ? this.unused.pop() : undefined;
    if (added !== undefined) entries.push(changeEntry(envelope.term, last.index + entries.length + 1, addNode(added)));
    node.receive(appendMessage(envelope, { ...last, entries }), this.property);
  }

  /** Delivers a snapshot, which stays pending until the next ready. */
  private snapshot(): void {
    const { node } = this;
    const { from, to, term } = this.fromLeader();
    const index = node.status(to).lastIndex + this.draws.between(1, 3);
    const metadata = { index, term, confState: { nodes: ascending(this.group) } };
    const snapshot = { data: EMPTY_BYTES, metadata };
    node.receive(makeMessage(MessageType.MsgSnapshot, to, { from, term, snapshot }), this.property);
  }

  private compact(): void {
    const { node } = this;
    node.processReady();
    node.handle('compact', this.property, (raft) => raft.compact(node.state.log.applied));
  }

  /** Asks for the node's vote in a transfer, against which no promise holds. Another node may then win that term. */
  private giveVote(): void {
    const { node } = this;
    const envelope = { from: this.anySender(), to: node.id, term: node.state.term + 1 };
    const request = voteRequest(envelope, node.driver(node.id).node.lastEntry());
    node.receive({ ...request, context: TRANSFER_CONTEXT }, this.property);
  }

  /** A follower applies the removal or addition of itself or another node. One other member always stays. */
  private changeMembers(): void {
    const { node } = this;
    const { role, members } = node.state;
    if (role !== 'follower' || members.length === 0) return;
    const id = this.draws.oneOf([node.id, node.id, ...this.group.slice(2)]);
    const change = members.includes(id) ? removeNode(id) : addNode(id);
    node.handle(`applyConfChange: ${describeConfChange(change)}`, this.property, (raft) =>
      raft.applyConfChange(change),
    );
  }

  /** Sends a heartbeat from the current leader or a new one, and checks that the response echoes its context. */
  heartbeat(): void {
    const { node, draws, property } = this;
    const { role, term, log } = node.state;
    const envelope = this.fromLeader();
    const commit = Math.min(node.status(node.id).lastIndex, log.committed + draws.below(3));
    const message = {
      ...heartbeat(envelope, commit),
      context: draws.oneIn(3) ? undefined : contextOf(draws.between(1, 12)),
    };
    const responses = node
      .receive(message, property)
      .filter(({ msgType }) => msgType === MessageType.MsgHeartbeatResponse);
    const [expected, found] = [describeContext(message), responses.map(describeContext).join(', ') || 'no response'];
    const what =
      `Node ${node.id}, a ${role} in term ${term}, receives a heartbeat of term ${envelope.term} from node ` +
      `${envelope.from}`;
    check(found === expected, property, () => `${what}. Expected one response with ${expected}, found: ${found}.`);
    node.expect(node.id, { role: 'follower', leader: envelope.from, term: envelope.term }, property, what);
  }

  isMember(): boolean {
    return this.node.state.members.includes(this.node.id);
  }

  /** Makes the node forget its leader, by campaigning or by entering a later term. */
  forgetLeader(): void {
    const { node } = this;
    if (this.isMember() && this.draws.oneIn(2)) node.campaign(node.id);
    else node.step(node.id, heartbeatResponse({ from: this.group[1]!, to: node.id, term: node.state.term + 1 }));
  }
}

interface Settings {
  readonly electionTicks: number;
  readonly lease: LeaseClock | null;
}

export function checkDrawnReads(
  context: ScenarioContext,
  property: Property,
  { hasLeases }: { readonly hasLeases: boolean },
): Promise<void> {
  return drawnRuns(context, READS, RUNS, async (draws) => {
    const { electionTicks, lease } = new DrawnClock(draws);
    const follower = await DrawnFollower.start(context, draws, property, {
      electionTicks,
      lease: hasLeases ? lease : null,
    });
    const reads = new FollowerReads(follower.node, draws, property);
    const ofReads = [() => reads.ask(), () => reads.receiveIndex(), () => reads.take()];
    const inputs = [
      ...ofReads,
      ...ofReads,
      () => follower.heartbeat(),
      () => follower.heartbeat(),
      () => follower.node.processReady(),
      () => follower.changeState(),
      () => follower.changeState(),
    ];
    for (let step = 0; step < STEPS; step++) {
      if (draws.oneIn(20)) follower.forgetLeader();
      else draws.oneOf(inputs)();
    }
  });
}

class FollowerReads {
  /** The contexts of the reads that have no index yet. */
  private readonly asked: Uint8Array[] = [];
  private confirmed: ReadState[] = [];

  constructor(
    private readonly node: NodeAmongFakes,
    private readonly draws: Draws,
    private readonly property: Property,
  ) {}

  /**
   * Starts a new read, or repeats one whose request to the leader was lost. A context is reused after its read was
   * answered.
   */
  ask(): void {
    const { node, asked, property } = this;
    const free = readContexts().filter((context) => !this.confirmed.some((read) => equalBytes(read.context, context)));
    if (free.length === 0) return;
    const context = this.draws.oneOf(free);
    const { role, leader } = node.state;
    // A node need not repeat a request that is still queued.
    const isRepeated = asked.some((other) => equalBytes(other, context));
    if (isRepeated) node.flush();
    const sent = node.handle(`readIndex ${printDistinctly(context)}`, property, (raft) => raft.readIndex(context));
    const describe = (message: Message): string =>
      `${MessageType[message.msgType]} to node ${message.to} with ${describeContext(message)}`;
    const expected = leader === 0 ? 'no message' : describe(makeMessage(MessageType.MsgReadIndex, leader, { context }));
    const found = sent.map(describe).join('; ') || 'no message';
    const what = `Node ${node.id}, a ${role} ${leader === 0 ? 'without a leader' : `of node ${leader}`}, wants to read`;
    check(found === expected, property, () => `${what}. Expected: ${expected}; found: ${found}.`);
    if (leader !== 0 && !isRepeated) asked.push(context);
  }

  /**
   * Delivers a read index from the leader. It can be below the applied index, above the commit index, or beyond the end
   * of the log.
   */
  receiveIndex(): void {
    const { node, draws, asked } = this;
    const { leader, term, log } = node.state;
    if (leader === 0 || asked.length === 0) return;
    const [context] = asked.splice(draws.below(asked.length), 1) as [Uint8Array];
    const index = draws.oneIn(10)
      ? node.status(node.id).lastIndex + 1
      : Math.max(1, log.applied + draws.between(-2, 4));
    const commit = log.committed;
    node.receive(
      makeMessage(MessageType.MsgReadIndexResp, node.id, { from: leader, term, index, context }),
      this.property,
    );
    const what =
      `Node ${node.id} receives ${index} as the index of a read. ` +
      'That does not tell whether its own entries match those of the leader';
    node.expect(node.id, { commit }, this.property, what);
    this.confirmed.push({ index, context });
  }

  take(): void {
    const { node, confirmed } = this;
    const { applied } = node.state.log;
    const isInstalling = node.state.pendingSnapshot !== undefined;
    const isReadable = ({ index }: ReadState): boolean => !isInstalling && index <= applied;
    let contexts: readonly Uint8Array[] = [];
    node.handle('takeReadable', this.property, (raft) => (contexts = raft.takeReadable()));
    const readable = confirmed.filter(isReadable).map(({ context }) => context);
    const [expected, found] = [readable, contexts].map((each) => each.map(printDistinctly).join(', ') || 'none');
    const known = confirmed.map(({ index, context }) => `${printDistinctly(context)} at ${index}`).join(', ') || 'none';
    const what =
      `Node ${node.id} has ${isInstalling ? 'not yet installed its snapshot of' : 'applied'} entry ${applied}. ` +
      `Its reads with an index, in the order of their arrival: ${known}`;
    check(
      found === expected,
      this.property,
      () => `${what}. Expected from takeReadable: ${expected}; found: ${found}.`,
    );
    this.confirmed = confirmed.filter((read) => !isReadable(read));
  }
}

const REQUESTS = [MessageType.MsgRequestVote, MessageType.MsgPreVote];
const OTHER_MESSAGES = [
  MessageType.MsgRequestVoteResponse,
  MessageType.MsgPreVoteResp,
  MessageType.MsgAppend,
  MessageType.MsgHeartbeat,
  MessageType.MsgSnapshot,
  MessageType.MsgTimeoutNow,
  MessageType.MsgReadIndexResp,
];

/**
 * Checks that a follower keeps its promise not to vote while the leader may hold a lease. The test calls
 * `ignoresForPromise` directly, because delivering pre-vote requests would need lab5a.
 */
export function checkDrawnPromises(context: ScenarioContext, property: Property): Promise<void> {
  return drawnRuns(context, PROMISES, RUNS, async (draws) => {
    const { ignoresForPromise } = (await loadCode(context)).load<LeaseCode>('#labs/lab5b/lease');
    const clock = new DrawnClock(draws);
    const follower = await DrawnFollower.start(context, draws, property, {
      electionTicks: clock.electionTicks,
      lease: clock.lease,
    });
    const { node } = follower;
    let promisedAt = clock.ms;
    const answerHeartbeat = (): void => {
      follower.heartbeat();
      promisedAt = clock.ms;
    };
    const wait = (): void => {
      const end = promisedAt + clock.promiseMs;
      clock.ms = Math.max(clock.ms, draws.oneOf([clock.ms + 1, clock.ms + 3, end - 0.5, end]));
    };
    const win = (): void =>
      node.peers.forEach((from) => node.step(node.id, vote({ from, to: node.id, term: node.state.term })));
    const change = (): void => follower.changeState();
    const forget = (): void => follower.forgetLeader();
    const tick = (): void => node.tick(node.id, follower.isMember() ? 1 : 0);
    const inputs = [answerHeartbeat, answerHeartbeat, wait, wait, wait, win, forget, tick, change, change, change];
    for (let step = 0; step < STEPS; step++) {
      if (draws.oneIn(STEPS)) {
        node.processReady();
        await node.restart(node.id);
        promisedAt = clock.ms;
      }
      const message = drawMessage(follower, draws);
      const isRequest = REQUESTS.includes(message.msgType) && message.context !== TRANSFER_CONTEXT;
      const expected = isRequest && clock.ms < promisedAt + clock.promiseMs;
      const found = ignoresForPromise(node.state, message);
      check(found === expected, property, () => {
        const { role, term, vote: voted, members } = node.state;
        const elapsedMs = clock.ms - promisedAt;
        const promise = `Node ${node.id} started or answered a heartbeat ${elapsedMs} ms ago. ${clock.describe()}`;
        const arrival =
          `Node ${message.from} sends it a ${messageName(message.msgType)} message of term ${message.term} with ` +
          `${describeContext(message)}`;
        return (
          `${promise}. It is a ${role} in term ${term}, has voted for ${voted === 0 ? 'no node' : `node ${voted}`}, ` +
          `and the members are ${members.join(', ') || 'unknown'}. ${arrival}. ` +
          `Expected ${expected} from ignoresForPromise, found ${found}.`
        );
      });
      draws.oneOf(inputs)();
      node.flush();
    }
  });
}

/**
 * Draws a message for the follower. It may carry the follower's current term, because the follower may have entered
 * that term after it promised not to vote.
 */
function drawMessage(follower: DrawnFollower, draws: Draws): Message {
  const { id, state } = follower.node;
  const msgType = draws.oneOf(draws.oneIn(4) ? OTHER_MESSAGES : REQUESTS);
  const ofVotes = [undefined, undefined, undefined, TRANSFER_CONTEXT, TRANSFER_CONTEXT.slice(0, -1)];
  const context = msgType === MessageType.MsgRequestVote ? draws.oneOf(ofVotes) : contextOf(7);
  const term = state.term + draws.below(3);
  const own = follower.node.driver(id).node.lastEntry();
  const log = draws.oneOf([{ index: 0, logTerm: 0 }, own, { index: own.index + 5, logTerm: state.term }]);
  return makeMessage(msgType, id, { from: follower.anySender(), term, ...log, context });
}
