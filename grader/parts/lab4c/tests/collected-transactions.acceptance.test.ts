/**
 * Goal: garbage collection is invisible to transactions.
 * Method: run whole transactions with and without faults. Then run them again with a known bug.
 */
import { GarbageCollector } from '#cluster/client/transactions/garbage-collector';
import { ALL_FAULTS } from '#grader/parts/scenarios/store/faults';
import type { CodeSource } from '#harness/simulation/code-source';
import { runScenario } from '#harness/scenario/run-scenario';

import { collectedTransactions } from './testing/collected-transactions';

/** Loads the reference solution through jest. */
// eslint-disable-next-line @typescript-eslint/no-require-imports
const code: CodeSource = { instance: () => ({ load: <Exports>(name: string) => require(name) as Exports }) };

const SEEDS = 5;

test.each([
  ['without faults', []],
  ['under all faults', ALL_FAULTS],
])(
  'transactions keep snapshot isolation while old versions are deleted, and one version of each key stays: %s',
  async (_, faults) => {
    const covered = new Set<string>();
    for (let seed = 1; seed <= SEEDS; seed++) {
      const run = await runScenario(collectedTransactions(faults), { seed, code, keepEvents: false });
      expect({ seed, failure: run.failure }).toEqual({ seed, failure: undefined });
      for (const point of run.covered) covered.add(point);
    }
    expect(covered).toContain('a collection ended during transactions');
  },
);

test('this simulation fails if versions are deleted that transactions in progress read', async () => {
  const { collect } = GarbageCollector.prototype;
  jest.spyOn(GarbageCollector.prototype, 'collect').mockImplementation(function (this: GarbageCollector) {
    const open = this as unknown as { options: { runtime: { sleep(ms: number): Promise<void> } } };
    open.options = { ...open.options, runtime: { ...open.options.runtime, sleep: () => Promise.resolve() } };
    return collect.call(this);
  });
  const properties: (string | undefined)[] = [];
  for (let seed = 1; seed <= SEEDS && !properties.includes('snapshot isolation'); seed++) {
    const { failure } = await runScenario(collectedTransactions([]), { seed, code, keepEvents: false });
    properties.push(failure?.property);
  }
  expect(properties).toContain('snapshot isolation');
});
