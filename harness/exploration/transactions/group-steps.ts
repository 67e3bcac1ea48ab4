import { composeTimestamp } from '#kit/timestamp';

import { type Call, LOCK_TTL_MS, type StoreCall } from './client-run';
import type { ClientState, ClientStates } from './client-states';
import type { RegionState, RegionStates } from './region-states';
import type { CallStep, Step } from './step';

/** A global state of the exploration: the states of the two clients and of the regions. */
export interface GroupState {
  readonly clients: readonly ClientState[];
  readonly regions: readonly RegionState[];
  /** The logical counter of the next timestamp that a client will get. */
  readonly next: number;
  /** Whether the step `expire` has happened, which expires the locks of the transactions that had started by then. */
  readonly hasExpired: boolean;
  /**
   * The duplicate of a request that is in flight. `undefined` if no request was duplicated; `null` if the duplicate has
   * arrived.
   */
  readonly copy: Copy | null | undefined;
}

interface Copy {
  readonly actor: string;
  readonly call: StoreCall;
}

/** A step, and the state after it. */
export interface Move {
  readonly step: Step;
  readonly after: GroupState;
}

/** An upper bound for the logical counters of an exploration's timestamps. */
const COUNTER_MAX = 1_000;

export function keyOf({ clients, regions, next, hasExpired, copy }: GroupState): string {
  const late = copy ? `${copy.actor} ${copy.call.digest}` : String(copy);
  return [...clients.map(({ id }) => id), ...regions.map(({ id }) => id), next, hasExpired, late].join(' ');
}

/** How often each kind of fault can happen in one run: 0 or 1. */
export interface Disturbances {
  /** The locks of all transactions that have started expire. */
  readonly expirations: 0 | 1;
  /** A write request is duplicated, and the copy arrives at any later time. */
  readonly copies: 0 | 1;
}

/** Enumerates the steps that are possible in a state. */
export class GroupSteps {
  constructor(
    private readonly clients: readonly ClientStates[],
    private readonly regions: RegionStates,
    private readonly disturbances: Disturbances,
  ) {}

  async *from(state: GroupState): AsyncGenerator<Move> {
    for (const [i, client] of state.clients.entries())
      for (const call of client.calls)
        yield* call.method === 'timestamp' ? this.giveTimestamp(state, i, call) : this.answer(state, i, call);
    const hasStarted = state.clients.some(({ startTimestamp }) => startTimestamp !== undefined);
    if (this.disturbances.expirations > 0 && hasStarted && !state.hasExpired)
      yield { step: { kind: 'expire' }, after: { ...state, hasExpired: true } };
    if (state.copy) yield this.arriveAgain(state, state.copy);
  }

  private async *giveTimestamp(state: GroupState, i: number, call: Call): AsyncGenerator<Move> {
    const response = timestampIn(state, state.next);
    const clients = await this.clientsAfter(state, i, call, response);
    yield {
      step: { kind: 'call', actor: actorOf(i), call, response },
      after: { ...state, next: state.next + 1, clients },
    };
  }

  /** A request of the `i`-th client takes effect, and the client gets the response. */
  private async *answer(state: GroupState, i: number, call: StoreCall): AsyncGenerator<Move> {
    const actor = actorOf(i);
    const { step, regions } = await this.request(state, actor, call);
    const after = { ...state, regions, clients: await this.clientsAfter(state, i, call, step.response) };
    yield { step, after };
    const hasWritten = regions[call.region - 1] !== state.regions[call.region - 1];
    if (this.disturbances.copies > 0 && hasWritten && state.copy === undefined)
      yield { step: { ...step, copy: 'first' }, after: { ...after, copy: { actor, call } } };
  }

  private async arriveAgain(state: GroupState, { actor, call }: Copy): Promise<Move> {
    const { step, regions } = await this.request(state, actor, call);
    return { step: { ...step, copy: 'second' }, after: { ...state, regions, copy: null } };
  }

  private async request(
    state: GroupState,
    actor: string,
    call: StoreCall,
  ): Promise<{ step: CallStep; regions: readonly RegionState[] }> {
    const { response, after } = await this.regions.answer(
      state.regions[call.region - 1]!,
      call,
      timestampIn(state, COUNTER_MAX),
    );
    return {
      step: { kind: 'call', actor, call, response, data: after.data },
      regions: state.regions.with(call.region - 1, after),
    };
  }

  private async clientsAfter(
    { clients }: GroupState,
    i: number,
    call: Call,
    response: unknown,
  ): Promise<readonly ClientState[]> {
    return clients.with(i, await this.clients[i]!.after(clients[i]!, call, response));
  }
}

function actorOf(i: number): string {
  return `client ${i + 1}`;
}

function timestampIn({ hasExpired }: GroupState, logical: number): bigint {
  return composeTimestamp({ physicalMs: hasExpired ? 2 * LOCK_TTL_MS : 0, logical });
}
