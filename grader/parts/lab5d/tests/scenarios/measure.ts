import { waitUntil } from '#grader/parts/scenarios/store/simulate-cluster';
import type { ScenarioContext } from '#harness/scenario/context';
import type { Figures } from '#harness/scenario/replicator/figures';
import type { ReplicatorGroup } from '#harness/scenario/replicator/replicator-group';
import type { StoreSpeed } from '#harness/scenario/replicator/replicator-store';
import { purpose } from '#harness/simulation/choices/choices';
import { MICROSECONDS_PER_MILLISECOND } from '#harness/simulation/simulation';
import { bytesOf } from '#kit/bytes';

import { ReplicatorClient } from './replicator-client';
import { SPEED, startReplicators } from './simulate-replicators';

const THINK = purpose('throughput: time between two commands of a client');

/**
 * The maximum think time between an answer and the client's next command, in virtual microseconds. Without it, all
 * clients would run in lockstep.
 */
const THINK_MICROSECONDS_MAX = 1_000;

/**
 * The latency of one direction of a link, in virtual microseconds. Always the same, so that the figures hardly depend
 * on the seed.
 */
export const NETWORK = { latencyMin: 250, latencyMax: 250 } as const;

/** A closed-loop workload: each client sends its next write when the previous one is answered. */
export interface Load {
  readonly clients: number;
  /** The number of commands of all clients together. */
  readonly commands: number;
  /**
   * Overrides the default speed of a store: 3 ms per sync, 0.1 ms plus 0.02 ms per command to apply, and memory for 64
   * commands.
   */
  readonly speed?: Partial<StoreSpeed>;
}

export interface Measured {
  /** The stores, which are still running. */
  readonly group: ReplicatorGroup;
  readonly figures: Figures;
  readonly milliseconds: number;
}

/** Runs a load on three stores without faults. */
export async function measure(context: ScenarioContext, { clients, commands, speed }: Load): Promise<Measured> {
  const { simulation } = context;
  const group = await startReplicators(context, 3, { ...SPEED, syncMs: 3, ...speed });
  const all = Array.from({ length: clients }, () => new ReplicatorClient(context, group, Infinity));
  // Warm up, so that the election is over and every client knows the leader before the measurement.
  await Promise.all(all.map((client) => client.get(bytesOf('any'))));
  await waitUntil(context, 'Every store has applied all entries and answered all commands', () => group.isIdle());
  const figures = group.count();
  const begun = simulation.now;
  let begunCommands = 0;
  const run = async (client: ReplicatorClient): Promise<void> => {
    while (begunCommands < commands) {
      const number = ++begunCommands;
      await simulation.sleep(
        simulation.choices.choose(THINK, client.id, number, THINK_MICROSECONDS_MAX) / MICROSECONDS_PER_MILLISECOND,
      );
      await client.put(bytesOf(`${number % 10}`), bytesOf(`${number}`));
    }
  };
  await Promise.all(all.map(run));
  return { group, figures, milliseconds: (simulation.now - begun) / MICROSECONDS_PER_MILLISECOND };
}
