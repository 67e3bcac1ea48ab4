import type { FaultKind } from '#harness/simulation/faults/kinds';
import type { NetworkOptions } from '#harness/simulation/network/simulated-network';
import type { Reporting } from '#harness/simulation/simulation';
import type { ScenarioContext } from '#harness/scenario/context';
import type { Setting } from '#harness/scenario/settings';
import type { Overlooked } from '#harness/verdict/detail';

/**
 * Kinds of faults that only some seeds draw. From seed 1 on, `usualSeeds` seeds without them alternate with
 * `furtherSeeds` seeds with them. So a grade has the same mix with any first seed.
 */
export interface FurtherFaults {
  readonly usualSeeds: number;
  readonly furtherSeeds: number;
  /** A run has one kind of tactic. List a tactic several times to make it more likely. */
  readonly kinds: readonly FaultKind[];
}

/** The further kinds that a seed draws; `undefined` for a usual seed. */
export function furtherKindsOf({ furtherFaults }: Scenario, seed: number): readonly FaultKind[] | undefined {
  if (furtherFaults === undefined) return undefined;
  const { usualSeeds, furtherSeeds, kinds } = furtherFaults;
  const period = usualSeeds + furtherSeeds;
  return (seed + period - 1) % period < usualSeeds ? undefined : kinds;
}

/** A program that runs in the simulation: it starts stores, acts as their clients, and checks properties. */
export interface Scenario {
  /** The scenario's name. All random choices depend on it, as well as on the seed. */
  readonly id: string;
  /** The kinds of random faults. Each seed draws from them. */
  readonly faults: readonly FaultKind[];
  readonly furtherFaults?: FurtherFaults;
  /** The settings that seeds draw. All others have their defaults. Default: none. */
  readonly settings?: readonly Setting[];
  /** The details that the shared checks and the contracts ignore. Default: none. */
  readonly overlooked?: Overlooked;
  /** @throws RunFailed, made by the functions of `verdict.ts`, if a property is violated */
  run(context: ScenarioContext): Promise<void>;
  /** The one-way latency of the network. Default: 50 to 500 virtual microseconds. */
  readonly network?: NetworkOptions;
  /** Describes the protocol's requests, records and changes in the trace. Default: plain texts. */
  readonly reporting?: Reporting;
  /** The bounds of a run. A longer run is `stuck`. Default: 200,000 events, 60,000 virtual milliseconds. */
  readonly maxEvents?: number;
  readonly maxMilliseconds?: number;
  /** Replaces `maxEvents` in a run with padding. The other runs then still end an endless loop early. */
  readonly maxPaddedEvents?: number;
}
