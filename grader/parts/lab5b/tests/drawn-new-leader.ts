/**
 * Goal: whatever its log and its earlier terms were, a new leader gives no read an index below the first entry of its
 * own term. Method: one node of a random group leads several terms. In each, it gets random inputs while that entry is
 * not committed. The test does not check when rounds begin, because the lab page leaves that open.
 */
import type { RaftNode } from '#cluster/raft-node';
import { type Draws, drawnRuns } from '#grader/parts/scenarios/draws';
import { drawPadding } from '#grader/parts/scenarios/raft/drawn-padding';
import { drawStorage } from '#grader/parts/scenarios/raft/drawn-storage';
import {
  appendMessage,
  appendResponse,
  entriesOf,
  heartbeatResponse,
  repeated,
  vote,
} from '#grader/parts/scenarios/raft/fake-messages';
import {
  NODE_IDS,
  NodeAmongFakes,
  describeContext,
  describeRead,
  listFirst,
  readId,
  startRead,
} from '#grader/parts/scenarios/raft/node-among-fakes';
import { check } from '#harness/scenario/check';
import type { ScenarioContext } from '#harness/scenario/context';
import type { Property } from '#harness/verdict/property';
import { purpose } from '#harness/simulation/choices/choices';
import { bytesOf } from '#kit/bytes';
import { makeMessage } from '#kit/raft/message';
import { type Message, MessageType } from '#kit/wire/raft';
import { tickCall } from '#grader/parts/scenarios/raft/scripted-group';
import { quantity } from '#kit/quantity';

import { DrawnClock } from './drawn-clock';
import { READ_CONFIG } from './read-group';

const INPUTS = purpose('reads: drawn inputs of a new leader');
const RUNS = 8;
const TERMS = 3;
const STEPS = 12;
const PROPERTY: Property = 'reads of a new leader';

export function checkDrawnNewLeader(
  context: ScenarioContext,
  { hasLeases }: { readonly hasLeases: boolean },
): Promise<void> {
  return drawnRuns(context, INPUTS, RUNS, async (draws) => {
    const members = draws.some(NODE_IDS, draws.between(2, 5));
    const { electionTicks, lease } = new DrawnClock(draws);
    const settings = { electionTicks, heartbeatTicks: 1, lease: hasLeases ? lease : null };
    const config = { ...READ_CONFIG, ...settings, id: members[0]!, members };
    const leader = new NewLeader(await NodeAmongFakes.of(context, config, drawStorage(context, draws, members)), draws);
    for (const term of draws.steps('terms', TERMS)) {
      leader.elect();
      for (const _ of draws.steps(`term ${term} of run`, STEPS)) leader.step();
      if (!draws.oneIn(4)) leader.commitFirstEntry();
      leader.depose();
    }
  });
}

class NewLeader {
  /** The index of the first entry of the term. */
  private firstIndex = 0;
  private readCount = 0;
  /** The descriptions of the reads of this term that have no index yet. */
  private readonly waiting = new Map<string, Pick<Message, 'from' | 'context'>>();
  private heartbeats: Message[] = [];

  constructor(
    private readonly node: NodeAmongFakes,
    private readonly draws: Draws,
  ) {}

  elect(): void {
    const { node } = this;
    this.firstIndex = node.status(node.id).lastIndex + 1;
    this.heartbeats = [];
    this.waiting.clear();
    node.campaign(node.id);
    for (const from of node.peers) this.receive(vote({ from, to: node.id, term: node.state.term }));
    node.expect(node.id, { role: 'leader' }, 'elected leader', `All members have voted for node ${node.id}`);
  }

  /** Gives the leader an input that does not commit an entry. */
  step(): void {
    const { node, draws } = this;
    node.proposeMany(draws, 80);
    node.leadForLong(draws, 60);
    draws.oneOf([
      () => this.read(),
      () => this.read(),
      () => this.answerHeartbeats(),
      () => this.acknowledge(this.firstIndex - 1),
      () => node.propose(node.id, bytesOf('x')),
      () => this.applyAndCompact(),
    ])();
  }

  /** Commits the first entry of the term, but no later one. Then every read must get its index. */
  commitFirstEntry(): void {
    const { waiting } = this;
    this.acknowledge(this.firstIndex);
    if (this.draws.oneIn(2)) this.applyAndCompact();
    this.read();
    for (let round = 0; round < 3; round++) this.answerHeartbeats();
    check(
      waiting.size === 0,
      PROPERTY,
      () =>
        `${this.describe()}. All members have answered all its heartbeats. Expected an index for every read, found ` +
        `none for: ${listFirst([...waiting.values()].map(describeRead), '; ')}.`,
    );
  }

  /** Another member leads the next term, and appends entries. The node may have a round in flight. */
  depose(): void {
    const { node, draws } = this;
    this.read();
    const term = node.state.term + 1;
    const last = node.driver(node.id).node.lastEntry();
    const entries = entriesOf(repeated(term, draws.below(3)), last.index + 1);
    const commit = draws.between(node.state.log.committed, last.index + entries.length);
    node.step(node.id, appendMessage({ from: node.peers[0]!, to: node.id, term }, { ...last, entries, commit }));
    if (draws.oneIn(2)) this.applyAndCompact();
  }

  private read(): void {
    const { node } = this;
    const from = this.draws.oneOf([node.id, ...node.state.members]);
    const context = bytesOf(`read ${++this.readCount}`);
    this.waiting.set(readId({ from, context }), { from, context });
    if (from === node.id)
      this.call(`readIndex with ${describeContext({ context })}`, (raft) => raft.readIndex(context));
    else this.receive(makeMessage(MessageType.MsgReadIndex, node.id, { from, term: node.state.term, context }));

    const others = Array.from({ length: drawPadding(node.context, this.draws, 'other reads', 40) }, () => ({
      from,
      context: bytesOf(`read ${++this.readCount}`),
    }));
    if (others.length === 0) return;
    for (const other of others) this.waiting.set(readId(other), other);
    this.call(`${quantity(others.length, 'other read')} of node ${from}`, (raft) => {
      for (const other of others) startRead(raft, other);
    });
  }

  /** Ticks the leader, and answers all its heartbeats. */
  private answerHeartbeats(): void {
    const { node } = this;
    this.expectSafeIndexes(() => this.node.handle(tickCall, PROPERTY, (raft) => raft.tick()));
    for (const { to: from, term, context } of this.heartbeats.splice(0))
      this.receive({ ...heartbeatResponse({ from, to: node.id, term }), context });
  }

  private acknowledge(index: number): void {
    const { node } = this;
    for (const from of node.peers) this.receive(appendResponse({ from, to: node.id, term: node.state.term }, index));
  }

  private applyAndCompact(): void {
    const { node } = this;
    node.processReady();
    node.handle('compact', PROPERTY, (raft) => raft.compact(node.state.log.applied));
  }

  private receive(message: Message): void {
    this.expectSafeIndexes(() => this.node.receive(message, PROPERTY));
  }

  private call(what: string, action: (raft: RaftNode) => void): void {
    this.expectSafeIndexes(() => this.node.handle(what, PROPERTY, action));
  }

  /** Gives the node an input, and checks the reads that get their index. */
  private expectSafeIndexes(handle: () => readonly Message[]): void {
    const { node, firstIndex } = this;
    const { length } = node.state.reads.confirmed;
    const sent = handle();
    this.heartbeats.push(...sent.filter(({ msgType }) => msgType === MessageType.MsgHeartbeat));
    const own = node.state.reads.confirmed.slice(length).map((read) => ({ ...read, from: node.id }));
    const ofFollowers = sent
      .filter(({ msgType }) => msgType === MessageType.MsgReadIndexResp)
      .map((answer) => ({ ...answer, from: answer.to }));
    const isCommitted = node.state.log.committed >= firstIndex;
    for (const read of [...own, ...ofFollowers]) {
      const expected = isCommitted ? `at least the index ${firstIndex}` : 'no index yet';
      check(
        read.index >= firstIndex,
        PROPERTY,
        () => `${this.describe()}. Expected ${expected} for ${describeRead(read)}, found ${read.index}.`,
        // Earlier leaders can have committed every entry before the first one of this term.
        () => ({ unsafe: read.index < firstIndex - 1 }),
      );
      this.waiting.delete(readId(read));
    }
    node.flush();
  }

  private describe(): string {
    const { term, log } = this.node.state;
    const compacted = log.snapshotIndex === 0 ? '' : `, and its log is compacted up to entry ${log.snapshotIndex}`;
    return (
      `Node ${this.node.id} leads term ${term}, which begins with entry ${this.firstIndex}. ` +
      `Its commit index is ${log.committed}${compacted}`
    );
  }
}
