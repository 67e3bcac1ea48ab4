/** The two sides of a node: what the test controls, and what the solution gets. */
import { describeThrown } from '#harness/simulation/failure-from';
import { ownFunction } from '#harness/simulation/own-data';
import type { NodeInterfaces, SimulatedNode } from '#harness/simulation/simulated-node';
import type { ScenarioContext } from '#harness/scenario/context';
import type { NodeDescription } from '#harness/scenario/node-description';
import { ownMessageNote } from '#harness/trace/print-message';
import { RunFailed, crash } from '#harness/verdict/verdict';
import type { TypedMessage } from '#kit/design/replicated-store';
import { TypeKVError } from '#kit/errors';
import type { Node } from '#kit/node';

import { NO_ANSWER } from './api';
import { checkedRequest } from './arguments';
import { copyData, printData } from './data';
import { diskOn } from './disk';
import { noteInspection } from './expectation';
import { Outages } from './scripted-faults';

export type Methods = Readonly<Record<string, (request?: unknown) => unknown>>;

/** Implements `NodeHandle`. */
export class LabNode {
  /** The functions that end the waits for the current start. */
  private readonly waiting: (() => void)[] = [];
  private readonly outages: Outages;

  constructor(
    readonly name: string,
    readonly simulated: SimulatedNode<Methods>,
    private readonly context: ScenarioContext,
  ) {
    this.outages = new Outages(context, simulated.id);
    const stopWaiting = (): void => this.waiting.splice(0).forEach((stop) => stop());
    simulated.onStarted(stopWaiting);
    simulated.onCrash(stopWaiting);
    // A random fault can end an outage, too.
    simulated.onStarted(() => this.outages.end());
    simulated.onCrash(() => this.outages.end());
  }

  get isUp(): boolean {
    return this.simulated.isUp;
  }

  /** Resolves when the current start has ended, or the node is down. A random fault may have begun that start. */
  get started(): Promise<void> {
    if (!this.isUp || this.simulated.service !== undefined) return Promise.resolve();
    const arrived = this.context.simulation.await(() => `the start of ${this.name}`);
    return new Promise<void>((resolve) => this.waiting.push(arrived, resolve));
  }

  crash(): void {
    if (!this.isUp) return;
    this.simulated.crash();
    this.outages.begin('crash');
  }

  restart(): Promise<void> {
    this.crash();
    this.outages.end();
    this.simulated.restart();
    return this.started;
  }

  pause(): void {
    if (!this.isUp || this.simulated.isPaused) return;
    this.simulated.pause();
    this.outages.begin('pause');
  }

  resume(): void {
    if (!this.simulated.isPaused) return;
    this.outages.end();
    this.simulated.resume();
  }

  inspect(method: string, ...values: unknown[]): unknown {
    const request = checkedRequest(method, values);
    noteInspection(request);
    const { service } = this.simulated;
    if (service === undefined) return NO_ANSWER;
    this.requireMethod(method);
    try {
      return this.copyResult(method, service[method]!(request), true);
    } catch (error) {
      // An invariant inspects after every event, so a report has only the call that fails.
      const what = `${method}(${values.map(printData).join(', ')})`;
      this.context.simulation.note(this.simulated.actor, 'call', () => ({ what, actorKind: 'node' }));
      throw error;
    }
  }

  /** Ends the run if the result of a method is not data. */
  copyResult(method: string, result: unknown, keepsCollections = false): unknown {
    const fail = (what: string): never => {
      throw crash('exception', `The result of ${method} at ${this.name} must be plain data, but has ${what}.`);
    };
    try {
      return copyData(result, fail, keepsCollections);
    } catch (error) {
      // The stack of a broken proxy has no frame of the solution, so the test would be blamed.
      throw RunFailed.is(error)
        ? error
        : fail(`a part that cannot be read (${describeThrown(error).split('\n', 1)[0]})`);
    }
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
  /** Ends the run with an error that the code of the node has thrown. */
  fail(error: unknown): void;
}

/** The `Node` of one incarnation. It is frozen, and nothing in it leads to the simulation. */
export function nodeFor(
  name: string,
  { engine, runtime, messages, isAlive }: NodeInterfaces,
  description: NodeDescription,
  neighbours: Neighbours,
): Node {
  const inbox = new Inbox(isAlive, (error) => neighbours.fail(error));
  messages.onMessage((from, _, body) => inbox.add(neighbours.nameOf(from), body as TypedMessage));
  const send = (to: string, original: TypedMessage): void => {
    if (!isAlive()) return;
    const receiver = neighbours.nodes.get(to) ?? refuse(`there is no node with the name ${printData(to)}`);
    // An interceptor may keep the message, and the sender may change its own object later.
    const message = copyData(original, (what) => refuse(`a message must be plain data, but has ${what}`));
    const type: unknown = (message as TypedMessage | undefined)?.type;
    if (typeof type !== 'string') refuse(`a message needs a text as its type, but is ${printData(message)}`);
    const heldMs = neighbours.intercept(message, name, to);
    messages.send(receiver.simulated.id, type, message, { summary: ownMessageNote, heldMs });
  };
  return Object.freeze<Node>({
    name,
    group: Object.freeze([...neighbours.group]),
    runtime,
    disk: diskOn(engine),
    send,
    onMessage: (receive) => inbox.open(ownFunction(receive)),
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

  constructor(
    private readonly isAlive: () => boolean,
    private readonly fail: (error: unknown) => void,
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
      if (this.isAlive()) this.fail(error);
    }
  }
}
