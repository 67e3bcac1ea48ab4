/**
 * tests/grader/two-sided.acceptance.test.ts records how many states the reference reaches when locks can also expire
 * and requests can be duplicated.
 */
import type { TransactionExploration } from '#harness/exploration/transactions/explore-transactions';
import type { Disturbances } from '#harness/exploration/transactions/group-steps';
import { printPath, printSteps } from '#harness/exploration/transactions/step';
import type { ScenarioContext } from '#harness/scenario/context';
import { runScenario } from '#harness/scenario/run-scenario';
import { requireModule } from '#harness/testing/require-module';
import type { CheckTxnStatusResponse } from '#kit/wire/kvrpc';

import { type ExploredPair, skewed, transfers } from './explored-pairs';
import { DISTURBANCES, explorePair } from './explored-transactions';

const [NOTHING] = DISTURBANCES as [Disturbances, Disturbances];

// The exports of modules, keyed by module name.
type Modules = Readonly<Record<string, object>>;

/** @param replaced buggy modules that replace those of the reference */
async function explore(
  pair: ExploredPair,
  disturbances: Disturbances,
  replaced: Modules = {},
  onlyPath?: readonly string[],
): Promise<TransactionExploration> {
  const load = <Exports>(name: string): Exports => (replaced[name] ?? requireModule<object>(name)) as Exports;
  let result: TransactionExploration | undefined;
  const run = async (context: ScenarioContext): Promise<void> =>
    void (result = await explorePair(context, pair, disturbances));
  const { failure } = await runScenario(
    { id: 'exploration', faults: [], run },
    { seed: 1, code: { instance: () => ({ load }) }, keepEvents: false, onlyPath },
  );
  expect(failure).toBeUndefined();
  return result!;
}

test('the number of states equals a count by hand', async () => {
  const program = { name: 'reads x', writes: () => ({}) };
  const pair: ExploredPair = { title: 'Two reads', programs: [program, program], keys: [['x']], before: { x: '1' } };
  const { states } = await explore(pair, NOTHING);
  // Each client is in one of three states: not started, has a timestamp, or has read x. The sum counts the states in
  // which neither, only the first, only the second, or both have started. If both have, either can have the earlier
  // timestamp.
  expect(states).toBe(1 + 2 + 2 + 2 * 2 * 2);
});

test('write skew occurs only if each transaction reads what the other one writes', async () => {
  expect((await explore(skewed, NOTHING)).ends).toEqual({ 'serial order': 2, 'write skew': 4 });
  expect((await explore(transfers, NOTHING)).ends['write skew']).toBe(0);
});

const kvCheckTxnStatus = (): Promise<CheckTxnStatusResponse> =>
  Promise.resolve({ lockTtl: 0, commitVersion: 0n, action: 0 });
const ALWAYS_ROLLED_BACK = { '#labs/lab4c/check-txn-status': { kvCheckTxnStatus } };

test('a known path gives the same failure, with one state per step of a client', async () => {
  const { failure } = await explore(transfers, NOTHING, ALWAYS_ROLLED_BACK);
  const path = printSteps(failure!.path);
  const again = await explore(transfers, NOTHING, ALWAYS_ROLLED_BACK, path);
  expect([again.failure!.message, printSteps(again.failure!.path), again.states]).toEqual([
    failure!.message,
    path,
    1 + 7,
  ]);
});

test('a bug is found with a shortest path to it', async () => {
  const { failure } = await explore(transfers, NOTHING, ALWAYS_ROLLED_BACK);
  expect(`${failure?.message}\n${printPath(failure!.path)}`).toMatchInlineSnapshot(`
    "No order of the two transactions explains their results, and it is not write skew.
      Before them: x = "5", y = "5".
      Client 1 moves 1 from x to y. It started at 3, read x = "5", y = "5", and committed x = "4", y = "6" at 4.
      Client 2 did not start.
      After them: x = "4", y = "5".
      1. client 1: get a timestamp → 3
      2. client 1: get "x" → "5"
      3. client 1: get "y" → "5"
      4. client 1: prewrite "x" (primary) → locked
      5. client 1: prewrite "y" → locked
      6. client 1: get a timestamp → 4
      7. client 1: commit "x" at 4 → committed
      8. client 1 crashes
      9. time passes: the locks of all transactions that have started expire
      10. client 3: get "x" → "4"
      11. client 3: get "y" → refused, "y" has a lock of client 1
      12. client 3: ask "x" for the status of client 1 → rolled back
      13. client 3: resolve the locks of client 1 in region 2: roll back → done
      14. client 3: get "y" → "5""
  `);
});
