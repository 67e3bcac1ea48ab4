import type { ScenarioContext } from '#harness/scenario/context';
import { purpose } from '#harness/simulation/choices/choices';
import type { SimulatedClient } from '#harness/simulation/simulated-client';

import { NO_ANSWER } from './api';
import {
  type Unfinished,
  checkedRequest,
  misuse,
  promisesOfClients,
  requireFunction,
  requireInteger,
  requireThat,
} from './arguments';
import { printData } from './data';
import type { CallLog } from './linearizability';
import { LabNode } from './node';
import { watched } from './unawaited';

const STEP_RANDOM = purpose('lab: a random number of a step');

/** More than the number of clients in a run. */
const CLIENTS_MAX = 1_000;

type Step = (number: number, random: (bound: number) => number) => unknown;

/** Implements `Client`. */
export class LabClient {
  readonly name: string;
  readonly simulated: SimulatedClient;
  private steps = 0;
  private calls = 0;

  /**
   * @param on the node on which the client runs, if it does not use the network
   * @param nodesStarted resolves when the new nodes of the world have started
   */
  constructor(
    private readonly context: ScenarioContext,
    private readonly log: CallLog,
    private readonly timeoutMs: number,
    readonly on: LabNode | undefined,
    private readonly nodesStarted: () => Promise<unknown>,
    private readonly unfinished: Unfinished,
  ) {
    this.simulated = context.client(on?.simulated.id);
    this.name = this.simulated.actor;
  }

  call(node: LabNode, method: string, ...values: unknown[]): Promise<unknown> {
    requireThat(node instanceof LabNode, 'the first argument of call', 'a node', node);
    if (this.on !== undefined && node !== this.on)
      throw misuse(`${this.name} runs on ${this.on.name}, so it cannot call ${node.name}. Use another client for that`);
    const request = checkedRequest(method, values);
    const response = this.send(node, method, request, `${method}(${values.map(printData).join()})`);
    return this.handOut('call', response);
  }

  private async send(node: LabNode, method: string, request: unknown, name: string): Promise<unknown> {
    await this.nodesStarted();
    const call = { client: this.simulated.id, operation: ++this.calls, node, name, method, request };
    const ended = this.log.begin(call);
    const result = await this.simulated.call(node.simulated, name, method, request, this.timeoutMs);
    ended(result);
    return result.kind === 'answered' ? result.response : NO_ANSWER;
  }

  repeat(times: number, run: Step): Promise<void> {
    requireInteger('the first argument of repeat', times, 0);
    requireFunction('the second argument of repeat', run);
    const done = this.unfinished.during('repeat', () => this.runSteps(times, run));
    return this.handOut('repeat', done);
  }

  /** Notes where the test got a promise, for the messages about a missing `await`. */
  private handOut<Result>(name: string, promise: Promise<Result>): Promise<Result> {
    const origin = new Error();
    promisesOfClients.set(promise, origin);
    return watched(this.context, name, promise, origin);
  }

  private async runSteps(times: number, run: Step): Promise<void> {
    const { context } = this;
    const { id } = this.simulated;
    const before = this.steps;
    this.steps += times;
    await this.nodesStarted();
    for (let number = 1; number <= times; number++) {
      const step = before + number;
      if (!context.shouldRun(id, step)) continue;
      await context.untilDue(id, step);
      // Each step has its own draws, so that it does the same if shrinking leaves out another step.
      let draws = 0;
      await run(number, (bound) => {
        requireInteger('the bound of random', bound, 1);
        return context.simulation.choices.choose(STEP_RANDOM, step * CLIENTS_MAX + id, ++draws, bound);
      });
    }
  }
}
