import type { ElectedRole } from '#cli/debug/messages';
import type { ScenarioContext } from '#harness/scenario/context';
import type { RaftHost } from '#harness/scenario/raft/raft-host';
import type { Channel } from '#harness/simulation/decisions/decided-events';
import type { DecisionAt } from '#harness/simulation/decisions/decision';
import type { TraceEvent } from '#harness/trace/trace';

import { peerStates } from './peer-states';
import type { SteppedRun } from './stepped-run';

/** The step limit. It is enough for several elections among nine stores. */
const STEPS_MAX = 1_000;

export interface Election {
  readonly actor: string;
  readonly role: ElectedRole;
  readonly isInterrupted: () => boolean;
}

/**
 * Continues until a store is a candidate or leader. The timers of the other stores are held back, so that none of them
 * starts an election.
 * @returns all decisions of the run; `undefined` if the store does not reach the role
 */
export async function elect(
  run: SteppedRun,
  known: readonly DecisionAt[],
  election: Election,
): Promise<readonly DecisionAt[] | undefined> {
  const { actor, isInterrupted } = election;
  const decisions = [...known];
  // A store that still believes that it leads must win a later term.
  const oldTerms = termsOf(actor, run.context);
  for (let steps = 0; steps < STEPS_MAX && run.result === undefined && !isInterrupted(); steps++) {
    const first = run.decided.next();
    const chosen = run.decided.channels().find((channel) => mayHappen(channel, actor, run.context));
    // If the next event is an action of the test script, let it run without recording a decision: such an event can be
    // neither chosen nor delayed.
    const isDecided = first?.subject !== undefined && chosen !== undefined && chosen.events[0] !== first;
    if (isDecided) decisions.push({ step: run.step + 1, do: 'run', event: chosen.name });
    run.decide(decisions);
    const next = run.step + 1;
    await run.runWhile(() => run.step < next);
    if (run.traceFrom(run.step).some((event) => isElected(event, election, oldTerms))) return decisions;
  }
  return undefined;
}

function mayHappen({ subject }: Channel, actor: string, context: ScenarioContext): boolean {
  if (subject.kind === 'request') return false;
  return subject.kind !== 'timer' || subject.actor === actor || refusesElections(subject.actor, context);
}

/**
 * Whether a store still refuses to vote. With PreVote, a follower votes only after some ticks without a message from
 * its leader, so its timer must be allowed to run.
 */
function refusesElections(actor: string, { nodes }: ScenarioContext): boolean {
  const node = [...nodes.values()].find((one) => one.actor === actor);
  const state = (node?.service as Partial<RaftHost> | undefined)?.driver?.node.inspect();
  if (state === undefined || state.config.preVote === 'none') return false;
  return state.role === 'follower' && state.leader !== 0 && state.electionElapsed < state.config.electionTicks;
}

/** The terms in which the store is leader now, by region. */
function termsOf(actor: string, { nodes }: ScenarioContext): ReadonlyMap<number, unknown> {
  const peers = [...nodes.values()].filter((node) => node.actor === actor).flatMap(peerStates);
  const leaders = peers.filter(({ fields }) => fields['role'] === 'leader');
  return new Map(leaders.map(({ region, fields }) => [region, fields['term']]));
}

function isElected(event: TraceEvent, { actor, role }: Election, oldTerms: ReadonlyMap<number, unknown>): boolean {
  if (event.actor !== actor || event.kind !== 'status') return false;
  const { data } = event;
  if (data.role === 'leader') return oldTerms.get(data.region ?? 0) !== data.term;
  return role === 'candidate' && data.role === 'candidate';
}
