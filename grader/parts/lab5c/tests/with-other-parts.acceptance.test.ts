/**
 * Goal: joint consensus works together with PreVote and with reads that bypass the log.
 * Method: run the graded simulation with these parts enabled, and test single nodes with random configurations.
 */
import { START } from '#grader/parts/scenarios/raft/changes';
import { type Draws, drawnRuns } from '#grader/parts/scenarios/draws';
import { appendResponse, heartbeatResponse, vote } from '#grader/parts/scenarios/raft/fake-messages';
import { NodeAmongFakes, STRANGER } from '#grader/parts/scenarios/raft/node-among-fakes';
import type { MemberConfig } from '#grader/parts/scenarios/raft/scripted-member';
import { check } from '#harness/scenario/check';
import type { CodeSource } from '#harness/simulation/code-source';
import { runScenario } from '#harness/scenario/run-scenario';
import type { Scenario } from '#harness/scenario/scenario';
import { purpose } from '#harness/simulation/choices/choices';
import { requireModule } from '#harness/testing/require-module';
import { bytesOf } from '#kit/bytes';
import { makeEntry, makeMessage } from '#kit/raft/message';
import { ConfChangeV2, EntryType, MessageType } from '#kit/wire/raft';

import { configurationAfter, drawChange, drawConfiguration, isJointMajority, votersOf } from './drawn-configurations';
import { changeOf, remove } from './joint-changes';
import { JOINT_CONFIG, JointGroup, confStateOf, storageWithConfiguration } from './joint-group';
import { lastHeartbeatsLost, leavingLeaders } from './leaving-leaders';
import { simulateJoint, simulatedJoint } from './simulation';

const code: CodeSource = {
  instance: () => ({ load: requireModule }),
};

test.each([{ preVote: 'asks' }, { readsWithoutLog: true }] as const)(
  'changes of several members keep the properties of Raft with %j',
  async (more) => {
    const scenario: Scenario = {
      ...simulatedJoint,
      id: JSON.stringify(more),
      run: (context) => simulateJoint(context, more),
    };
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

const INPUTS = purpose('joint: drawn inputs with other parts');

/** Runs `run` on one voter of each of many random configurations. */
async function failureOfVoters(
  more: Partial<MemberConfig>,
  run: (node: NodeAmongFakes, draws: Draws) => void,
): Promise<unknown> {
  const scenario: Scenario = {
    ...leavingLeaders,
    run: (context) =>
      drawnRuns(context, INPUTS, 200, async (draws) => {
        const confState = { ...drawConfiguration(draws), autoLeave: false };
        const config = {
          ...JOINT_CONFIG,
          id: draws.oneOf(votersOf(confState)),
          members: [],
          electionTicks: 10,
          heartbeatTicks: 2,
          ...more,
        };
        run(await NodeAmongFakes.of(context, config, storageWithConfiguration(confState)), draws);
      }),
  };
  return (await runScenario(scenario, { seed: 1, code, keepEvents: false })).failure;
}

/** Applies a random change, provided that it is valid and the node remains a voter. */
function maybeChange(node: NodeAmongFakes, draws: Draws): void {
  const change = drawChange(draws, node.state.confState);
  const after = configurationAfter(node.state.confState, change);
  if (after === undefined || after.autoLeave || !votersOf(after).includes(node.id)) return;
  node.handle('applyConfChangeV2', 'joint changes', (raft) => raft.applyConfChangeV2(change));
}

test('a node campaigns exactly when a majority of each group of voters has agreed to its pre-vote', async () => {
  const failure = await failureOfVoters({ preVote: 'asks' }, (node, draws) => {
    const { term } = node.state;
    const [question] = node.handle('campaign', 'joint majorities', (raft) => raft.campaign());
    const [agreeing, silent] = [[node.id], draws.shuffled([...node.peers, STRANGER])];
    for (;;) {
      const isMajority = isJointMajority(node.state.confState, agreeing);
      node.expect(
        node.id,
        { term: isMajority ? term + 1 : term },
        'joint majorities',
        `The nodes ${agreeing.join(', ')} have agreed`,
      );
      const from = silent.pop();
      if (isMajority || from === undefined) return;
      if (draws.oneIn(3)) maybeChange(node, draws);
      agreeing.push(from);
      node.step(
        node.id,
        makeMessage(MessageType.MsgPreVoteResp, node.id, { from, term: term + 1, context: question!.context }),
      );
    }
  });
  expect(failure).toBeUndefined();
});

test.each([
  ['a read', null],
  ['a lease', { now: () => 0, tickMs: 50, maxDrift: 0.01 }],
])(
  '%s is confirmed exactly when a majority of each group of voters has answered, also if they change meanwhile',
  async (_, lease) => {
    const failure = await failureOfVoters({ readsWithoutLog: true, preVote: 'answers', lease }, (node, draws) => {
      node.campaign(node.id);
      const envelope = (from: number) => ({ from, to: node.id, term: node.state.term });
      for (const from of node.peers) node.step(node.id, vote(envelope(from)));
      for (const from of node.peers) node.step(node.id, appendResponse(envelope(from), START.index + 1));
      const read = (name: string) =>
        node.handle('readIndex', 'confirmed reads', (raft) => raft.readIndex(bytesOf(name)));
      const [heartbeat] = read('a');
      const [answered, silent] = [[node.id], draws.shuffled([...node.peers, STRANGER])];
      read('b');
      for (;;) {
        const isMajority = isJointMajority(node.state.confState, answered);
        // The second read needs its own round, unless there is a lease, or the leader is a majority alone.
        const both = lease !== null || isJointMajority(node.state.confState, [node.id]);
        const [expected, found] = [isMajority ? (both ? 2 : 1) : 0, node.state.reads.confirmed.length];
        check(
          found === expected,
          'confirmed reads',
          () => `The nodes ${answered.join(', ')} have answered. Expected ${expected} confirmed reads, found ${found}.`,
        );
        const from = silent.pop();
        if (isMajority || from === undefined) return;
        if (draws.oneIn(3)) maybeChange(node, draws);
        answered.push(from);
        node.step(node.id, { ...heartbeatResponse(envelope(from)), context: heartbeat!.context });
      }
    });
    expect(failure).toBeUndefined();
  },
);
