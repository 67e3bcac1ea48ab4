/**
 * Goal: each event that must restart the election timer does so, and draws a new timeout if it must. Method: `random`
 * returns 0 until the event, and random numbers from then on. So a timeout that was drawn before the event is always
 * the minimum.
 */
import type { ScenarioContext } from '#harness/scenario/context';
import type { Setting } from '#harness/scenario/settings';
import { purpose } from '#harness/simulation/choices/choices';
import {
  appendMessage,
  heartbeat,
  heartbeatResponse,
  vote,
  voteRequest,
} from '#grader/parts/scenarios/raft/fake-messages';
import { type GroupOptions, ScriptedGroup } from '#grader/parts/scenarios/raft/scripted-group';

import { expectSpread, SPREAD_MIN, ticksToElection } from './election-ticks';

const REDRAWS = purpose('election timeouts that are drawn again');
const MANY_TIMES = 20;

export const TICKS_BEFORE_RESTART: Setting<number> = {
  name: 'ticksBeforeRestart',
  meaning: 'The number of ticks that pass before an event that restarts the election timer.',
  default: 0,
  values: [1, 6],
};

/** An event that resets the election timer of node 1. */
export interface Restart {
  readonly what: string;
  /** Puts node 1 into the state just before the reset, in a new term. */
  readonly prepare: (group: ScriptedGroup) => Promise<void> | void;
  readonly restart: (group: ScriptedGroup) => void;
  /** What a solution may leave unchanged: the length of the timeout, or the whole timer. Default: neither. */
  readonly mayKeep?: 'timeout' | 'timer';
}

const entersTerm = (group: ScriptedGroup): void =>
  group.step(1, heartbeatResponse({ from: 2, to: 1, term: termOf(group) + 1 }));
const entersTermOfLeader = (group: ScriptedGroup): void =>
  group.step(1, heartbeat({ from: 2, to: 1, term: termOf(group) + 1 }));
const receivesHeartbeat = (group: ScriptedGroup): void =>
  group.step(1, heartbeat({ from: 2, to: 1, term: termOf(group) }));
const becomesCandidate = (group: ScriptedGroup): void => void group.becomeCandidate(1);
const becomesLeader = (group: ScriptedGroup): Promise<void> => group.elect(1);

export const RESTARTS: readonly Restart[] = [
  {
    what: 'a heartbeat of the leader that it follows',
    mayKeep: 'timeout',
    prepare: entersTermOfLeader,
    restart: receivesHeartbeat,
  },
  {
    what: 'the first heartbeat of the leader of its term',
    mayKeep: 'timeout',
    prepare: entersTerm,
    restart: receivesHeartbeat,
  },
  {
    what: 'the heartbeat of a leader of a later term',
    mayKeep: 'timeout',
    prepare: entersTerm,
    restart: entersTermOfLeader,
  },
  { what: 'a response of a later term', mayKeep: 'timer', prepare: entersTerm, restart: entersTerm },
  { what: 'a response of a later term to a leader', prepare: becomesLeader, restart: entersTerm },
  {
    what: 'a vote that it granted',
    mayKeep: 'timeout',
    prepare: entersTerm,
    restart: (group) => group.step(1, voteRequest({ from: 3, to: 1, term: termOf(group) })),
  },
  { what: 'the start of its election', prepare: entersTerm, restart: becomesCandidate },
  {
    what: 'a heartbeat of the leader of its term to a candidate',
    mayKeep: 'timeout',
    prepare: becomesCandidate,
    restart: receivesHeartbeat,
  },
  {
    what: 'the refusals of a majority to a candidate',
    mayKeep: 'timer',
    prepare: becomesCandidate,
    restart: (group) => {
      for (const from of [2, 3]) group.step(1, vote({ from, to: 1, term: termOf(group) }, true));
    },
  },
  { what: 'a quorum check after which it stepped down', prepare: becomesLeader, restart: stepsDown },
];

/** The timer resets that are caused by appends, and therefore need part 2ab. */
export const RESTARTS_BY_APPENDS: readonly Restart[] = [
  {
    what: 'an append of the leader that it follows',
    mayKeep: 'timeout',
    prepare: entersTermOfLeader,
    restart: (group) => receivesAppend(group),
  },
  {
    what: 'the first append of the leader of its term',
    mayKeep: 'timeout',
    prepare: entersTerm,
    restart: (group) => receivesAppend(group),
  },
  {
    what: 'an append that it refuses',
    mayKeep: 'timeout',
    prepare: entersTermOfLeader,
    restart: (group) => receivesAppend(group, 9),
  },
  {
    what: 'an append of the leader of its term to a candidate',
    mayKeep: 'timeout',
    prepare: becomesCandidate,
    restart: (group) => receivesAppend(group),
  },
];

/** @param index the index of the entry that precedes the append. The log of node 1 is empty */
function receivesAppend(group: ScriptedGroup, index = 0): void {
  group.step(1, appendMessage({ from: 2, to: 1, term: termOf(group) }, { index, logTerm: index === 0 ? 0 : 1 }));
}

function stepsDown(group: ScriptedGroup): void {
  for (let tick = 0; tick < 2 * group.electionTicks && group.status(1).role === 'leader'; tick++) group.tick(1);
}

function termOf(group: ScriptedGroup): number {
  return group.status(1).term;
}

export async function restartsTimer(context: ScenarioContext, restart: Restart): Promise<void> {
  await expectRedraw(context, restart, { replicates: false, number: RESTARTS.indexOf(restart) });
}

export async function expectRedraws(
  context: ScenarioContext,
  restarts: readonly Restart[],
  options: Partial<GroupOptions> = {},
): Promise<void> {
  for (const [number, restart] of restarts.entries())
    await context.part(() => expectRedraw(context, restart, { ...options, number }));
}

interface RedrawOptions extends Partial<GroupOptions> {
  /** Identifies the reset, so that each reset draws its own random numbers. */
  readonly number: number;
}

async function expectRedraw(
  context: ScenarioContext,
  restart: Restart,
  { number, ...options }: RedrawOptions,
): Promise<void> {
  let isRandom = false;
  let draws = 0;
  const random = (bound: number): number =>
    isRandom ? context.simulation.choices.choose(REDRAWS, number, draws++, bound) : 0;
  const group = await ScriptedGroup.start(context, { size: 3, checkQuorum: true, ...options, random });
  const all: number[] = [];
  for (let time = 0; time < MANY_TIMES; time++) {
    isRandom = false;
    await restart.prepare(group);
    if (restart.mayKeep !== 'timer') group.tick(1, context.setting(TICKS_BEFORE_RESTART));
    isRandom = true;
    restart.restart(group);
    // Skip a leader that has not stepped down: the tests of the quorum check and of terms report that.
    if (group.status(1).role === 'leader') return;
    group.takeInFlight();
    all.push(ticksToElection(group, 1, `a node that received nothing after ${restart.what}`));
  }
  if (restart.mayKeep !== undefined) return;
  const reason = `the timer restarts with a new random timeout after ${restart.what}`;
  const what = `${MANY_TIMES} timeouts of node 1, because ${reason}`;
  expectSpread(all, SPREAD_MIN, what);
}
