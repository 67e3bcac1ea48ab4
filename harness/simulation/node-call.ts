import type { Address } from '#harness/simulation/address';

/** A request to a node: a method of its service, and the argument. It is plain data, and the receiver gets a copy. */
export interface NodeCall {
  /** The sequence number that the caller has assigned to this call. */
  readonly number: number;
  /** The description of the call in the trace: `put x=1`. */
  readonly name: string;
  readonly method: string;
  readonly request: unknown;
}

/** A node's answer, as the body of a message. `refused`: the node was down when the request arrived. */
export interface NodeAnswer {
  readonly call: number;
  readonly outcome: 'answered' | 'refused' | 'unknown';
  readonly response?: unknown;
}

/** The outcome of a call, as far as the caller knows it. A refused call took no effect. An unknown one may have. */
export type CallResult<Response> =
  | { readonly kind: 'answered'; readonly response: Response }
  | { readonly kind: 'refused' }
  | { readonly kind: 'unknown' };

/** The methods of a service that can be called: those with at most one parameter. */
export type MethodOf<Service> = {
  [Name in keyof Service]: Service[Name] extends (request: never) => unknown ? Name : never;
}[keyof Service] &
  string;

export type RequestOf<Service, Method extends keyof Service> = Service[Method] extends (
  request: infer Request,
) => unknown
  ? Request
  : never;

export type ResponseOf<Service, Method extends keyof Service> = Service[Method] extends (
  request: never,
) => infer Response
  ? Awaited<Response>
  : never;

/** The environment of a caller: numbers for its calls, its end of the network, and a clock. */
export interface CallerHost {
  /**
   * The number of the next call. Numbers are never reused, even after a restart, because an old answer may still be in
   * flight.
   */
  nextNumber(): number;
  send(to: Address, call: NodeCall): void;
  /** Runs `run` after `milliseconds`. */
  schedule(milliseconds: number, run: () => void): { cancel(): void };
}

/** The calls of one client, or of one incarnation of a node, that have no answer yet. */
export class OpenCalls {
  private readonly open = new Map<number, { readonly method: string; settle(answer: NodeAnswer): void }>();

  constructor(private readonly host: CallerHost) {}

  /**
   * Sends a request. Network failures never reject the promise.
   * @param name names the request in the trace
   * @param timeoutMs after this time the outcome is unknown; Infinity: the caller waits forever
   */
  async call(
    to: Address,
    name: string,
    method: string,
    request: unknown,
    timeoutMs: number,
  ): Promise<CallResult<unknown>> {
    const { outcome, response } = await new Promise<NodeAnswer>((resolve) => {
      const number = this.host.nextNumber();
      const settle = (answer: NodeAnswer): void => {
        this.open.delete(number);
        timeout?.cancel();
        resolve(answer);
      };
      this.open.set(number, { method, settle });
      const timeout =
        timeoutMs === Infinity
          ? undefined
          : this.host.schedule(timeoutMs, () => settle({ call: number, outcome: 'unknown' }));
      this.host.send(to, { number, name, method, request });
    });
    return outcome === 'answered' ? { kind: 'answered', response } : { kind: outcome };
  }

  /** The method of the call that this answers; `undefined` if the answer is late or a duplicate. */
  methodOf(answer: NodeAnswer): string | undefined {
    return this.open.get(answer.call)?.method;
  }

  /** Handles an answer. Late and duplicate answers are ignored. */
  receive(answer: NodeAnswer): void {
    this.open.get(answer.call)?.settle(answer);
  }
}
