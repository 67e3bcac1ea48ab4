/** Goal: joint consensus works together with PreVote and with reads without the log. Method: the graded simulation, with these parts switched on. */
import type { CodeSource } from '#harness/scenario/code-source';
import { runScenario } from '#harness/scenario/run-scenario';
import type { Scenario } from '#harness/scenario/scenario';

import { lastHeartbeatsLost, leavingLeaders } from './leaving-leaders';
import { simulateJoint, simulatedJoint } from './simulation';

const code: CodeSource = { instance: () => ({ load: <Exports>(name: string) => jest.requireActual<object>(name) as Exports }) };

test.each([{ preVote: 'asks' }, { readsWithoutLog: true }] as const)(
  'changes of several members keep the properties of Raft with %j',
  async (more) => {
    const scenario: Scenario = { ...simulatedJoint, id: JSON.stringify(more), run: (context) => simulateJoint(context, more) };
    const seeds = Number(process.env['SEEDS'] ?? 5);
    for (let seed = 1; seed <= seeds; seed++) {
      const { failure } = await runScenario(scenario, { seed, code, keepEvents: false });
      expect({ seed, failure }).toEqual({ seed, failure: undefined });
    }
  },
);

test('a node that asks for pre-votes learns from a removed leader that the change is committed', async () => {
  const scenario: Scenario = { ...leavingLeaders, run: (context) => lastHeartbeatsLost(context, { preVote: 'asks' }) };
  expect((await runScenario(scenario, { seed: 1, code, keepEvents: false })).failure).toBeUndefined();
});
