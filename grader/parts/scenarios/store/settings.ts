/** The settings that the tests of the replicated store draw. */
import { ELECTION_TIMEOUT, HEARTBEAT_INTERVAL, KEY_PREFIX, VALUE_PREFIX } from '#grader/parts/scenarios/settings';
import type { ScenarioContext } from '#harness/scenario/context';
import type { Setting } from '#harness/scenario/settings';

/** What `startCluster` and `ClientWorkload` read. */
export const CLUSTER_SETTINGS: readonly Setting[] = [ELECTION_TIMEOUT, HEARTBEAT_INTERVAL, KEY_PREFIX, VALUE_PREFIX];

/** The timeouts of a run, as fields of `StoreConfig`. */
export function storeTimeouts(context: ScenarioContext): { electionTicks: number; heartbeatTicks: number } {
  return { electionTicks: context.setting(ELECTION_TIMEOUT), heartbeatTicks: context.setting(HEARTBEAT_INTERVAL) };
}

/** Extends a time that suits the default election timeout in proportion to the run's, if that is longer. */
export function scaledMs(context: ScenarioContext, milliseconds: number): number {
  return Math.ceil(milliseconds * Math.max(1, context.setting(ELECTION_TIMEOUT) / ELECTION_TIMEOUT.default));
}
