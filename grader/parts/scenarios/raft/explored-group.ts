import { printPath, printStep, recordPath } from '#harness/exploration/exploration-path';
import { type RaftBounds, exploreRaft } from '#harness/exploration/explore-raft';
import type { GroupCode } from '#harness/exploration/local-run';
import { allStates } from '#grader/parts/scenarios/all-states';
import type { ScenarioContext } from '#harness/scenario/context';
import { RunFailed } from '#harness/verdict/verdict';

export interface ExploredGroup extends Pick<GroupCode, 'config' | 'changes'> {
  readonly replicates: boolean;
  /** See `ExploreRaftOptions`. */
  readonly led: boolean;
  readonly bounds: RaftBounds;
}

const MEMBERS = [1, 2, 3] as const;

/**
 * Exploration bounds that allow no inputs; each test raises the bounds that it needs. The state limit is above the
 * number of states that the reference reaches.
 */
export const NO_INPUTS: RaftBounds = {
  inputs: 0,
  campaigns: 0,
  proposals: 0,
  heartbeats: 0,
  restarts: 0,
  duplicates: 0,
  states: 400_000,
};

/**
 * Explores a group of three nodes. A failure lists the steps that led to it.
 * @throws RunFailed
 */
export async function explore(
  context: ScenarioContext,
  { replicates, led, bounds, config, changes }: ExploredGroup,
): Promise<void> {
  const stores = MEMBERS.map(() => context.store(async (_, code) => code));
  for (const store of stores) await store.start();
  const code: GroupCode['code'] = (node) => {
    const scope = stores[node - 1]!.service!.fresh();
    return { RaftNode: scope.load('#cluster/raft-node').RaftNode, within: scope.within };
  };
  const { simulation, onlyPath } = context;
  const pause = (): Promise<void> => simulation.sleep(1);
  const group = { members: MEMBERS, replicates, config, changes, code };
  const explored = await exploreRaft({ group, led, bounds, onlyPath, pause });
  const { failure, states, complete, led: withLeader, committed } = explored;
  simulation.record('world', 'explored', { states, complete });
  if (complete) context.cover(allStates(states));
  if (withLeader > 0) context.cover('a node was leader');
  if (committed > 0) context.cover('an entry was committed');
  if (failure === undefined) return;
  const found = failure.error.failure;
  for (const member of MEMBERS) simulation.note(`store ${member}`, 'subject', () => ({ name: `node ${member}` }));
  recordPath(failure.path, simulation);
  context.failingPath = failure.path.map(printStep);
  throw new RunFailed({
    ...found,
    message: `${found.message}\nThe shortest sequence of steps that leads to it:\n${printPath(failure.path)}`,
  });
}
