import { gradedTest, testCase } from '#grader/catalogue/define-test';
import { TIMEOUTS } from '#grader/parts/scenarios/raft/election-settings';
import { paper } from '#grader/parts/scenarios/references';
import type { ScenarioContext } from '#harness/scenario/context';
import { check } from '#harness/scenario/check';
import { ScriptedGroup } from '#grader/parts/scenarios/raft/scripted-group';
import { alwaysUnsafe } from '#harness/verdict/cause';

const PROPERTY = 'elected leader';

/** A connected group elects a leader within this many timeouts: 20 split votes in a row are practically impossible. */
const ENOUGH_TIMEOUTS = 40;

export const electionsEnd = gradedTest('lab2aa', 'elections-end', {
  title: 'The group elects a stable leader, even after a split vote or after a node comes back with a higher term',
  points: 1,
  seeds: 20,
  settings: TIMEOUTS,
  references: paper('section 5.2'),
  docsAnchor: 'timeouts',
  cases: () => [
    testCase('A split vote elects nobody, and a later election finds a stable leader', splitVote),
    testCase('The group has a stable leader again after an isolated node returns', returnsWithHigherTerm),
  ],
});

async function splitVote(context: ScenarioContext): Promise<void> {
  const group = await ScriptedGroup.start(context, { size: 4, replicates: false });
  // Nodes 1 and 2 cannot reach each other, so both become candidates in the same term.
  group.isDropped = ({ from, to }) => from + to === 3;
  const requests = [group.becomeCandidate(1), group.becomeCandidate(2)];
  check(
    group.status(1).term === group.status(2).term,
    PROPERTY,
    () =>
      `Expected two new nodes to become candidates in the same term, found terms ${group.status(1).term} and ` +
      `${group.status(2).term}.`,
  );
  // Node 3 votes for 1, and node 4 for 2. Each has two votes and needs three.
  for (const message of requests.flat()) if (message.to === message.from + 2) group.step(message.to, message);
  await group.settle();
  group.heal();
  const leaders = group.leaders();
  check(
    leaders.length === 0,
    'elections',
    () => `Expected no leader in a group of 4 with 2 votes for each candidate, found node ${leaders[0]}.`,
    alwaysUnsafe,
  );
  await expectOneLeader(group, 'after a split vote');
}

async function returnsWithHigherTerm(context: ScenarioContext): Promise<void> {
  const group = await ScriptedGroup.start(context, { size: 5, replicates: false });
  await group.elect(1);
  // Node 5 gets no heartbeats, so each of its elections raises its term. When it returns, that term deposes node 1.
  group.isolate(5);
  await group.run(10 * group.electionTicks);
  const { leader } = group.status(2);
  check(
    leader === 1,
    'heartbeats',
    () => `Only node 5 was isolated. Expected node 2 to follow leader 1, found leader ${leader}.`,
  );
  group.heal();
  await expectOneLeader(group, 'after a node returned that had started many elections');
}

async function expectOneLeader(group: ScriptedGroup, when: string): Promise<void> {
  const enough = ENOUGH_TIMEOUTS * group.electionTicks;
  for (let tick = 0; tick < enough && group.agreedLeader() === undefined; tick++) await group.run(1);
  const leader = group.agreedLeader();
  check(
    leader !== undefined,
    PROPERTY,
    () => `Expected all nodes to follow one leader ${enough} ticks ${when}, found:\n${group.describe()}`,
  );
  const { term } = group.status(leader);
  await group.run(5 * group.electionTicks);
  const now = group.status(leader);
  check(
    now.role === 'leader' && now.term === term,
    PROPERTY,
    () =>
      `Expected the leader of term ${term} to stay leader for ${5 * group.electionTicks} ticks ${when}, found ` +
      `${now.role} in term ${now.term}.`,
  );
}
