/**
 * Goal: a replicator is correct if much happens during one sync. Random faults seldom replace entries or change the
 * term while a store still writes. Method: the majority stops hearing from a leader and its minority, and that leader
 * gets commands. The disks of the minority stall until the next leader has replaced these entries. The rules of the
 * replicator are checked at each call, as always.
 */
import { Draws } from '#grader/scenarios/draws';
import { HEALED_WITHIN_MS, waitUntil } from '#grader/scenarios/store/simulate-cluster';
import type { ScenarioContext } from '#harness/scenario/context';
import type { ReplicatorGroup, ReplicatorNode } from '#harness/scenario/replicator/replicator-group';
import { purpose } from '#harness/simulation/choices/choices';
import { EMPTY_BYTES, bytesOf } from '#kit/bytes';
import { CmdType } from '#kit/wire/raft-command';

const REPLACEMENTS = purpose('replicators: replaced leaders');

/** In the second round, a store whose entries were replaced can lead again. */
const ROUNDS = 2;
/** More than the next two leaders append: the log of the old leader becomes shorter. */
const LOST_COMMANDS = 8;
/** Virtual milliseconds: the time between two commands, and enough for several heartbeats. */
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
    // The minority still hears the others. So the first append of the next leader arrives while the disks stall.
    const cuts = minority.flatMap(({ id: from }) =>
      followers.map(({ id: to }) => context.startFault({ kind: 'cut', from, to })),
    );
    // The number of commands that each store may still write. The leader must write some, or its follower gets few
    // entries.
    const written = minority.map((store) =>
      draws.oneOf(store === leader ? [1, LOST_COMMANDS, LOST_COMMANDS] : [0, 2, LOST_COMMANDS]),
    );
    for (let sent = 0; sent <= LOST_COMMANDS; sent++) {
      for (const [i, { id }] of minority.entries()) if (written[i] === sent) group.stalledDisks.add(id);
      if (sent < LOST_COMMANDS) await sendCommand(leader);
    }
    await waitUntil(context, 'The majority has elected a leader', () => followers.includes(group.leader()!));
    // The followers of the new leader write a command before it does.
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
