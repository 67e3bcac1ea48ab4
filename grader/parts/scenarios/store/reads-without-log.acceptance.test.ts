/**
 * Goal: reads that bypass the Raft log are linearizable, like reads that go through it.
 * Method: run the graded simulation of lab2b, with all its faults.
 */
import type { CodeSource } from '#harness/simulation/code-source';
import { runScenario } from '#harness/scenario/run-scenario';
import type { Scenario } from '#harness/scenario/scenario';
import { requireModule } from '#harness/testing/require-module';

import { ALL_FAULTS } from './faults';
import { simulateCluster } from './simulate-cluster';
import { STORE_DEFAULTS } from './store-defaults';

const code: CodeSource = {
  instance: () => ({ load: requireModule }),
};

const scenario: Scenario = {
  ...STORE_DEFAULTS,
  id: 'reads without the log',
  faults: ALL_FAULTS,
  run: async (context) => void (await simulateCluster(context, { untilMs: 2_500, config: { readsWithoutLog: true } })),
};

test('requests are linearizable under all faults if reads do not go through the log', async () => {
  const seeds = Number(process.env['SEEDS'] ?? 6);
  for (let seed = 1; seed <= seeds; seed++) {
    const { failure } = await runScenario(scenario, { seed, code, keepEvents: false });
    expect({ seed, failure }).toEqual({ seed, failure: undefined });
  }
});
