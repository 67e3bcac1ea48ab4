/**
 * Goal: every `electionTicks` ticks after its election, a leader checks which members have responded since the last
 * check. It counts each member once, including itself. Method: random members respond at random ticks. After each tick,
 * the leader is compared with a model: the set of members that have responded.
 */
import { Draws } from '#grader/parts/scenarios/draws';
import { check, checkSame } from '#harness/scenario/check';
import type { ScenarioContext } from '#harness/scenario/context';
import { purpose } from '#harness/simulation/choices/choices';
import type { RaftStatus } from '#kit/raft/state';
import { heartbeatResponse, storageWith } from '#grader/parts/scenarios/raft/fake-messages';
import { ScriptedGroup } from '#grader/parts/scenarios/raft/scripted-group';
import { quantity } from '#kit/quantity';

import { drawIndexes } from './election-logs';
import { standingOf } from './election-model';
import { groupWithLongLog, stayForLong, winElection } from './roles';

const PROPERTY = 'quorum check';
const RESPONSES = purpose('responses to a leader that checks its quorum');
const STRANGER = 9;
const TERMS = 8;
const CHECKS_MAX = 6;
const COPIES = { never: 0, once: 1, twice: 2 };

/** A response that a leader receives after `tick` ticks of a period. */
interface Response {
  readonly tick: number;
  readonly from: number;
  readonly isOld: boolean;
}

/** @param number identifies the group; each group draws its own size and responses */
export async function randomResponses(context: ScenarioContext, number: number): Promise<void> {
  const draws = new Draws(context, RESPONSES, number);
  const size = draws.between(2, 6);
  // The late responses need an earlier term that node 1 can have led.
  const storage = () => storageWith([], { term: 1, vote: 1 });
  const group = await ScriptedGroup.start(context, { size, checkQuorum: true, replicates: false, storage });
  leadSeveralTerms(group, draws);
}

/** As `randomResponses`, with a huge log, and perhaps after many elections or a long time in office. */
export async function largeResponses(context: ScenarioContext, draws: Draws): Promise<void> {
  const options = { size: draws.between(2, 6), checkQuorum: true, replicates: false };
  const group = await groupWithLongLog(context, draws, options);
  if (group.driver(1).node.inspect().log.entries.length > 0) drawIndexes(draws, group, 1);
  if (draws.oneIn(4)) stayForLong(group);
  leadSeveralTerms(group, draws, () => draws.oneIn(12));
}

function leadSeveralTerms(group: ScriptedGroup, draws: Draws, leadsForLong = (): boolean => false): void {
  for (let time = 0; time < TERMS; time++) {
    winElection(group, draws.below(group.electionTicks));
    if (leadsForLong()) stayForLong(group);
    expectLeads(group, group.status(1), 'when a majority had voted for it');
    for (let checks = 0; checks < CHECKS_MAX && group.status(1).role === 'leader'; checks++) {
      const when = checks === 0 ? 'its election' : `its quorum check number ${checks}`;
      period(group, when, drawResponses(group, draws));
    }
    if (group.status(1).role === 'leader') return;
  }
}

/**
 * Each other member responds with probability 1/2, some of them twice. Messages of nodes that are not members, and late
 * responses, do not count.
 */
function drawResponses(group: ScriptedGroup, draws: Draws): readonly Response[] {
  const responses: Response[] = [];
  for (const from of [...group.ids.slice(1), STRANGER]) {
    const isOld = draws.oneIn(4);
    const copies = COPIES[draws.weighted({ never: 2, once: 1, twice: 1 })];
    for (let left = copies; left > 0; left--) responses.push({ tick: draws.below(group.electionTicks), from, isOld });
  }
  return responses;
}

/** Ticks until the next quorum check. Node 1 must lead until then, and afterwards only if a majority has responded. */
function period(group: ScriptedGroup, when: string, responses: readonly Response[]): void {
  const before = group.status(1);
  const heard = new Set([1]);
  for (let tick = 0; tick < group.electionTicks; tick++) {
    expectLeads(group, before, `${quantity(tick, 'tick')} after ${when}`);
    for (const response of responses) {
      if (response.tick !== tick) continue;
      const { from, isOld } = response;
      group.step(1, heartbeatResponse({ from, to: 1, term: isOld ? before.term - 1 : before.term }));
      if (!isOld && group.ids.includes(from)) heard.add(from);
    }
    group.tick(1);
    group.takeInFlight();
  }
  const members = group.ids.filter((id) => heard.has(id));
  const what =
    `${group.electionTicks} ticks after ${when}, since which it has heard from ` +
    `${members.join(', ')} (itself included), ${heard.size} of ${group.ids.length}. Votes do not count`;
  if (heard.size > group.ids.length / 2) expectLeads(group, before, what);
  else expectSteppedDown(group, before, what);
}

function expectLeads(group: ScriptedGroup, { term }: RaftStatus, when: string): void {
  const now = group.status(1);
  const leads = now.role === 'leader' && now.term === term;
  check(
    leads,
    PROPERTY,
    () => `${who(group)}, ${when}: expected the leader of term ${term}, found a ${now.role} of term ${now.term}.`,
  );
}

function expectSteppedDown(group: ScriptedGroup, { term, vote }: RaftStatus, when: string): void {
  checkSame(standingOf(group.status(1)), { role: 'follower', term, vote, leader: 0 }, PROPERTY, {
    print: (status) => `a ${status.role} in term ${status.term} with vote ${status.vote} and leader ${status.leader}`,
    message: (expected, found) => `${who(group)}, ${when}: expected ${expected} (0: unknown), found ${found}.`,
  });
}

function who(group: ScriptedGroup): string {
  return `The leader of a group of ${group.ids.length} with checkQuorum and electionTicks ${group.electionTicks}`;
}
