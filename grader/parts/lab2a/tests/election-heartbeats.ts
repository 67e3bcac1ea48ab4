import { gradedTest, testCase } from '#grader/catalogue/define-test';
import { INDEX_OFFSET, TIMEOUTS } from '#grader/parts/scenarios/raft/election-settings';
import { CLUSTER_INPUTS, ID_OFFSET } from '#grader/parts/scenarios/settings';
import { paper } from '#grader/parts/scenarios/references';
import type { ScenarioContext } from '#harness/scenario/context';
import { PADDING } from '#harness/scenario/padding';
import { check } from '#harness/scenario/check';
import { type Message, MessageType } from '#kit/wire/raft';
import { heartbeat, heartbeatResponse, voteRequest } from '#grader/parts/scenarios/raft/fake-messages';
import { ScriptedGroup } from '#grader/parts/scenarios/raft/scripted-group';
import { quantity } from '#kit/quantity';

import { heartbeatsAfterChanges, heartbeatsOfLeader, LATER_PARTS } from './election-later-parts';
import { followsForLong, leadsSilentMember, leadsWithBacklog } from './election-long-failures';
import { hasRestartedTimer } from './election-ticks';

const PROPERTY = 'heartbeats';
const CONFIGS = [false, true].flatMap((checkQuorum) =>
  [1, 3].map((heartbeatTicks) => ({ heartbeatTicks, checkQuorum })),
);

export const heartbeats = gradedTest('lab2aa', 'heartbeats', {
  title:
    'A leader sends regular heartbeats, which prevent elections. When the heartbeats stop, a follower ' +
    'starts an election',
  points: 1,
  settings: [...TIMEOUTS, ID_OFFSET, INDEX_OFFSET, LATER_PARTS, CLUSTER_INPUTS],
  references: paper('section 5.2'),
  docsAnchor: 'heartbeats',
  casesAreParts: false,
  cases: () => [
    testCase('A leader sends heartbeats every heartbeatTicks ticks', everyInterval, { each: CONFIGS }),
    testCase('Nobody starts an election while the heartbeats arrive', keepsTheLeader),
    testCase('A heartbeat and a granted vote restart the election timer', resetsTheTimer),
    testCase('The followers elect a new leader when the heartbeats stop', missedHeartbeats),
    testCase('A new leader has correct progress and safe heartbeats', heartbeatsOfLeader, { onlyWith: LATER_PARTS }),
    testCase('Heartbeats and the quorum follow the current list of members', heartbeatsAfterChanges, {
      onlyWith: CLUSTER_INPUTS,
      isPart: true,
    }),
    testCase('A member that is silent for a long time still gets every heartbeat', leadsSilentMember, {
      each: [true, false],
      onlyWith: PADDING,
      isPart: true,
    }),
    testCase('A follower answers every heartbeat, and notices when they stop', followsForLong, {
      onlyWith: PADDING,
      isPart: true,
    }),
    testCase('Elections, heartbeats and quorum checks are on time with a huge log', leadsWithBacklog, {
      onlyWith: PADDING,
      isPart: true,
    }),
  ],
});

/** Heartbeats are also due in the tick in which the leader checks its quorum. One additional heartbeat is allowed. */
async function everyInterval(
  context: ScenarioContext,
  { heartbeatTicks, checkQuorum }: { readonly heartbeatTicks: number; readonly checkQuorum: boolean },
): Promise<void> {
  const group = await ScriptedGroup.start(context, { size: 5, replicates: false, heartbeatTicks, checkQuorum });
  await group.elect(2);
  const intervals = 10;
  const counts = new Map([1, 3, 4, 5].map((id) => [id, 0]));
  for (let interval = 1; interval <= intervals; interval++) {
    group.tick(2, heartbeatTicks);
    const { role } = group.status(2);
    check(
      role === 'leader',
      'quorum check',
      () =>
        `${checkQuorum ? 'With checkQuorum and answers of two members' : 'Without checkQuorum'}: ` +
        `expected node 2 to stay the leader, found a ${role}.`,
    );
    const { term } = group.status(2);
    for (const { msgType, to, term: sentTerm } of group.takeInFlight()) {
      if (msgType === MessageType.MsgHeartbeat && sentTerm === term) counts.set(to, counts.get(to)! + 1);
    }
    if (checkQuorum) for (const from of [1, 3]) group.step(2, heartbeatResponse({ from, to: 2, term }));
    for (const [id, count] of counts) {
      const inTime = count >= interval && count <= interval + 1;
      check(
        inTime,
        PROPERTY,
        () =>
          `Expected ${interval} or ${quantity(interval + 1, 'heartbeat')} to node ${id} in ` +
          `${quantity(interval, 'interval')} of ` +
          `${quantity(heartbeatTicks, 'tick')}${checkQuorum ? ', with checkQuorum' : ''}, found ${count}.`,
      );
    }
  }
}

async function keepsTheLeader(context: ScenarioContext): Promise<void> {
  const group = await ScriptedGroup.start(context, { size: 3, replicates: false });
  await group.elect(2);
  await group.run(1);
  const { term } = group.status(2);
  await group.run(20 * group.electionTicks);
  for (const id of group.ids) {
    const status = group.status(id);
    const good = status.term === term && status.leader === 2;
    check(
      good,
      'election timeout',
      () =>
        `No message was lost since node 2 was elected. Expected node ${id} in term ${term} with leader 2, found term ` +
        `${status.term} with leader ${status.leader}.`,
    );
  }
}

async function resetsTheTimer(context: ScenarioContext): Promise<void> {
  const group = await ScriptedGroup.start(context, { size: 3, replicates: false });
  for (let term = 1; term <= 20; term += 2) {
    waitsAfter(group, 'a heartbeat of a new leader', heartbeat({ from: 2, to: 1, term }));
    waitsAfter(group, 'a heartbeat', heartbeat({ from: 2, to: 1, term }));
    // Move the node to the next term without telling it a leader: a node that knows a leader may refuse to vote.
    group.step(1, heartbeatResponse({ from: 2, to: 1, term: term + 1 }));
    // A new term alone need not restart the timer.
    if (hasRestartedTimer(group)) waits(group, 'entering a new term');
    waitsAfter(group, 'granting its vote', voteRequest({ from: 3, to: 1, term: term + 1 }));
  }
}

function waitsAfter(group: ScriptedGroup, what: string, message: Message): void {
  group.step(1, message);
  waits(group, what);
}

function waits(group: ScriptedGroup, what: string): void {
  group.takeInFlight();
  group.tick(1, group.electionTicks - 1);
  check(
    group.inFlight.length === 0,
    'election timeout',
    () =>
      `Expected a follower to wait at least ${group.electionTicks} ticks after ${what}, found an election after ` +
      `${group.electionTicks - 1} ticks or fewer.`,
  );
}

async function missedHeartbeats(context: ScenarioContext): Promise<void> {
  const group = await ScriptedGroup.start(context, { size: 3, replicates: false });
  await group.elect(1);
  const { term } = group.status(1);
  group.isolate(1);
  await group.run(20 * group.electionTicks);
  const leaders = group.leaders().filter((id) => id !== 1);
  const elected = leaders.length === 1 && group.status(leaders[0]!).term > term;
  check(
    elected,
    PROPERTY,
    () =>
      `The leader of term ${term} was isolated for ${20 * group.electionTicks} ticks. ` +
      `Expected one leader of a later term among the two others, found:\n${group.describe()}`,
  );
}
