import { gradedTest } from '#grader/catalogue/define-test';
import { ELECTION_TICKS } from '#grader/parts/scenarios/raft/scripted-group';
import { thesis } from '#grader/parts/scenarios/references';
import type { ScenarioContext } from '#harness/scenario/context';

import { PreVoteGroup } from './pre-vote-group';

const PROPERTY = 'mixed groups';
const WITHIN_TICKS = 40 * ELECTION_TICKS;
const AWAY_TICKS = 6 * ELECTION_TICKS;

/** The size of each group, and its members that campaign without a pre-vote. */
const GROUPS: readonly (readonly [size: number, onlyAnswering: readonly number[]])[] = [
  [3, [3]],
  [3, [2, 3]],
  [3, [1, 2, 3]],
  [5, [1, 5]],
  [5, [2, 3, 4]],
];

export const mixedGroups = gradedTest('lab5a', 'mixed-groups', {
  title:
    'A group in which some members campaign without asking elects a leader, after each leader that is lost and ' +
    'when lost nodes return',
  points: 8,
  references: thesis('section 9.6'),
  docsAnchor: 'members-that-do-not-ask',
  async run(context) {
    for (const [size, onlyAnswering] of GROUPS) await context.part(() => losesLeaders(context, size, onlyAnswering));
  },
});

async function losesLeaders(context: ScenarioContext, size: number, onlyAnswering: readonly number[]): Promise<void> {
  const group = await PreVoteGroup.start(context, { size, onlyAnswering });
  const who = `Of ${size} members, ${onlyAnswering.join(', ')} campaign without asking`;
  for (const time of ['first', 'second', 'third']) {
    const leader = await group.expectLeader(WITHIN_TICKS, PROPERTY, `${who}. All are connected, for the ${time} time`);
    group.isolate(leader);
    const others = group.ids.filter((id) => id !== leader);
    await group.expectLeader(WITHIN_TICKS, PROPERTY, `${who}. Node ${leader}, the ${time} leader, is cut off`, others);
    await group.run(AWAY_TICKS);
    group.heal();
    // Run long enough for any disruption by the returning node to happen.
    await group.run(2 * ELECTION_TICKS);
  }
}
