/** The test's control of a node. */
import type { ScenarioContext } from '#harness/scenario/context';
import { describeThrown } from '#harness/simulation/failure-from';
import type { SimulatedNode } from '#harness/simulation/simulated-node';
import type { Property } from '#harness/verdict/property';
import { RunFailed, crash, violation } from '#harness/verdict/verdict';

import { NO_ANSWER } from './api';
import { DEFAULT_TIMEOUT_MS, checkedRequest, requireDuration, requireThat } from './arguments';
import { isErrorOfCrash } from './boundary';
import { copyData, printData } from './data';
import { noteInspection } from './expectation';
import { connection, isNode } from './incarnation';
import { Outages } from './scripted-faults';
import { watched } from './unawaited';

export type Methods = Readonly<Record<string, (request?: unknown) => unknown>>;

const MALFORMED_MESSAGE = 'malformed message' as Property;

/** Implements `NodeHandle`. */
export class LabNode {
  /** Whether an incarnation has called the solution. Otherwise it is a **given node**: all its code is the test's. */
  runsSolution = false;
  getsChangedMessages = false;
  firstStart = Promise.resolve();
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

  stop(): void {
    this.crash();
    this.simulated.staysDown = true;
    this.noteFault(`the test keeps ${this.simulated.actor} down for good`);
  }

  wipe(): void {
    this.crash();
    this.simulated.disk.wipe();
    this.noteFault(`the test wipes the disk of ${this.simulated.actor} while it is down`);
  }

  setClock(milliseconds: number): void {
    requireThat(Number.isFinite(milliseconds), 'the argument of setClock', 'a number of milliseconds', milliseconds);
    const { clock, actor } = this.simulated;
    const jumpMs = Math.round(clock.jumpTo(milliseconds));
    this.noteFault(`the test moves the clock of ${actor} ${jumpMs < 0 ? 'back' : 'forward'} by ${Math.abs(jumpMs)} ms`);
  }

  private noteFault(what: string): void {
    this.context.simulation.note(this.simulated.actor, 'fault', () => ({ what }));
  }

  connect(node: unknown, timeoutMs = DEFAULT_TIMEOUT_MS): object {
    requireThat(isNode(node), 'the first argument of connect', 'the node that a start function gets', node);
    requireDuration('the timeout of connect', timeoutMs);
    return connection(node, this, timeoutMs);
  }

  restart(): Promise<void> {
    return watched(this.context, 'restart', this.start());
  }

  /** Like `restart`, for the world's own use. */
  start(): Promise<void> {
    this.crash();
    this.outages.end();
    this.simulated.staysDown = false;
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
      // The node has crashed during the method, such as when it sent a message.
      if (isErrorOfCrash(error)) return NO_ANSWER;
      // An invariant inspects after every event, so a report has only the call that fails.
      const what = `${method}(${values.map(printData).join(', ')})`;
      this.context.simulation.note(this.simulated.actor, 'call', () => ({ what, actorKind: 'node' }));
      throw error;
    }
  }

  /**
   * Ends the run with an error that the node has thrown for a message or a call. If the node is given and the solution
   * has sent the input, the solution is blamed. That is sound because a test counts only if the author's solution
   * passes it.
   *
   * @param input the message or the call, for the reader
   */
  failOn(error: unknown, sender: LabNode | undefined, input: string): void {
    const { simulation } = this.context;
    if (RunFailed.is(error) || this.runsSolution || this.getsChangedMessages || sender?.runsSolution !== true)
      return simulation.failWith(error);
    const [reason] = describeThrown(error).split('\n', 1);
    const message = `The given node ${this.name} cannot handle ${input} from ${sender.name}. It throws ${reason}`;
    simulation.failWith(violation(MALFORMED_MESSAGE, message, [], () => ({ actors: [this.name] })));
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

  /** Ends the run if the running service lacks a method. @param caller the node that calls it, if it is no client */
  requireMethod(method: string, caller?: LabNode): void {
    const { service } = this.simulated;
    if (service === undefined || typeof service[method] === 'function') return;
    if (caller?.runsSolution === true && !this.runsSolution) {
      const message = `The given node ${this.name} has no method ${method}, which ${caller.name} calls.`;
      throw violation(MALFORMED_MESSAGE, message, [], () => ({ actors: [this.name] }));
    }
    throw crash('exception', `The object that the start of ${this.name} has returned has no method ${method}.`);
  }
}
