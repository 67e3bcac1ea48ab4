import { runScenario } from '#harness/scenario/run-scenario';
import type { CodeSource } from '#harness/simulation/code-source';
import { WAIT_KINDS } from '#harness/simulation/held-waits';
import { requireModule } from '#harness/testing/require-module';

import { compactedLogs } from './simulations';

const code: CodeSource = {
  instance: () => ({ load: requireModule }),
};

test('a leader whose tick is held is not accused of a long log', async () => {
  const tick = { kind: 'hold', wait: WAIT_KINDS.indexOf('timer'), nthName: 1, fromMs: 0, toMs: 2_500 } as const;
  const faults = [1, 2, 3].map((store) => ({ ...tick, store }));
  const { failure, covered } = await runScenario(compactedLogs, {
    seed: 1,
    code,
    keepEvents: false,
    variation: { faults, stores: 3 },
  });
  expect([failure, covered]).toEqual([undefined, expect.arrayContaining(['a wait was held'])]);
});
