/**
 * Tests one node of the solution. The test fakes all other nodes, so it can freely choose their number, ids and
 * messages.
 */
import type { RaftNode } from '#cluster/raft-node';
import { printDistinctly } from '#grader/parts/scenarios/awkward-data';
import { checkSame } from '#harness/scenario/check';
import type { ScenarioContext } from '#harness/scenario/context';
import type { Property } from '#harness/verdict/property';
import { fakeMessageCall } from '#harness/trace/describe-ready';
import { copyBytes, toHex } from '#kit/bytes';
import { messageName } from '#kit/raft/message';
import type { RaftState } from '#kit/raft/state';
import type { MemoryRaftStorage } from '#kit/raft/storage';
import { type Message, MessageType } from '#kit/wire/raft';
import type { CallNote } from '#harness/trace/facts';

import { ScriptedGroup } from './scripted-group';
import { type MemberConfig, ScriptedMember } from './scripted-member';

/** Node ids with gaps, whose numeric order differs from their order as strings. */
export const NODE_IDS: readonly number[] = [1, 2, 3, 5, 9, 10, 11, 20, 33, 100];

/** A node that is never a member. */
export const STRANGER = 7;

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
}

/** Formats the context of a message: `context "7"`, or `no context`. */
export function describeContext({ context }: Pick<Message, 'context'>): string {
  return context === undefined ? 'no context' : `context ${printDistinctly(context)}`;
}

/** The same for equal reads, and for no others. */
export function readId({ from, context }: Pick<Message, 'from' | 'context'>): string {
  return context === undefined ? `${from}` : `${from} ${toHex(context)}`;
}

export function describeRead(read: Pick<Message, 'from' | 'context'>): string {
  return `the read of node ${read.from} with ${describeContext(read)}`;
}

/**
 * Whether a queued message must stay unchanged. A queued heartbeat may get the context of a newer heartbeat round,
 * because it is sent after that round began. The context of an append is never read.
 */
function mustStay({ msgType }: Message): boolean {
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
