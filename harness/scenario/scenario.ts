import type { FaultKind } from '#harness/simulation/faults/kinds';
import type { NetworkOptions } from '#harness/simulation/network/simulated-network';
import type { ScenarioContext } from '#harness/scenario/context';

/** A program that runs in the simulation: it starts stores, acts as their clients, and checks properties. */
export interface Scenario {
  /** The scenario's name. All random choices depend on it, as well as on the seed. */
  readonly id: string;
  /** The kinds of random faults. Each seed draws from them. */
  readonly faults: readonly FaultKind[];
  /**
   * Kinds that only the seeds from `fromSeed` on draw, and so all seeds of a soak. The earlier seeds keep their runs,
   * on which mutants rely. A run has one of the tactics; list a tactic several times to make it more likely.
   */
  readonly furtherFaults?: { readonly fromSeed: number; readonly kinds: readonly FaultKind[] };
  /** @throws RunFailed, made by the functions of `verdict.ts`, if a property is violated */
  run(context: ScenarioContext): Promise<void>;
  /** The one-way latency of the network. Default: 50 to 500 virtual microseconds. */
  readonly network?: NetworkOptions;
  /** The bounds of a run. A longer run is `stuck`. Default: 200,000 events, 60,000 virtual milliseconds. */
  readonly maxEvents?: number;
  readonly maxMilliseconds?: number;
}
