/**
 * Goal: a clock that stands still breaks each of the two leases, and nothing else. Method: the steps of
 * `production/suspension` run on the reference, with and without leases.
 */
import type { RaftKind } from '#cluster/profiles';
import type { ScenarioContext } from '#harness/scenario/context';
import { runScenario } from '#harness/scenario/run-scenario';
import { requireModule } from '#harness/testing/require-module';

import { runSuspension } from './suspension-run';

async function failureOf(raft: RaftKind, role: 'region' | 'scheduler'): Promise<string | undefined> {
  const run = (context: ScenarioContext): Promise<void> => runSuspension(context, raft, [role]);
  const { failure } = await runScenario(
    { id: 'suspension', faults: [], run, maxMilliseconds: 100_000 },
    { seed: 1, code: { instance: () => ({ load: requireModule }) }, keepEvents: false },
  );
  return failure?.message;
}

test.each([
  ['region', /^A read of .*: expected 2, .* Found 1\.$/],
  ['scheduler', /^A timestamp of store \d: expected one after /],
] as const)('a suspended leader of the %s gives a stale answer only with a lease', async (role, stale) => {
  expect(await failureOf('trust-clocks', role)).toMatch(stale);
  expect(await failureOf('production', role)).toBeUndefined();
});
