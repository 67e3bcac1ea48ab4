import type { ActorState, Cell } from '#harness/report/story/story';
import { requestsOf } from '#harness/scenario/replicator/key-value-machine';
import { ReplicatorGroup, type ReplicatorNode } from '#harness/scenario/replicator/replicator-group';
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
    const lastIndexOf = ({ service }: ReplicatorNode): number => service!.node.status().lastIndex;
    const replicate = async (index: number, count: number): Promise<void> => {
      await until(() => group.stores.every((store) => lastIndexOf(store) === index));
      for (const name of ['Store 2', 'Store 3']) stage.message('Store 1', name, `entry with ${commands(count)}`);
    };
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
    await replicate(before + 1, 1);
    stage.step('The first command becomes an entry at once, and each store starts a sync of 3 ms to put it on disk.');

    await simulation.sleep(1);
    send(CLIENTS - 1);
    stage.step('The other 15 commands arrive while all three disks are busy with that entry, so they wait.');
    const reply = 'A sync costs the same for any number of commands, so all that wait can share the next one.';
    const verify = stage.ask('How many more syncs does store 1 need for the 15 commands?', [
      { text: '1 sync', reply, isRight: true },
      { text: '15 syncs', reply },
    ]);

    await replicate(before + 2, CLIENTS - 1);
    stage.step('When its sync ends, store 1 proposes all waiting commands as one entry.');

    await receive(1);
    stage.step('A second sync puts all 15 on each disk, and meanwhile the first command has been committed.');

    await receive(CLIENTS);
    verify(`${costs.syncs / group.stores.length - 1} sync`);
    stage.check(simulation.now - beganAt < TOTAL_MS_MAX * 1000, 'all commands are answered in time');
    stage.step('All commands are done in less than 10 ms, and each store has synced twice instead of 16 times.');
  },
};

/**
 * Counts commands instead of drawing the log, whose free slots would tell how many entries follow.
 * @param before the index of the last entry that is not counted
 */
function box({ service }: ReplicatorNode, before: number): ActorState {
  const { log, role } = service!.node.inspect();
  const countAfter = (first: number): number =>
    log.entries.filter(({ index }) => index > first).flatMap(requestsOf).length;
  const cells = (count: number, more?: Partial<Cell>): Cell[] =>
    count > 0 ? [{ text: commands(count), ...more }] : [];
  const rows = {
    'on disk': cells(countAfter(before) - countAfter(log.stable)),
    syncing: cells(countAfter(log.stable), { is: 'pending' }),
    ...(role === 'leader' && { waiting: cells(service!.unanswered - countAfter(service!.applied)) }),
  };
  return { standing: role, rows };
}

function commands(count: number): string {
  return count === 1 ? '1 command' : `${count} commands`;
}
