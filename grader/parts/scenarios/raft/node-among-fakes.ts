/**
 * Tests one node of the solution. The test fakes all other nodes, so it can freely choose their number, ids and
 * messages.
 */
import type { RaftNode } from '#cluster/raft-node';
import { printDistinctly } from '#grader/parts/scenarios/awkward-data';
import type { Draws } from '#grader/parts/scenarios/draws';
import { checkSame } from '#harness/scenario/check';
import type { ScenarioContext } from '#harness/scenario/context';
import { MANY, padding } from '#harness/scenario/padding';
import type { Property } from '#harness/verdict/property';
import { fakeMessageCall } from '#harness/trace/describe-ready';
import { copyBytes, toHex } from '#kit/bytes';
import { makeMessage, messageName } from '#kit/raft/message';
import type { ReadRequest } from '#kit/raft/reads';
import type { RaftState } from '#kit/raft/state';
import type { MemoryRaftStorage } from '#kit/raft/storage';
import { type Message, MessageType } from '#kit/wire/raft';
import type { CallNote } from '#harness/trace/facts';
import { quantity } from '#kit/quantity';

import { drawPadding, largeFiller } from './drawn-padding';
import { type Envelope, heartbeat, heartbeatResponse } from './fake-messages';
import { ScriptedGroup, tickCall } from './scripted-group';
import { type MemberConfig, ScriptedMember } from './scripted-member';

/** Node ids with gaps, whose numeric order differs from their order as strings. */
export const NODE_IDS: readonly number[] = [1, 2, 3, 5, 9, 10, 11, 20, 33, 100];

/** A node that is never a member. */
export const STRANGER = 7;

const LISTED_MAX = 16;

/** Limits of the repetitions times the length of the log. Even the reference searches a follower's log at each tick. */
const LEADER_WORK_MAX = 3_000_000;
const FOLLOWER_WORK_MAX = 100_000;

/** One of this many long phases has the whole padding, and the others have `MANY` repetitions. */
const LONGEST_ONE_IN = 8;

/** The size of each of many proposals, except for one large one. */
const PROPOSAL_BYTES = 1_000;

/**
 * One real node whose peers are fake. Its outgoing messages stay queued until the test calls `flush`, as with a busy
 * host.
 */
export class NodeAmongFakes extends ScriptedGroup {
  private constructor(
    context: ScenarioContext,
    member: ScriptedMember,
    readonly id: number,
  ) {
    super(context, [member]);
    this.busy.add(id);
  }

  static async of(
    context: ScenarioContext,
    config: MemberConfig,
    storage?: MemoryRaftStorage,
  ): Promise<NodeAmongFakes> {
    return new NodeAmongFakes(
      context,
      await ScriptedMember.start(context, { sendsSnapshots: false, ...config }, storage),
      config.id,
    );
  }

  get state(): Readonly<RaftState> {
    return this.driver(this.id).node.inspect();
  }

  /** The other members. */
  get peers(): readonly number[] {
    return this.state.members.filter((member) => member !== this.id);
  }

  /**
   * Gives the node one input, and checks that its queued messages do not change.
   * @returns the newly queued messages
   */
  handle(what: string | (() => CallNote), property: Property, action: (node: RaftNode) => unknown): readonly Message[] {
    const { length } = this.state.messages;
    const before = this.state.messages.filter(mustStay).map(envelopeOf);
    this.call(this.id, what, action);
    const messages = this.state.messages.filter(mustStay);
    for (const [i, expected] of before.entries())
      checkSame(messages[i] && envelopeOf(messages[i]), expected, property, {
        print: describeEnvelope,
        message: (wanted, found) =>
          `Node ${this.id} handled an input (${typeof what === 'string' ? what : what().what}) while a message ` +
          `waited to be sent. Expected it unchanged: ${wanted}; found: ${found}.`,
      });
    return this.state.messages.slice(length);
  }

  /**
   * Delivers a fake message to the node.
   * @returns the newly queued messages
   */
  receive(message: Message, property: Property): readonly Message[] {
    const describe = (): CallNote => {
      const call = fakeMessageCall(message);
      return { ...call, what: `${call.what}, ${describeContext(message)}` };
    };
    return this.handle(describe, property, (node) => node.step(message));
  }

  /** Takes the node's queued messages and drops them. */
  flush(): void {
    this.together(this.id, () => undefined);
    this.takeInFlight();
    this.busy.add(this.id);
  }

  /** The host processes one ready, if there is one. @returns the messages that the node adds meanwhile */
  processReady(): readonly Message[] {
    this.flush();
    const driver = this.driver(this.id);
    if (driver.node.hasReady()) this.call(this.id, 'ready and advance', (node) => driver.finish(node.ready()));
    return [...this.state.messages];
  }

  /** Ticks a leader, which passes its quorum check. */
  tickInOffice(): void {
    this.call(this.id, () => ({ ...tickCall(), what: 'tick, while all members respond' }), tickInOffice);
  }

  /** In one of `oneIn` calls of a padded run, a leader gets many proposals. */
  proposeMany(draws: Draws, oneIn: number): void {
    const count = Math.min(MANY, this.drawRepetitions(draws, 'proposals', oneIn));
    const data = new Uint8Array(count === 0 ? 0 : PROPOSAL_BYTES);
    this.repeatUnheard(this.id, quantity(count, 'more proposal'), count, (node, i) =>
      node.propose(i === count >> 1 ? largeFiller(count) : data),
    );
  }

  /** In one of `oneIn` calls of a padded run, a leader stays in office for many ticks, but its messages are lost. */
  leadForLong(draws: Draws, oneIn: number): void {
    const ticks = this.drawRepetitions(draws, 'ticks in office', oneIn);
    this.repeatUnheard(this.id, `${quantity(ticks, 'tick')}, while all members respond`, ticks, (node) => {
      tickInOffice(node);
      passQuorumCheck(node);
    });
  }

  /** In a padded run, the node follows a leader for many ticks. */
  followForLong(draws: Draws, leader: Envelope): void {
    const ticks = this.drawRepetitions(draws, 'ticks as a follower');
    this.repeatUnheard(this.id, `${quantity(ticks, 'heartbeat')} of node ${leader.from}, with ticks`, ticks, (node) => {
      node.step(heartbeat(leader));
      node.tick();
    });
  }

  /** In a padded run, many election timeouts of a node that does not lead elapse without any response. */
  timeOutOften(draws: Draws): void {
    const timeouts = this.drawRepetitions(draws, 'timeouts');
    this.repeatUnheard(this.id, `${quantity(timeouts, 'election timeout')} without a response`, timeouts, (node) => {
      const { electionElapsed, electionTimeout } = node.inspect();
      for (let tick = electionElapsed; tick < electionTimeout; tick++) node.tick();
    });
  }

  /** Plain code may search or copy the log at each input, so a long log gets fewer repetitions. */
  private drawRepetitions(draws: Draws, name: string, oneIn = 1): number {
    const { role, log } = this.state;
    const affordable = Math.ceil((role === 'leader' ? LEADER_WORK_MAX : FOLLOWER_WORK_MAX) / log.entries.length);
    const many = drawPadding(this.context, draws, name, oneIn);
    return Math.min(affordable, many > 0 && draws.oneIn(LONGEST_ONE_IN) ? padding(this.context, name) : many);
  }
}

function tickInOffice(node: RaftNode): void {
  passQuorumCheck(node);
  node.tick();
}

/** If the next tick has a quorum check, all members respond. These responses confirm no read, and cause no append. */
function passQuorumCheck(node: RaftNode): void {
  const { electionElapsed, config, members, term } = node.inspect();
  if (electionElapsed + 1 >= config.electionTicks)
    for (const from of members.filter((member) => member !== config.id))
      node.stepExpedited(heartbeatResponse({ from, to: config.id, term }));
}

/** Formats the context of a message: `context "7"`, or `no context`. */
export function describeContext({ context }: Pick<Message, 'context'>): string {
  return context === undefined ? 'no context' : `context ${printDistinctly(context)}`;
}

/** Gives a node a read of its own, or the request of a follower. */
export function startRead(node: RaftNode, { from, context }: ReadRequest): void {
  const { config, term } = node.inspect();
  if (from === config.id) node.readIndex(context);
  else node.step(makeMessage(MessageType.MsgReadIndex, config.id, { from, term, context }));
}

/** The same for equal reads, and for no others. */
export function readId({ from, context }: Pick<Message, 'from' | 'context'>): string {
  return context === undefined ? `${from}` : `${from} ${toHex(context)}`;
}

/** Joins the first texts, and counts the others, so that a message never lists the padding. */
export function listFirst(texts: readonly string[], separator: string): string {
  if (texts.length <= LISTED_MAX) return texts.join(separator);
  return `${texts.slice(0, 3).join(separator)} and ${texts.length - 3} more`;
}

export function describeRead(read: Pick<Message, 'from' | 'context'>): string {
  return `the read of node ${read.from} with ${describeContext(read)}`;
}

/**
 * Whether a queued message must stay unchanged. A queued heartbeat may get the context of a newer heartbeat round,
 * because it is sent after that round began. The context of an append is never read.
 */
export function mustStay({ msgType }: Message): boolean {
  return msgType !== MessageType.MsgHeartbeat && msgType !== MessageType.MsgAppend;
}

/** Copies the context, because the node may change its bytes later. */
function envelopeOf({ msgType, to, term, context }: Message): Pick<Message, 'msgType' | 'to' | 'term' | 'context'> {
  return { msgType, to, term, context: context && copyBytes(context) };
}

function describeEnvelope(message: ReturnType<typeof envelopeOf> | undefined): string {
  if (message === undefined) return 'no message';
  return (
    `${messageName(message.msgType)} to node ${message.to} in term ${message.term} with ` +
    `${describeContext(message)}`
  );
}
