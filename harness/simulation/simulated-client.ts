import { clientAddress } from '#harness/simulation/address';
import type { EventSubject } from '#harness/simulation/event-queue';
import {
  type CallResult,
  type MethodOf,
  type NodeAnswer,
  OpenCalls,
  type RequestOf,
  type ResponseOf,
} from '#harness/simulation/node-call';
import type { ClientOperation } from '#harness/verdict/verdict';
import { requestMessage } from './network/request-message';
import type { SimulatedNetwork } from './network/simulated-network';
import type { SimulatedNode } from '#harness/simulation/simulated-node';
import { type Simulation, toMicroseconds } from '#harness/simulation/simulation';
import type { AnswerFacts, RequestFacts } from '#harness/trace/facts';

/** The texts and the facts with which reports describe an operation and its result. They are not hashed. */
export interface ToldOperation {
  readonly what?: () => string;
  readonly request?: () => RequestFacts | undefined;
  readonly result?: () => string;
  /** Default: the facts of the response. */
  readonly answer?: () => AnswerFacts;
  /** The method that the operation calls, if it is a single call. The meaning of an answer can depend on it. */
  readonly method?: string;
}

/** A client of the nodes. An exception in a node's code ends the run. A crash of a node does not. */
export class SimulatedClient {
  readonly actor: string;
  private operations = 0;
  private readonly calls: OpenCalls;

  constructor(
    private readonly simulation: Simulation,
    network: SimulatedNetwork,
    readonly id: number,
  ) {
    this.actor = `client ${id}`;
    const address = clientAddress(id);
    const timers: EventSubject = { kind: 'timer', actor: this.actor };
    let requests = 0;
    this.calls = new OpenCalls({
      nextNumber: () => ++requests,
      send: (to, call) => network.send(address, to, requestMessage(call, simulation.printers)),
      schedule: (milliseconds, run) => {
        const event = simulation.schedule(toMicroseconds(milliseconds), run, timers);
        return { cancel: () => (event.run = undefined) };
      },
    });
    network.attach(address, (_, [message]) => this.calls.receive(message!.body as NodeAnswer));
  }

  /**
   * Calls a method of `node`'s service: one operation in the trace.
   * @param name names the operation in the trace
   * @param timeoutMs after this time the client gives up; default: it waits forever
   */
  call<Service, Method extends MethodOf<Service>>(
    node: SimulatedNode<Service>,
    name: string,
    method: Method,
    request: RequestOf<Service, Method>,
    timeoutMs = Infinity,
  ): Promise<CallResult<ResponseOf<Service, Method>>> {
    const { printers } = this.simulation;
    const call = { name, method, request };
    const told = { what: () => printers.request(call), request: () => printers.requestFacts(call), method };
    return this.operation(name, () => this.ask(node, name, method, request, timeoutMs), node.actor, told);
  }

  /**
   * Runs an operation that may send any number of requests. The trace records it as one operation, `name`.
   * @param at the target node, if the operation has only one
   * @param told the description that reports show instead of the name and the result
   */
  async operation<Response>(
    name: string,
    run: () => Promise<CallResult<Response>>,
    at?: string,
    told: ToldOperation = {},
  ): Promise<CallResult<Response>> {
    const operation = ++this.operations;
    const what = (): string => told.what?.() ?? name;
    this.simulation.record(this.actor, 'invoke', { operation, to: at, what: name }, () => ({
      what: what(),
      request: told.request?.(),
    }));
    const where = (): string => (at === undefined ? '' : ` on ${this.simulation.names.get(at) ?? at}`);
    const arrived = this.simulation.await(() => `${this.actor}: ${what()}${where()}`);
    const outcome = await run();
    arrived();
    this.simulation.record(this.actor, 'return', { operation, outcome: outcome.kind }, () => {
      if (outcome.kind !== 'answered') return { result: told.result?.() ?? '' };
      const { printers } = this.simulation;
      const result = told.result?.() ?? printers.answer(outcome.response, told.method);
      return { result, ...(told.answer?.() ?? printers.answerFacts(outcome.response, told.method)) };
    });
    return outcome;
  }

  /** Names the operation that has begun last, as the trace does. */
  lastOperation(): ClientOperation {
    return { actor: this.actor, operation: this.operations };
  }

  /** Sends one request as part of an operation. */
  ask<Service, Method extends MethodOf<Service>>(
    node: SimulatedNode<Service>,
    name: string,
    method: Method,
    request: RequestOf<Service, Method>,
    timeoutMs: number,
  ): Promise<CallResult<ResponseOf<Service, Method>>> {
    return this.calls.call(node.id, name, method, request, timeoutMs) as Promise<
      CallResult<ResponseOf<Service, Method>>
    >;
  }
}
