/**
 * Goal: a replicator stays correct if entries are replaced or the term changes during a sync. Random faults rarely
 * cause this. Method: drop the messages from the leader and a minority of the stores to the majority, while that leader
 * accepts commands. Stall the disks of the minority until the next leader has replaced these entries. As always, the
 * replicator's invariants are checked at each call.
 */
import { Draws } from '#grader/parts/scenarios/draws';
import { HEALED_WITHIN_MS, waitUntil } from '#grader/parts/scenarios/store/simulate-cluster';
import type { ScenarioContext } from '#harness/scenario/context';
import type { ReplicatorGroup, ReplicatorNode } from '#harness/scenario/replicator/replicator-group';
import { purpose } from '#harness/simulation/choices/choices';
import { EMPTY_BYTES, bytesOf } from '#kit/bytes';
import { CmdType } from '#kit/wire/raft-command';

const REPLACEMENTS = purpose('replicators: replaced leaders');

/**
 * How many times the leader is replaced. With two times, a store whose entries were overwritten the first time can be
 * the leader the second time.
 */
const ROUNDS = 2;
/**
 * The number of commands that the old leader accepts but cannot commit. It is more than the next two leaders append, so
 * that the old leader's log becomes shorter when its entries are replaced.
 */
const LOST_COMMANDS = 8;
/** The pause between two commands, and a wait that covers several heartbeats, in virtual milliseconds. */
const GAP_MS = 15;
const HEARTBEATS_MS = 200;

const PUT = {
  request: { cmdType: CmdType.Put, put: { cf: 'default', key: bytesOf('stalled'), value: EMPTY_BYTES } },
  reading: { startKey: EMPTY_BYTES, limit: 0 },
};

export async function replaceLeaders(context: ScenarioContext, group: ReplicatorGroup): Promise<void> {
  const { simulation } = context;
  const draws = new Draws(context, REPLACEMENTS);
  const client = context.client();
  const sendCommand = (store: ReplicatorNode): Promise<void> => {
    void client.ask(store, 'put', 'execute', PUT, HEALED_WITHIN_MS);
    return simulation.sleep(GAP_MS);
  };
  for (let round = 1; round <= ROUNDS; round++) {
    await waitUntil(context, 'The stores have a leader', () => group.leader() !== undefined);
    const leader = group.leader()!;
    const followers = draws.shuffled(group.stores.filter((store) => store !== leader));
    const minority = [leader, ...followers.splice(0, Math.floor(followers.length / 2) - 1)];
    // Drop only the minority's outgoing messages, so that the next leader's first append arrives while the disks stall.
    const cuts = minority.flatMap(({ id: from }) =>
      followers.map(({ id: to }) => context.startFault({ kind: 'cut', from, to })),
    );
    // The number of commands that each store may write before its disk stalls. The leader must write some, or its
    // follower receives few entries.
    const written = minority.map((store) =>
      draws.oneOf(store === leader ? [1, LOST_COMMANDS, LOST_COMMANDS] : [0, 2, LOST_COMMANDS]),
    );
    for (let sent = 0; sent <= LOST_COMMANDS; sent++) {
      for (const [i, { id }] of minority.entries()) if (written[i] === sent) group.stalledDisks.add(id);
      if (sent < LOST_COMMANDS) await sendCommand(leader);
    }
    await waitUntil(context, 'The majority has elected a leader', () => followers.includes(group.leader()!));
    // Make the followers of the new leader persist a command before the leader does.
    const next = group.leader()!;
    await simulation.sleep(GAP_MS);
    group.stalledDisks.add(next.id);
    await sendCommand(next);
    group.stalledDisks.delete(next.id);
    for (const end of cuts) end();
    await simulation.sleep(HEARTBEATS_MS);
    group.stalledDisks.clear();
    await waitUntil(
      context,
      'Every store has applied all entries and answered all commands',
      () => group.isIdle(),
      HEALED_WITHIN_MS,
    );
  }
}
