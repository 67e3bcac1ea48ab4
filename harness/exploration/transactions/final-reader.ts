import { composeTimestamp } from '#kit/timestamp';

import { type Problem, checkStep } from './check-step';
import type { StoreCall } from './client-run';
import type { ClientState, ClientStates } from './client-states';
import type { Values } from './program';
import type { RegionState, RegionStates } from './region-states';
import type { Step } from './step';

/** The timestamp of the final reader, at which all locks have expired. */
const MUCH_LATER = composeTimestamp({ physicalMs: 3_600_000, logical: 0 });

/** The steps of the final reader, and either the values of all keys or a problem. */
export type FinalReading = { readonly steps: readonly Step[] } & (
  | { readonly values: Values }
  | { readonly problem: Problem }
);

/**
 * A third client that reads all keys much later. It has to resolve the locks that unfinished transactions left behind.
 */
export class FinalReader {
  private readonly readings = new Map<string, Promise<FinalReading>>();

  constructor(
    private readonly clients: ClientStates,
    private readonly regions: RegionStates,
  ) {}

  /** Reads the regions while no other client runs. */
  read(regions: readonly RegionState[]): Promise<FinalReading> {
    const key = idsOf(regions);
    let reading = this.readings.get(key);
    if (reading === undefined) this.readings.set(key, (reading = this.run(regions)));
    return reading;
  }

  private async run(first: readonly RegionState[]): Promise<FinalReading> {
    const regions = [...first];
    const steps: Step[] = [{ kind: 'expire' }];
    const seen = new Set<string>();
    let client = await this.begin();
    while (client.outcome === undefined) {
      const call = client.calls[0] as StoreCall;
      const { response, after } = await this.regions.answer(regions[call.region - 1]!, call, MUCH_LATER);
      regions[call.region - 1] = after;
      const step: Step = { kind: 'call', actor: 'client 3', call, response, data: after.data };
      steps.push(step);
      client = await this.clients.after(client, call, response);
      const problem = checkStep(step, true) ?? waitsForever(seen, idsOf([client, ...regions]));
      if (problem !== undefined) return { steps, problem };
    }
    return { steps, values: client.read };
  }

  private async begin(): Promise<ClientState> {
    const first = await this.clients.first();
    return this.clients.after(first, first.calls[0]!, MUCH_LATER);
  }
}

/** Detects a livelock: a reader that reaches the same state twice makes no progress. */
function waitsForever(seen: Set<string>, state: string): Problem | undefined {
  if (!seen.has(state)) return void seen.add(state);
  return {
    property: 'remaining locks',
    message: 'All locks have expired, but client 3 meets the same lock again and again.',
  };
}

/** A map key for a combination of states. */
export function idsOf(states: readonly { readonly id: number }[]): string {
  return states.map(({ id }) => id).join();
}
