/**
 * Goal: a follower does not commit its own entries beyond an append (figure 2, AppendEntries, rule 5). To violate
 * safety in this way, it must accept an append that ends before its first conflicting entry, and whose commit index
 * covers that entry. Method: cut off a leader while it accepts proposals. Let the others commit other entries, and
 * elect a leader once more, so that the probes begin beyond the conflict. Then the old leader returns.
 *
 * Whether such an append is sent depends on the solution. The reference never sends one, under any schedule. Its first
 * probe and both uses of `findConflictByTerm` stay at or after the last matching entry, so the first append that a
 * follower accepts in a term begins exactly there. That append is not empty, because the leader has its no-op, so it
 * removes all conflicting entries. A correct solution that goes back by whole terms (end of section 5.3) does send one,
 * if appends are small.
 */
import type { Setting } from '#harness/scenario/settings';
import type { RaftStore } from '#harness/scenario/raft/simulated-raft-group';
import { type RaftSimulation, poll, propose } from '#grader/parts/scenarios/raft/simulation-run';
import { deadlineMs } from '#grader/parts/scenarios/raft/simulation-settings';

export const STALE_FOLLOWER: Setting<boolean> = {
  name: 'staleFollower',
  meaning: 'Whether, after the faults, a leader with uncommitted entries is cut off, and returns two elections later.',
  default: false,
  values: [false, false, false, false, false, false, false, true],
};

const LOST_PROPOSALS = 3;
const WITHIN_MS = 20_000;

/** Leaves `leader` with entries that conflict with committed ones, and connects it again. */
export async function leaveStaleEntries(simulation: RaftSimulation, leader: RaftStore): Promise<void> {
  const { context, group, client } = simulation;
  const cuts = group.stores
    .filter((store) => store !== leader)
    .flatMap(({ id }) => [
      context.startFault({ kind: 'cut', from: leader.id, to: id }),
      context.startFault({ kind: 'cut', from: id, to: leader.id }),
    ]);
  const { term } = group.status(leader.id);
  for (let i = 1; i <= LOST_PROPOSALS; i++) await propose(client, leader, `cut off ${i}`);
  const next = await leaderAfter(simulation, term);
  const nextTerm = group.status(next.id).term;
  next.crash();
  next.restart();
  await leaderAfter(simulation, nextTerm);
  for (const end of cuts) end();
}

/** Waits for a leader of a term after `term` that has committed its whole log. */
async function leaderAfter({ context, group }: RaftSimulation, term: number): Promise<RaftStore> {
  let found: RaftStore | undefined;
  const hasCommitted = (): boolean => {
    found = group.leadingStore();
    const status = found && group.status(found.id);
    return status !== undefined && status.term > term && status.commit === status.lastIndex;
  };
  const what = 'While one node is cut off, the others elect a leader that commits its log';
  await poll(context, deadlineMs(context, WITHIN_MS), what, hasCommitted);
  return found!;
}
