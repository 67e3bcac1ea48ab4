import { FAULTS } from '#grader/lab/api';
import { NO_SOLUTION, replicatedSet } from '#grader/lab/testing/replicated-set';
import { runScenario } from '#harness/scenario/run-scenario';
import { combineHashes } from '#harness/trace/hash';

export interface RepeatedSeeds {
  readonly events: number;
  /** The combined hash of the seeds' traces, in order. */
  readonly hash: string;
}

/**
 * Simulates a small protocol under all faults of `typekv/lab`, and runs each of the seeds 1 to `seeds` twice.
 *
 * @throws Error if a seed fails, or if its two traces differ
 */
export async function repeatSeeds(seeds: number): Promise<RepeatedSeeds> {
  const test = replicatedSet({ faults: FAULTS });
  const hashes: string[] = [];
  let events = 0;
  for (let seed = 1; seed <= seeds; seed++) {
    const options = { seed, code: NO_SOLUTION, keepEvents: false };
    const { failure, traceHash, events: eventsOfSeed } = await runScenario(test, options);
    if (failure !== undefined) throw new Error(`seed ${seed}: ${failure.property}: ${failure.message}`);
    const again = await runScenario(test, options);
    if (again.traceHash !== traceHash) throw new Error(`seed ${seed} gave ${traceHash}, and then ${again.traceHash}`);
    hashes.push(traceHash);
    events += eventsOfSeed + again.events;
  }
  return { events, hash: combineHashes(hashes) };
}
