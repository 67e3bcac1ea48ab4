import { requestsOf } from '#harness/scenario/replicator/key-value-machine';
import { ReplicatorGroup, type ReplicatorNode } from '#harness/scenario/replicator/replicator-group';
import type { ActorState, Cell } from '#harness/story/story';
import { EMPTY_BYTES, bytesOf } from '#kit/bytes';
import { CmdType } from '#kit/wire/raft-command';
import type { Scene } from '#tools/figures/stage';

const CLIENTS = 16;
const SPEED = { syncMs: 3, applyCallMs: 0.1, applyCommandMs: 0.02, tickMs: 50, maxPending: 64 };
const TOTAL_MS_MAX = 10;
const POLL_MS = 0.05;
const PUT = {
  request: { cmdType: CmdType.Put, put: { cf: 'default', key: bytesOf('x'), value: bytesOf('1') } },
  reading: { startKey: EMPTY_BYTES, limit: 0 },
};

export const scene: Scene = {
  title: 'Sixteen commands arrive at almost the same time',
  freePlay: 'lab5d/steady',
  async run(stage) {
    const { simulation } = stage.context;
    const until = async (condition: () => boolean, pollMs = POLL_MS): Promise<void> => {
      while (!condition()) await simulation.sleep(pollMs);
    };
    const config = { electionTicks: 10, heartbeatTicks: 2 };
    const group = new ReplicatorGroup(stage.context, { stores: 3, speed: SPEED, config, invariants: [] });
    await group.start();
    await until(() => group.isIdle() && group.leader()!.service!.applied > 0, SPEED.tickMs);
    const leader = group.leader()!;
    const { lastIndex: before } = leader.service!.node.status();
    const clients = stage.client('Clients', 'no answer yet');
    // Any store can win the election. The lesson calls the winner store 1.
    for (const [i, store] of [leader, ...group.stores.filter((other) => other !== leader)].entries())
      stage.machine(`Store ${i + 1}`, () => box(store, before));
    let [answers, shown] = [0, 0];
    const send = (count: number): void => {
      stage.message(clients.name, 'Store 1', commands(count));
      for (let i = 0; i < count; i++) void leader.service!.execute(PUT).then(() => answers++);
    };
    const receive = async (total: number): Promise<void> => {
      await until(() => answers === total);
      stage.message('Store 1', clients.name, `${commands(total - shown)} done`, 'ok');
      shown = total;
      clients.knows = `${total} of ${CLIENTS} answered`;
    };
    const [costs, beganAt] = [group.count(), simulation.now];
    stage.given(CLIENTS, SPEED.syncMs, TOTAL_MS_MAX);
    stage.begin();

    send(1);
    stage.step('The first command finds the disk free, so store 1 makes it an entry and starts a sync of 3 ms.');

    await simulation.sleep(1);
    send(CLIENTS - 1);
    stage.step('The other 15 commands arrive while all three disks are busy with that entry, so they wait.');
    const reply = 'A sync costs the same for any number of commands, so all that wait can share the next one.';
    const verify = stage.ask('How many more syncs does store 1 need for the 15 commands?', [
      { text: '1', reply, isRight: true },
      { text: '15', reply },
    ]);

    await until(() => leader.service!.node.status().lastIndex > before + 1);
    stage.step('When its sync ends, store 1 proposes all waiting commands as one entry.');

    await receive(1);
    stage.step('The first command is on all disks and gets its answer, while all three stores sync the second entry.');

    await receive(CLIENTS);
    verify(`${costs.syncs / group.stores.length - 1}`);
    stage.check(simulation.now - beganAt < TOTAL_MS_MAX * 1000, 'all commands are answered in time');
    stage.step('All 16 commands are done in less than 10 ms, with two syncs per store.');
  },
};

/** @param before the index of the last entry that is not shown */
function box({ service }: ReplicatorNode, before: number): ActorState {
  const { log, role } = service!.node.inspect();
  const entries = log.entries.filter(({ index }) => index > before);
  const cells = entries.map((entry, i): Cell => ({
    text: commands(requestsOf(entry).length),
    index: i + 1,
    ...(entry.index > log.stable ? { note: 'syncing', is: 'pending' } : { note: 'on disk' }),
  }));
  const pending = entries.filter(({ index }) => index > service!.applied).flatMap(requestsOf).length;
  const waiting = service!.unanswered - pending;
  const rows = role === 'leader' && { waiting: waiting > 0 ? [{ text: commands(waiting) }] : [] };
  return { standing: role, rows: { log: cells, ...rows } };
}

function commands(count: number): string {
  return count === 1 ? '1 command' : `${count} commands`;
}
