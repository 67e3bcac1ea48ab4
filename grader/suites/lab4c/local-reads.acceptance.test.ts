/**
 * Goal: transactions on real stores read what their store has applied, and keep snapshot isolation. Method: the graded simulation under all faults, with the
 * configuration of the processes.
 */
import { ALL_FAULTS } from '#grader/scenarios/store/faults';
import { ALL_KINDS } from '#grader/scenarios/transactions/transaction-kinds';
import type { CodeSource } from '#harness/scenario/code-source';
import { runScenario } from '#harness/scenario/run-scenario';
import type { Scenario } from '#harness/scenario/scenario';

import { runTransactions } from './whole-transactions';

const code: CodeSource = { instance: () => ({ load: <Exports>(name: string) => jest.requireActual<object>(name) as Exports }) };

const scenario: Scenario = {
  id: 'local reads',
  faults: ALL_FAULTS,
  maxEvents: 5_000_000,
  maxMilliseconds: 200_000,
  run: async (context) => {
    await runTransactions(context, {
      workload: { clients: 5, untilMs: 2_500, kinds: ALL_KINDS, crashOneOf: 6 },
      changesRegions: true,
      options: { usesAsyncCommit: true, usesOnePhaseCommit: true },
      storage: { readsLocally: true, readsBeforeConfirmed: true },
    });
  },
};

test('transactions have snapshot isolation if they read what the leader has, while leaders change under faults', async () => {
  const seeds = Number(process.env['SEEDS'] ?? 6);
  for (let seed = 1; seed <= seeds; seed++) {
    const { failure } = await runScenario(scenario, { seed, code, keepEvents: false });
    expect({ seed, failure }).toEqual({ seed, failure: undefined });
  }
});
