/** Lists the faults that a test causes itself, for its report. It only observes, so the run stays the same. */
import type { ScenarioContext } from '#harness/scenario/context';
import type { Address } from '#harness/simulation/address';
import type { Interception } from '#harness/simulation/faults/kinds/interception';
import { MICROSECONDS_PER_MILLISECOND } from '#harness/simulation/simulation';

/** Records the crashes and pauses that the test causes at one node. */
export class Outages {
  private endCurrent: (() => void) | undefined;

  constructor(
    private readonly context: ScenarioContext,
    private readonly store: Address,
  ) {}

  begin(kind: 'crash' | 'pause'): void {
    const { context, store } = this;
    const { now } = context.simulation;
    const fromMs = now / MICROSECONDS_PER_MILLISECOND;
    const lasting = (forMs: number) =>
      kind === 'pause'
        ? { kind, store, fromMs, toMs: fromMs + forMs }
        : { kind, store, atMs: fromMs, afterCalls: 0, downMs: forMs };
    const replace = context.recordFault(lasting(Infinity));
    this.endCurrent = () => replace(lasting((context.simulation.now - now) / MICROSECONDS_PER_MILLISECOND));
  }

  end(): void {
    this.endCurrent?.();
    this.endCurrent = undefined;
  }
}

/** Records what one interceptor does, as one fault per action and type of message. */
export class Interceptions {
  private readonly recorded = new Map<string, { fault: Interception; replace(fault: Interception): void }>();

  constructor(private readonly context: ScenarioContext) {}

  add(action: Interception['action'], type: string, from: Address, to: Address): void {
    const nowMs = this.context.simulation.now / MICROSECONDS_PER_MILLISECOND;
    const key = `${action} ${type}`;
    const earlier = this.recorded.get(key);
    const { fromMs = nowMs, count = 0, senders = [], receivers = [] } = earlier?.fault ?? {};
    const ends = { senders: [...new Set([...senders, from])], receivers: [...new Set([...receivers, to])] };
    const fault = { kind: 'interception', action, type, count: count + 1, fromMs, toMs: nowMs, ...ends } as const;
    const replace = earlier?.replace ?? this.context.recordFault(fault);
    replace(fault);
    this.recorded.set(key, { fault, replace });
  }
}
