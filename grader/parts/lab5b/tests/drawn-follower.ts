/** A follower of a random group, and the random inputs that the tests of its reads and of its promises share. */
import type { Draws } from '#grader/parts/scenarios/draws';
import { addNode, removeNode } from '#grader/parts/scenarios/raft/changes';
import { drawPadding, fillerEntries } from '#grader/parts/scenarios/raft/drawn-padding';
import { changeEntry, commitBeforeChange, drawStorage } from '#grader/parts/scenarios/raft/drawn-storage';
import {
  type Envelope,
  appendMessage,
  entriesOf,
  heartbeat,
  heartbeatResponse,
  repeated,
  storageWith,
  voteRequest,
} from '#grader/parts/scenarios/raft/fake-messages';
import { NODE_IDS, NodeAmongFakes, STRANGER, describeContext } from '#grader/parts/scenarios/raft/node-among-fakes';
import { checkSame } from '#harness/scenario/check';
import type { ScenarioContext } from '#harness/scenario/context';
import type { Property } from '#harness/verdict/property';
import { EMPTY_BYTES } from '#kit/bytes';
import { ascending } from '#kit/raft/conf-state';
import { TRANSFER_CONTEXT, contextOf } from '#kit/raft/context';
import { describeConfChange, makeMessage } from '#kit/raft/message';
import type { LeaseClock } from '#kit/raft/reads';
import { MessageType } from '#kit/wire/raft';

import { READ_CONFIG } from './read-group';

export class DrawnFollower {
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
    const storage = isNew ? storageWith([], { term: 2 }) : drawStorage(context, draws, group);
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
    const count = drawPadding(node.context, draws, 'entries of an append', 10);
    entries.push(...fillerEntries(envelope.term, last.index + entries.length + 1, count));
    const added = draws.oneIn(3) ? this.unused.pop() : undefined;
    if (added !== undefined) entries.push(changeEntry(envelope.term, last.index + entries.length + 1, addNode(added)));
    const commit = added === undefined ? 0 : commitBeforeChange(node.state.log);
    node.receive(appendMessage(envelope, { ...last, entries, commit }), this.property);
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
    if (this.isMember() && drawPadding(node.context, draws, 'long phases', 50) > 0) node.followForLong(draws, envelope);
    const newlyCommitted = draws.below(3) + drawPadding(node.context, draws, 'committed entries', 3);
    const commit = Math.min(node.status(node.id).lastIndex, log.committed + newlyCommitted);
    const message = {
      ...heartbeat(envelope, commit),
      context: draws.oneIn(3) ? undefined : contextOf(draws.between(1, 12)),
    };
    const responses = node
      .receive(message, property)
      .filter(({ msgType }) => msgType === MessageType.MsgHeartbeatResponse);
    const what =
      `Node ${node.id}, a ${role} in term ${term}, receives a heartbeat of term ${envelope.term} from node ` +
      `${envelope.from}`;
    checkSame(
      responses.map(({ context }) => context),
      [message.context],
      property,
      {
        print: (contexts) => contexts.map((context) => describeContext({ context })).join(', ') || 'no response',
        message: (expected, found) => `${what}. Expected one response with ${expected}, found: ${found}.`,
      },
    );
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
