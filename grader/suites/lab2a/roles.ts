import type { ScenarioContext } from '#harness/scenario/context';
import type { Role } from '#kit/raft/state';

import { type GroupOptions, ScriptedGroup } from '#grader/scenarios/raft/scripted-group';

export const ROLES: readonly Role[] = ['follower', 'candidate', 'leader'];

/** Starts a group in which node 1 has the given role, in a term above 1, with no message in flight. */
export async function groupWith(context: ScenarioContext, role: Role, options: GroupOptions): Promise<ScriptedGroup> {
  const group = await ScriptedGroup.start(context, options);
  await group.elect(1);
  await group.elect(2);
  if (role === 'leader') await group.elect(1);
  if (role === 'candidate') group.becomeCandidate(1);
  return group;
}
