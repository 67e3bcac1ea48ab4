import { RaftNode } from '#cluster/raft-node';
import type { HardState } from '#kit/wire/raft';
import { RunFailed } from '#harness/verdict/verdict';

import { printPath, printStep } from './exploration-path';
import { type RaftBounds, exploreRaft } from './explore-raft';

const NO_INPUTS: RaftBounds = {
  inputs: 0,
  campaigns: 0,
  proposals: 0,
  heartbeats: 0,
  restarts: 0,
  duplicates: 0,
  states: 10_000,
};

function explore(
  bounds: Partial<RaftBounds>,
  { led = false, Node = RaftNode, onlyPath = undefined as string[] | undefined } = {},
): ReturnType<typeof exploreRaft> {
  return exploreRaft({
    group: { members: [1, 2, 3], code: () => ({ RaftNode: Node }), replicates: led },
    led,
    onlyPath,
    bounds: { ...NO_INPUTS, ...bounds },
  });
}

test('the number of states equals a count by hand', async () => {
  expect(await explore({ inputs: 9 })).toMatchObject({ states: 1, complete: true });
  // One of three nodes starts an election. The bound on inputs decides whether none, one or both of its vote requests
  // are delivered.
  expect(await explore({ inputs: 1, campaigns: 1 })).toMatchObject({ states: 1 + 3 });
  expect(await explore({ inputs: 2, campaigns: 1 })).toMatchObject({ states: 1 + 3 * 3 });
  expect(await explore({ inputs: 3, campaigns: 1 })).toMatchObject({ states: 1 + 3 * (1 + 2 + 1 + 2) });
});

test('the number of states of the reference within small bounds', async () => {
  const elections = await explore({ inputs: 6, campaigns: 2, restarts: 1, duplicates: 1 });
  expect([elections.complete, elections.states, elections.localStates]).toMatchInlineSnapshot(`
[
  true,
  9217,
  2265,
]
`);
  const replication = await explore({ inputs: 9, campaigns: 2, proposals: 1 }, { led: true });
  expect([replication.complete, replication.states, replication.localStates]).toMatchInlineSnapshot(`
[
  true,
  3209,
  633,
]
`);
});

test('the limit of states stops the exploration, and the result is not complete', async () => {
  expect(await explore({ inputs: 8, campaigns: 2, states: 100 })).toMatchObject({
    states: 100,
    complete: false,
    failure: undefined,
  });
});

class Forgetful extends RaftNode {
  override hardState(): HardState {
    return { ...super.hardState(), vote: 0 };
  }
}

test('a violation does not end the simulation before the path to it is known', async () => {
  const heard: RunFailed[] = [];
  const stopHearing = RunFailed.onMade((failure) => heard.push(failure));
  const { failure } = await explore({ inputs: 7, campaigns: 2, restarts: 1 }, { Node: Forgetful });
  stopHearing();
  expect(failure).toBeDefined();
  expect(heard).toEqual([]);
});

test('a vote that is lost in a restart is found, with a shortest path to it', async () => {
  const { failure } = await explore({ inputs: 7, campaigns: 2, restarts: 1 }, { Node: Forgetful });
  expect(failure?.error.failure.property).toBe('election safety');
  expect(printPath(failure!.path)).toMatchInlineSnapshot(`
"  1. the election timeout of node 1 expires
  2. node 2 receives: vote 1→2 term 1: log ends at 0@0
  3. node 1 receives: vote response 2→1 term 1: granted
  4. node 1 crashes and restarts
  5. the election timeout of node 3 expires
  6. node 1 receives: vote 3→1 term 1: log ends at 0@0
  7. node 3 receives: vote response 1→3 term 1: granted"
`);
});

test.each([false, true])('a known path gives the same failure, with one state per step (led: %s)', async (led) => {
  const bounds = { inputs: 7, campaigns: 2, restarts: 1 };
  const { failure } = await explore(bounds, { led, Node: Forgetful });
  const onlyPath = failure!.path.map(printStep);
  const again = await explore(bounds, { led, Node: Forgetful, onlyPath });
  expect([again.failure!.error.failure, again.failure!.path.map(printStep)]).toEqual([
    failure!.error.failure,
    onlyPath,
  ]);
  expect(again.states).toBeLessThanOrEqual(onlyPath.length + 1);
});
