import type { ScenarioContext } from '#harness/scenario/context';
import { SimulatedRaftGroup } from '#harness/scenario/raft/simulated-raft-group';
import { bytesOf } from '#kit/bytes';
import type { RaftConfig } from '#kit/raft/config';
import type { FreeRunSize } from '#grader/catalogue/free-run-size';

import { turn } from './turn';

const PROPOSALS = 10;
const TIMEOUT_MS = 200;

/**
 * Runs plain Raft nodes. Each append carries one entry, so that the user can follow each entry.
 * @param config enables the features that a part adds to the nodes
 */
export async function runRaftNodes(
  context: ScenarioContext,
  { stores, clients }: FreeRunSize,
  config: Partial<RaftConfig> = {},
): Promise<void> {
  const group = new SimulatedRaftGroup(context, {
    nodes: stores,
    mode: 'ready',
    config: { electionTicks: 10, heartbeatTicks: 2, maxAppendBytes: 1, maxInflightAppends: 1, ...config },
    tickMs: 50,
    diskMs: () => 0,
    invariants: [],
  });
  await group.start();
  const propose = async (client: ReturnType<ScenarioContext['client']>): Promise<void> => {
    for (let number = 0; number < PROPOSALS; number++) {
      const value = `${client.id}.${number}`;
      await turn(context, client.id, `propose "${value}"`);
      await client.call(
        group.leadingStore() ?? group.stores[0]!,
        `propose "${value}"`,
        'propose',
        bytesOf(value),
        TIMEOUT_MS,
      );
    }
  };
  await Promise.all(Array.from({ length: clients }, () => propose(context.client())));
}
