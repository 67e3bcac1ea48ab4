import { retention } from '#grader/costs/retention/retention';
import { type Workload, type WorkloadDefinition, defineWorkloads } from '#grader/costs/workload';
import { FIGURE_LIMITS } from '#grader/parts/lab5d/tests/figures';
import { type FigureLimit, figureOf } from '#grader/parts/lab5d/tests/scenarios/figure-limits';
import { NETWORK, measure } from '#grader/parts/lab5d/tests/scenarios/measure';
import { ReplicatorClient } from '#grader/parts/lab5d/tests/scenarios/replicator-client';
import { SPEED, startReplicators } from '#grader/parts/lab5d/tests/scenarios/simulate-replicators';
import { bytesOf } from '#kit/bytes';

/** Shows the figure of a graded test. That test limits it, so it gets no advice. */
function showing(limit: FigureLimit, docs: string): WorkloadDefinition {
  const { figure: unit, load, naive } = limit;
  const work = `1,000 commands of ${load.clients} clients`;
  return {
    function: 'Replicator',
    work,
    docs,
    factors: { [unit]: Infinity },
    options: { network: NETWORK },
    gain: {
      unit,
      what: `${unit} for ${work}`,
      baseline: { name: 'naive', run: () => Promise.resolve({ [unit]: naive }) },
    },
    run: async (context) => ({ [unit]: figureOf(await measure(context, load), limit) }),
  };
}

export const workloads: readonly Workload[] = defineWorkloads('lab5d', {
  syncs: showing(FIGURE_LIMITS['few-syncs'], 'docs/lab5d.md#syncs'),
  time: showing(FIGURE_LIMITS['many-clients'], 'docs/lab5d.md#time'),
  kept: retention({ function: 'Replicator', round: 'a command that is answered' }, async (context) => {
    const group = await startReplicators(context, 3, SPEED);
    const client = new ReplicatorClient(context, group, Infinity);
    const stores = group.stores.map(({ service }) => service!);
    return {
      code: stores.map(({ boot }) => boot.code),
      state: () => stores.map(({ replicator }) => replicator),
      async round(number) {
        await client.put(bytesOf('key'), bytesOf(String(number)));
        // Raft may keep what belongs to an entry as long as it has the entry.
        const applied = Math.min(...stores.map(({ node }) => node.status().applied));
        for (const { node } of stores) node.compact(applied - 1);
      },
    };
  }),
});
