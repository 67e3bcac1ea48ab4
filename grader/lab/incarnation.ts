/** What the code of a node gets for one incarnation: its `Node`, and its connections to other nodes. */
import { type Crossing, type ObservedNode, RAFT_OBSERVER } from '#cluster/lab-raft/observer';
import type { NodeDescription } from '#harness/scenario/node-description';
import { ownFunction } from '#harness/simulation/own-data';
import type { NodeInterfaces } from '#harness/simulation/simulated-node';
import { ownMessageNote } from '#harness/trace/print-message';
import type { TypedMessage } from '#kit/design/replicated-store';
import { TypeKVError } from '#kit/errors';
import type { Node } from '#kit/node';

import { copyData, isSameData, printData } from './data';
import { diskOn } from './disk';
import type { Passage } from './interceptors';

/** Another node, as a sender needs to know it. */
export interface Peer {
  readonly name: string;
  readonly simulated: { readonly id: number; readonly service: unknown };
  /** Pending until the node has started for the first time. */
  readonly firstStart: Promise<void>;
  /** Whether the test has changed a message to the node. */
  getsChangedMessages: boolean;
}

/** What a node needs to know about the others. */
export interface Neighbours {
  readonly group: readonly string[];
  /** All nodes, by name. */
  readonly nodes: ReadonlyMap<string, Peer>;
  nameOf(address: number): string;
  /** Whether the test sees the messages. */
  isIntercepted(): boolean;
  /** Asks the test about a message that is about to leave. */
  intercept(message: TypedMessage, from: string, to: string): Passage;
  /** Ends the run with an error that the node's handler has thrown for a message. */
  fail(error: unknown, from: string, message: TypedMessage): void;
}

const interfacesOfNodes = new WeakMap<object, NodeInterfaces>();

/** The `Node` of one incarnation. It is frozen, and nothing in it leads to the simulation. */
export function nodeFor(
  name: string,
  interfaces: NodeInterfaces,
  description: NodeDescription,
  neighbours: Neighbours,
  observeRaft: (crossing: Crossing) => void,
): Node {
  const { engine, runtime, messages, isAlive } = interfaces;
  const inbox = new Inbox(isAlive, (...failed) => neighbours.fail(...failed));
  messages.onMessage((from, _, body) => inbox.add(neighbours.nameOf(from), body as TypedMessage));
  const send = (to: string, given: TypedMessage): void => {
    if (!isAlive()) return;
    const receiver = neighbours.nodes.get(to) ?? refuse(`there is no node with the name ${printData(to)}`);
    // An interceptor may keep the message, and the sender may change its own object later.
    const copy = copyData(given, (what) => refuse(`a message must be plain data, but has ${what}`));
    const type: unknown = (copy as TypedMessage | undefined)?.type;
    if (typeof type !== 'string') refuse(`a message needs a text as its type, but is ${printData(copy)}`);
    const original = neighbours.isIntercepted() ? copyData(copy, refuse) : copy;
    const { message, heldMs } = neighbours.intercept(copy, name, to);
    // An interceptor can also change a message in place.
    const isChanged = (): boolean => message !== original && !isSameData(message, original);
    receiver.getsChangedMessages ||= isChanged();
    const summary = (body: TypedMessage) => ({ ...ownMessageNote(body), ...(isChanged() && { isReplaced: true }) });
    messages.send(receiver.simulated.id, message === copy ? type : message.type, message, { summary, heldMs });
  };
  const node = Object.freeze<ObservedNode>({
    name,
    group: Object.freeze([...neighbours.group]),
    runtime,
    disk: diskOn(engine),
    send,
    onMessage: (receive) => inbox.open(ownFunction(receive)),
    onDescribe: (describe) => void (description.describe = describe),
    [RAFT_OBSERVER]: observeRaft,
  });
  interfacesOfNodes.set(node, interfaces);
  return node;
}

export function isNode(value: unknown): value is Node {
  return interfacesOfNodes.has(value as object);
}

/** JavaScript looks for these methods by itself, such as when an `async` function returns an object. */
const IMPLICIT_METHODS: readonly string[] = ['then', 'toJSON'];

/** An object whose methods call those of the service of `target` over the network. A test does not list them. */
export function connection(node: Node, target: Peer, timeoutMs: number): object {
  const { call, runtime } = interfacesOfNodes.get(node)!;
  const caller =
    (method: string) =>
    async (...values: unknown[]): Promise<unknown> => {
      if (values.length > 1) refuse(`${method} of ${target.name} takes one argument, but got ${values.length}`);
      const request = copyData(values[0], (what) => refuse(`a request must be plain data, but has ${what}`));
      // A call waits for the first start of its target, but not forever, because that start may wait for the caller.
      if (target.simulated.service === undefined) await Promise.race([target.firstStart, runtime.sleep(timeoutMs)]);
      const name = `${method}(${values.map(printData).join()})`;
      const result = await call(target.simulated.id, method, request, timeoutMs, name);
      return result.kind === 'answered' ? result.response : undefined;
    };
  return new Proxy(Object.freeze({}), {
    get: (empty, key): unknown =>
      typeof key === 'symbol' || key in empty || IMPLICIT_METHODS.includes(key) ? Reflect.get(empty, key) : caller(key),
  });
}

function refuse(message: string): never {
  throw new TypeKVError('InvalidArgument', message);
}

type Receive = Parameters<Node['onMessage']>[0];

/** Keeps the messages that arrive while a node still reads its disk. Without faults, no message may be lost. */
class Inbox {
  private receive: Receive | undefined;
  private readonly waiting: Parameters<Receive>[] = [];

  constructor(
    private readonly isAlive: () => boolean,
    private readonly fail: Neighbours['fail'],
  ) {}

  add(from: string, message: TypedMessage): void {
    if (this.receive === undefined) this.waiting.push([from, message]);
    else void this.deliver(this.receive, from, message);
  }

  open(receive: Receive): void {
    this.receive = receive;
    // The caller first runs to its next `await`, because `receive` may use variables that it declares later.
    for (const message of this.waiting.splice(0)) void Promise.resolve().then(() => this.deliver(receive, ...message));
  }

  private async deliver(receive: Receive, from: string, message: TypedMessage): Promise<void> {
    try {
      if (this.isAlive()) await receive(from, message);
    } catch (error) {
      if (this.isAlive()) this.fail(error, from, message);
    }
  }
}
