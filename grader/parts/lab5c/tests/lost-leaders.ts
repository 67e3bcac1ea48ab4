/**
 * Goal: a group that loses its leader between two changes makes progress, and all its nodes end in the same
 * configuration. Method: replace a member, and lose the leader at each possible moment, that is, after each delivered
 * message.
 */
import { gradedTest } from '#grader/catalogue/define-test';
import { START, addNode } from '#grader/parts/scenarios/raft/changes';
import { ELECTION_TICKS } from '#grader/parts/scenarios/raft/scripted-group';
import { paper } from '#grader/parts/scenarios/references';
import { equalValues } from '#harness/checkers/difference';
import { check } from '#harness/scenario/check';
import type { ScenarioContext } from '#harness/scenario/context';
import { EMPTY_BYTES, bytesOf } from '#kit/bytes';
import { quantity } from '#kit/quantity';
import { describeConfState } from '#kit/raft/conf-state';
import { makeEntry } from '#kit/raft/message';
import { ConfChange, ConfChangeV2, EntryType } from '#kit/wire/raft';

import { add, changeOf, learn } from './joint-changes';
import { JointGroup, confFields, confStateOf } from './joint-group';

const PROPERTY = 'lost leaders';
const BEFORE = confStateOf({ voters: [1, 2, 3], learners: [4] });
const AFTER = confStateOf({ voters: [2, 3, 4], learners: [1] });
const MESSAGES_MAX = 100;

export const lostLeaders = gradedTest('lab5c', 'lost-leader', {
  title: 'A group that loses its leader between two changes elects another one, which leaves the joint configuration',
  points: 10,
  references: paper('section 6'),
  docsAnchor: 'a-lost-leader',
  async run(context) {
    for (const part of [waitsForChange, waitsOnlyForChanges]) await context.part(part);
    let delivered = 0;
    while (await loseLeaderAfter(context, delivered)) delivered++;
    check(delivered > 0, PROPERTY, () => 'Expected messages after a change was proposed, found none.');
  },
});

/**
 * Starts a membership change, and cuts off the leader after `messages` messages have been delivered.
 * @returns whether the change was still in progress at that moment
 */
async function loseLeaderAfter(context: ScenarioContext, messages: number): Promise<boolean> {
  const group = await JointGroup.ledBy(1, context, { confState: BEFORE });
  group.change(1, add(4), learn(1));
  for (let i = 0; i < messages && group.inFlight.length > 0; i++) group.deliver();
  const isInProgress = group.inFlight.length > 0 && messages < MESSAGES_MAX;
  group.isolate(1);
  group.takeInFlight();
  const others = [2, 3, 4];
  const what = `Node 1 proposed to replace itself by node 4, and was lost after ${quantity(messages, 'message')}`;
  const leader = await group.expectElection([2, 3, 4], PROPERTY, what);
  await group.run(2 * ELECTION_TICKS, others);
  const found = confFields(group.confState(leader));
  const isDone = equalValues(found, AFTER);
  check(
    isDone || equalValues(found, BEFORE),
    PROPERTY,
    () =>
      `${what}. Expected the old or the new configuration on node ${leader}, the next leader; found: ` +
      `${describeConfState(found)}.`,
  );
  group.expectConfiguration(others, isDone ? AFTER : BEFORE, PROPERTY, what);
  // Node 1 returns, and learns what has happened.
  group.heal();
  await group.run(4 * ELECTION_TICKS);
  group.expectConfiguration(group.ids, isDone ? AFTER : BEFORE, PROPERTY, `${what}. Then it returned`);
  return isInProgress;
}

/**
 * Node 2 starts with a membership change in its log that is committed but not applied. It must not campaign until it
 * has applied the change.
 */
async function waitsForChange(context: ScenarioContext): Promise<void> {
  const index = START.index + 1;
  const data = ConfChangeV2.encode(changeOf([add(4), learn(1)])).finish();
  const group = await JointGroup.of(context, {
    confState: BEFORE,
    prepare: (storage) => {
      storage.append([makeEntry(START.term, index, data, EntryType.EntryConfChangeV2)]);
      storage.setHardState({ term: START.term, vote: 0, commit: index });
    },
  });
  const { term } = group.status(2);
  group.campaign(2);
  const found = group.status(2);
  const what = `Node 2 knows that entry ${index}, which changes the voters, is committed, and has not applied it`;
  check(
    found.term === term,
    PROPERTY,
    () => `${what}. Expected that it does not campaign, found a ${found.role} in term ${found.term}.`,
    () => ({ unsafe: found.role !== 'follower' }),
  );
  await group.expectElection([2, 3, 4], PROPERTY, `${what}. Then it has applied it`);
}

const DATA = {
  [EntryType.EntryNormal]: bytesOf('x'),
  [EntryType.EntryConfChange]: ConfChange.encode(addNode(4)).finish(),
  [EntryType.EntryConfChangeV2]: ConfChangeV2.encode(changeOf([add(4)])).finish(),
};

/**
 * The types of the entries that node 2 has not applied, how many of them it knows to be committed, and whether it may
 * campaign.
 */
const UNAPPLIED = [
  [[EntryType.EntryNormal], 1, true],
  [[EntryType.EntryNormal, EntryType.EntryConfChangeV2], 1, true],
  [[EntryType.EntryNormal, EntryType.EntryConfChangeV2, EntryType.EntryNormal], 3, false],
  [[EntryType.EntryConfChange], 1, false],
  [[EntryType.EntryNormal, EntryType.EntryConfChange], 2, false],
  [[EntryType.EntryConfChange], 0, true],
  [[EntryType.EntryConfChangeV2], 0, true],
  [[EntryType.EntryConfChangeV2, EntryType.EntryNormal], 2, false],
  [[EntryType.EntryConfChangeV2, EntryType.EntryConfChangeV2], 1, false],
] as const;

/** A no-op has no data, and neither has the change that leaves a joint configuration: only their types differ. */
const NO_DATA = { ...DATA, [EntryType.EntryNormal]: EMPTY_BYTES, [EntryType.EntryConfChangeV2]: EMPTY_BYTES };

async function waitsOnlyForChanges(context: ScenarioContext): Promise<void> {
  await campaignsWithUnapplied(context, BEFORE, DATA, UNAPPLIED);
  // In a joint configuration, the only valid change is the one that leaves it. So keep only the cases with at most one
  // such change.
  const leaving = UNAPPLIED.filter(([types]) =>
    isAtMostOneLeave(types.filter((type) => type !== EntryType.EntryNormal)),
  );
  await campaignsWithUnapplied(context, { ...BEFORE, votersOutgoing: BEFORE.voters.slice(1) }, NO_DATA, leaving);
}

function isAtMostOneLeave(changes: readonly EntryType[]): boolean {
  return changes.length <= 1 && !changes.includes(EntryType.EntryConfChange);
}

async function campaignsWithUnapplied(
  context: ScenarioContext,
  confState: typeof BEFORE,
  data: Readonly<Record<keyof typeof DATA, Uint8Array>>,
  cases: readonly (typeof UNAPPLIED)[number][],
): Promise<void> {
  for (const [types, committed, mayCampaign] of cases) {
    const entries = types.map((type, i) => makeEntry(START.term, START.index + 1 + i, data[type], type));
    const commit = START.index + committed;
    const group = await JointGroup.of(context, {
      confState,
      prepare: (storage) => {
        storage.append(entries);
        storage.setHardState({ term: START.term, vote: 0, commit });
      },
    });
    group.campaign(2);
    const log = entries
      .map(
        ({ index, entryType, data: { length } }) =>
          `entry ${index} of type ${EntryType[entryType]}${length === 0 ? ' without data' : ''}`,
      )
      .join(', ');
    const what = `Node 2 has not applied ${log}. Its commit index is ${commit}, and its election timeout has elapsed`;
    group.expect(2, { role: mayCampaign ? 'candidate' : 'follower' }, PROPERTY, what, () => ({ unsafe: !mayCampaign }));
  }
}
