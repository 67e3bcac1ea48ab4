import type { Draws } from '#grader/parts/scenarios/draws';
import { drawStorage } from '#grader/parts/scenarios/raft/drawn-storage';
import { heartbeat, heartbeatResponse, vote, voteRequest } from '#grader/parts/scenarios/raft/fake-messages';
import type { ScenarioContext } from '#harness/scenario/context';
import type { Role } from '#kit/raft/state';
import { type GroupOptions, ScriptedGroup } from '#grader/parts/scenarios/raft/scripted-group';
import { MANY, padding } from '#harness/scenario/padding';
import { quantity } from '#kit/quantity';

export const ROLES: readonly Role[] = ['follower', 'candidate', 'leader'];

/**
 * Starts a group whose first node has the given role, in a term above 1, with no message in flight. To get there, your
 * code must elect the first node and then the second, so a test can already fail in this setup.
 */
export async function groupWith(context: ScenarioContext, role: Role, options: GroupOptions): Promise<ScriptedGroup> {
  const group = await ScriptedGroup.start(context, options);
  const [first, second] = [group.ids[0]!, group.ids[1]!];
  await group.elect(first);
  await group.elect(second);
  if (role === 'leader') await group.elect(first);
  if (role === 'candidate') group.becomeCandidate(first);
  return group;
}

/** Starts a group whose node 1 has a drawn log with padding, in a term well after that of its last entry. */
export async function groupWithLongLog(
  context: ScenarioContext,
  draws: Draws,
  options: GroupOptions,
): Promise<ScriptedGroup> {
  const storage = drawStorage(context, draws, [1, 2]);
  storage.setHardState({ ...storage.hardState(), term: storage.hardState().term + 4 });
  return ScriptedGroup.start(context, { ...options, storage: (id) => (id === 1 ? storage : undefined) });
}

/** Node 1 wins an election after some ticks as a candidate. No follower responds to its first heartbeats. */
export function winElection(group: ScriptedGroup, ticksBefore: number): void {
  group.becomeCandidate(1);
  group.tick(1, ticksBefore);
  const { term } = group.status(1);
  for (const from of group.ids.slice(1)) {
    if (group.status(1).role !== 'leader') group.step(1, vote({ from, to: 1, term }));
  }
  group.takeInFlight();
}

/**
 * Node 1 keeps its role for many election timeouts, and rejects a vote request in each. Without a leader, it starts one
 * election after the other. All its messages are lost.
 */
export function stayForLong(group: ScriptedGroup): void {
  const { role, leader } = group.status(1);
  const periods = padding(group.context, 'election timeouts', MANY);
  const what = `${quantity(periods, 'election timeout')} ${leader === 0 ? 'without a leader' : `as a ${role}`}`;
  group.repeatUnheard(1, what, periods, (node) => {
    const { term } = node.inspect();
    node.step(voteRequest({ from: 2, to: 1, term: term - 1 }));
    if (role === 'leader') for (const from of group.ids.slice(1)) node.step(heartbeatResponse({ from, to: 1, term }));
    for (let tick = 0; tick < group.electionTicks; tick++) {
      if (role === 'follower' && leader !== 0) node.step(heartbeat({ from: leader, to: 1, term }));
      node.tick();
    }
    if (leader === 0) node.campaign();
  });
}
