/** Goal: joint consensus works together with PreVote and with reads without the log. Method: the graded simulation, with these parts switched on. */
import { START } from '#grader/scenarios/raft/changes';
import { vote } from '#grader/scenarios/raft/fake-messages';
import type { CodeSource } from '#harness/scenario/code-source';
import { runScenario } from '#harness/scenario/run-scenario';
import type { Scenario } from '#harness/scenario/scenario';
import { makeEntry } from '#kit/raft/message';
import { ConfChangeV2, EntryType } from '#kit/wire/raft';

import { changeOf, remove } from './joint-changes';
import { JointGroup, confStateOf } from './joint-group';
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

test('a candidate that learns of its own removal does not win with votes that come later', async () => {
  const run: Scenario['run'] = async (context) => {
    const [index, data] = [START.index + 1, ConfChangeV2.encode(changeOf([remove(1)])).finish()];
    const group = await JointGroup.of(context, {
      confState: confStateOf({ voters: [1, 2, 3], learners: [4] }),
      prepare: (storage) => storage.append([makeEntry(START.term, index, data, EntryType.EntryConfChangeV2)]),
    });
    group.becomeCandidate(1);
    const { term } = group.status(1);
    group.step(1, { ...vote({ from: 4, to: 1, term }, true), commit: index, logTerm: START.term });
    for (const from of [2, 3]) group.step(1, vote({ from, to: 1, term }));
    group.expect(1, { role: 'follower', applied: index }, 'leaders that leave', 'Node 1 was removed');
  };
  expect((await runScenario({ ...leavingLeaders, run }, { seed: 1, code, keepEvents: false })).failure).toBeUndefined();
});
