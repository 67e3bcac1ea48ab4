import type { ScenarioContext } from '#harness/scenario/context';
import type { Role } from '#kit/raft/state';
import { type GroupOptions, ScriptedGroup } from '#grader/parts/scenarios/raft/scripted-group';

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
