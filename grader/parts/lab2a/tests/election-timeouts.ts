import { ALL_FIELDS } from '#grader/parts/scenarios/settings';
import { gradedTest, testCase } from '#grader/catalogue/define-test';
import { TIMEOUTS } from '#grader/parts/scenarios/raft/election-settings';
import { paper } from '#grader/parts/scenarios/references';
import type { ScenarioContext } from '#harness/scenario/context';
import { check } from '#harness/scenario/check';
import { heartbeat } from '#grader/parts/scenarios/raft/fake-messages';
import { ScriptedGroup } from '#grader/parts/scenarios/raft/scripted-group';

import { LATER_PARTS, restartsInSameTerm } from './election-later-parts';
import { RESTARTS, restartsTimer, TICKS_BEFORE_RESTART } from './election-redraws';
import { expectInRange, expectSpread, SPREAD_MIN, tickIgnoringRepeats, ticksToElection } from './election-ticks';
import { waitsExtremeTimeouts } from './range-ends';

const PROPERTY = 'election timeout';
const MANY_NODES = 60;
const MANY_TIMES = 30;

export const timeouts = gradedTest('lab2aa', 'timeouts', {
  title: 'For each election, a node draws a new random timeout between electionTicks and 2 · electionTicks - 1',
  points: 1,
  seeds: 5,
  settings: [...TIMEOUTS, TICKS_BEFORE_RESTART, LATER_PARTS, { ...ALL_FIELDS, values: [true, false, false] }],
  references: paper('section 5.2'),
  docsAnchor: 'timeouts',
  cases: () => [
    testCase('New nodes draw different timeouts from the allowed range', rarelyEqual),
    testCase('A follower draws a new timeout from the allowed range for each election', drawnAgain),
    testCase('A candidate without responses tries again after a new random timeout', candidatesToo),
    testCase('The timer restarts, with a new timeout if the event requires it', restartsTimer, { each: RESTARTS }),
    testCase('becomeFollower restarts the timer in the same term', restartsInSameTerm, { onlyWith: LATER_PARTS }),
    testCase('The range also holds for an extreme electionTicks', waitsExtremeTimeouts, { onlyWith: ALL_FIELDS }),
  ],
});

/** Nodes with equal timeouts start their elections together, and split the vote. */
async function rarelyEqual(context: ScenarioContext): Promise<void> {
  const group = await ScriptedGroup.start(context, { size: MANY_NODES, replicates: false });
  const all = group.ids.map((id) => ticksToElection(group, id));
  const counts = all.map((ticks) => all.filter((other) => other === ticks).length);
  // In 60 draws from 7 or more values, the most frequent value occurs about 6 to 15 times. It does not occur 30 times.
  const max = Math.max(...counts);
  check(
    max < MANY_NODES / 2,
    PROPERTY,
    () =>
      `Expected fewer than ${MANY_NODES / 2} of ${MANY_NODES} new nodes with the same timeout, found ${max}: ` +
      `${all.join(', ')}.`,
  );
  expectSpread(all, Math.floor(0.7 * group.electionTicks), `the timeouts of ${MANY_NODES} new nodes`);
}

async function drawnAgain(context: ScenarioContext): Promise<void> {
  const group = await ScriptedGroup.start(context, { size: 3, replicates: false });
  const all: number[] = [];
  for (let time = 0; time < MANY_TIMES; time++) {
    all.push(ticksToElection(group, 1));
    followsNewLeader(group);
  }
  expectSpread(all, SPREAD_MIN, `${MANY_TIMES} timeouts of one node, one after the other`);
}

/** Node 1 receives a heartbeat of a later term than its own. */
function followsNewLeader(group: ScriptedGroup): void {
  group.step(1, heartbeat({ from: 2, to: 1, term: group.status(1).term + 1 }));
  group.takeInFlight();
}

async function candidatesToo(context: ScenarioContext): Promise<void> {
  const group = await ScriptedGroup.start(context, { size: 3, replicates: false });
  group.becomeCandidate(1);
  const all: number[] = [];
  for (let time = 0; time < MANY_TIMES; time++) {
    const { term } = group.status(1);
    let ticks = 0;
    while (group.status(1).term === term && ticks < 2 * group.electionTicks) {
      tickIgnoringRepeats(group, 1);
      ticks++;
    }
    const sendsRequests = group.takeInFlight().length > 0;
    check(
      sendsRequests,
      PROPERTY,
      () => `Expected a candidate without responses to request votes again within ${ticks} ticks, found no request.`,
    );
    // If the term is unchanged, the solution uses pre-vote, and there is nothing more to check.
    if (group.status(1).term === term) return;
    expectInRange(ticks, 'a candidate without responses', group.electionTicks);
    all.push(ticks);
  }
  expectSpread(all, SPREAD_MIN, `${MANY_TIMES} timeouts of one candidate, one after the other`);
}
