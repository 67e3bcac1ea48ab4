/**
 * Goal: a scheduler moves regions with learners and joint configurations, and every move ends, whatever fails. Method: the graded simulation of a whole cluster,
 * with all its faults. Stores and scheduler crash at any point of a move. In the end, no region has a learner or a joint configuration.
 */
import { ClientWorkload } from '#grader/scenarios/store/client-workload';
import { ALL_FAULTS } from '#grader/scenarios/store/faults';
import { waitUntil } from '#grader/scenarios/store/simulate-cluster';
import { STORE_DEFAULTS } from '#grader/scenarios/store/store-defaults';
import { raftFeatures, realStore } from '#cluster/store/real-store';
import type { CodeSource } from '#harness/scenario/code-source';
import type { ScenarioContext } from '#harness/scenario/context';
import { runScenario } from '#harness/scenario/run-scenario';
import type { Scenario } from '#harness/scenario/scenario';
import type { StoreGroup } from '#harness/scenario/store/store-group';
import { areVoters, isJoint } from '#kit/store/roles';

import { startScheduled } from './scheduled-cluster';
import { finishRegions } from './simulate-regions';

const code: CodeSource = { instance: () => ({ load: <Exports>(name: string) => jest.requireActual<object>(name) as Exports }) };

const UNTIL_MS = 3_000;
const SETTLED_WITHIN_MS = 30_000;
const config = {
  ...realStore(raftFeatures('production', { changesRegions: true, readsWithoutLog: true, jointConsensus: true })),
  // The invariants expect that a leader has synced each entry that it sends.
  parallelWrites: false,
};

/** What the regions were in at some moment of any run. */
const seen = { learners: 0, joint: 0 };

function watch({ simulation }: ScenarioContext, group: StoreGroup): void {
  simulation.invariant(() => {
    for (const region of group.newestRegions()) {
      if (isJoint(region)) seen.joint++;
      else if (!areVoters(region.peers)) seen.learners++;
    }
  });
}

const scenario: Scenario = {
  ...STORE_DEFAULTS,
  id: 'joint changes',
  faults: ALL_FAULTS,
  run: async (context) => {
    const group = await startScheduled(context, {
      stores: 5,
      bounds: ['c', 'e'],
      config: { regionMaxBytes: 14, splitCheckTicks: 4, ...config },
    });
    watch(context, group);
    const workload = new ClientWorkload(context, group, { clients: 4, untilMs: UNTIL_MS });
    context.injectFaults(group.nodes, { untilMs: UNTIL_MS, longestMs: UNTIL_MS / 3 });
    await workload.run();
    context.heal();
    const isSettled = (): boolean => group.newestRegions().every(({ peers }) => areVoters(peers) && peers.length === 3);
    await waitUntil(context, 'Every region has three voters and no learner', isSettled, SETTLED_WITHIN_MS);
    await finishRegions(context, group, workload);
  },
};

test('moves with learners and joint configurations end under all faults, and requests are linearizable', async () => {
  const seeds = Number(process.env['SEEDS'] ?? 6);
  const first = Number(process.env['SEED'] ?? 1);
  for (let seed = first; seed < first + seeds; seed++) {
    const { failure } = await runScenario(scenario, { seed, code, keepEvents: false });
    expect({ seed, failure }).toEqual({ seed, failure: undefined });
  }
  expect(seen.learners).toBeGreaterThan(0);
  expect(seen.joint).toBeGreaterThan(0);
});
