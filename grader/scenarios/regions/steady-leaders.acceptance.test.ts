/**
 * Goal: what real stores do to keep their leaders breaks no rule of Raft. Method: the graded simulation of regions that split and move, with the
 * configuration of the processes.
 */
import { realStore } from '#cluster/store/real-store';
import type { CodeSource } from '#harness/scenario/code-source';
import { runScenario } from '#harness/scenario/run-scenario';
import type { Scenario } from '#harness/scenario/scenario';

import { simulateRegions } from './simulate-regions';

const code: CodeSource = { instance: () => ({ load: <Exports>(name: string) => jest.requireActual<object>(name) as Exports }) };

const scenario: Scenario = {
  id: 'steady leaders',
  faults: ['crash', 'partition', 'cut', 'pause', 'loss', 'delay', 'slow disk'],
  maxEvents: 3_000_000,
  maxMilliseconds: 100_000,
  run: async (context) => {
    await simulateRegions(context, {
      untilMs: 2_500,
      clients: 3,
      operator: {
        mix: ['change peer', 'split', 'transfer'],
        splitKeys: ['b', 'd'].map((key) => new TextEncoder().encode(key)),
        everyMs: 200,
      },
      config: realStore(),
    });
  },
};

test('regions with pre-votes and early heartbeats keep the rules of Raft, while they split and move under faults', async () => {
  const seeds = Number(process.env['SEEDS'] ?? 6);
  for (let seed = 1; seed <= seeds; seed++) {
    const { failure } = await runScenario(scenario, { seed, code, keepEvents: false });
    expect({ seed, failure }).toEqual({ seed, failure: undefined });
  }
});
