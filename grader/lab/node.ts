/** The two sides of a node: what the test controls, and what the solution gets. */
import type { NodeInterfaces, SimulatedNode } from '#harness/simulation/simulated-node';
import type { Simulation } from '#harness/simulation/simulation';
import type { NodeDescription } from '#harness/scenario/node-description';
import { printMessage } from '#harness/trace/print-message';
import { crash } from '#harness/verdict/verdict';
import type { TypedMessage } from '#kit/design/replicated-store';
import { TypeKVError } from '#kit/errors';
import type { Node } from '#kit/node';

import { NO_ANSWER } from './api';
import { printData } from './data';
import { diskOn } from './disk';

export type Methods = Readonly<Record<string, (request?: unknown) => unknown>>;

/** Implements `NodeHandle`. */
export class LabNode {
  private isStarted: Promise<void> = Promise.resolve();
  private stopWaiting: () => void = () => undefined;

  constructor(
    readonly name: string,
    readonly simulated: SimulatedNode<Methods>,
    private readonly simulation: Simulation,
  ) {
    simulated.onCrash(() => this.stopWaiting());
  }

  get isUp(): boolean {
    return this.simulated.isUp;
  }

  /** Resolves when the last start by the test has ended, or the node has crashed. */
  get started(): Promise<void> {
    return this.isStarted;
  }

  crash(): void {
    this.simulated.crash();
  }

  restart(): Promise<void> {
    this.crash();
    const arrived = this.simulation.await(() => `the start of ${this.name}`);
    this.isStarted = new Promise<void>((resolve) => {
      this.stopWaiting = resolve;
      this.simulated.start().then(resolve, (error: unknown) => this.simulation.failWith(error));
    }).finally(arrived);
    return this.isStarted;
  }

  pause(): void {
    if (!this.simulated.isPaused) this.simulated.pause();
  }

  resume(): void {
    if (this.simulated.isPaused) this.simulated.resume();
  }

  inspect(method: string, request?: unknown): unknown {
    const { service } = this.simulated;
    if (service === undefined) return NO_ANSWER;
    this.requireMethod(method);
    return service[method]!(request);
  }

  /** Ends the run if the running service lacks a method. */
  requireMethod(method: string): void {
    const { service } = this.simulated;
    if (service === undefined || typeof service[method] === 'function') return;
    throw crash('exception', `The object that the start of ${this.name} has returned has no method ${method}.`);
  }
}

/** What a node needs to know about the others. */
export interface Neighbours {
  readonly group: readonly string[];
  /** All nodes, by name. */
  readonly nodes: ReadonlyMap<string, LabNode>;
  nameOf(address: number): string;
  /** Asks the test about a message that is about to leave. Returns `Message.heldMs` of the network. */
  intercept(message: TypedMessage, from: string, to: string): number | undefined;
}

/** The `Node` of one incarnation. It is frozen, and nothing in it leads to the simulation. */
export function nodeFor(
  name: string,
  { engine, runtime, messages, isAlive }: NodeInterfaces,
  description: NodeDescription,
  neighbours: Neighbours,
): Node {
  const inbox = new Inbox();
  messages.onMessage((from, _, body) => inbox.add(neighbours.nameOf(from), body as TypedMessage));
  const send = (to: string, message: TypedMessage): void => {
    if (!isAlive()) return;
    const receiver = neighbours.nodes.get(to) ?? refuse(`there is no node with the name ${printData(to)}`);
    const type: unknown = (message as TypedMessage | undefined)?.type;
    if (typeof type !== 'string') refuse(`a message needs a text as its type, but is ${printData(message)}`);
    const heldMs = neighbours.intercept(message, name, to);
    messages.send(receiver.simulated.id, type, message, { summary: printMessage, heldMs });
  };
  return Object.freeze<Node>({
    name,
    group: Object.freeze([...neighbours.group]),
    runtime,
    disk: diskOn(engine),
    send,
    onMessage: (receive) => inbox.open(receive),
    onDescribe: (describe) => void (description.describe = describe),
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

  add(from: string, message: TypedMessage): void {
    if (this.receive === undefined) this.waiting.push([from, message]);
    else void this.receive(from, message);
  }

  open(receive: Receive): void {
    this.receive = receive;
    // The caller first runs to its next `await`, because `receive` may use variables that it declares later.
    for (const message of this.waiting.splice(0)) void Promise.resolve().then(() => receive(...message));
  }
}
