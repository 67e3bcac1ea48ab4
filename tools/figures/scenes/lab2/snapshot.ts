import { headerOf } from '#cluster/store/testing/driven-cluster';
import { bytesOf } from '#kit/bytes';
import { writeCommand } from '#kit/store/command';
import { AdminCmdType } from '#kit/wire/raft-command';
import type { Scene } from '#tools/figures/stage';
import { OneRegion, REGION } from '#tools/figures/systems/one-region';

/** The last entry that store 3 receives before it is cut off. */
const LAST_SHARED = 10;

export const scene: Scene = {
  title: 'A store comes back after a long time',
  freePlay: 'lab2c',
  async run(stage) {
    const region = await OneRegion.start(stage, LAST_SHARED + 1);
    const { cluster, stores } = region;
    // The lesson's examples are in term 2.
    await cluster.elect(2);
    const leader = await cluster.elect(1);
    await cluster.put(REGION, 'x', '1');
    while (leader.status().lastIndex < LAST_SHARED) await cluster.put(REGION, 'y', '1');
    await region.heartbeat(1);
    stage.begin();

    stores.cutOff.add(3);
    await region.heartbeat(1);
    stage.step('All stores have applied the entries 1 to 10, when the network cuts store 3 off.', {
      show: ['Store 3: heartbeat'],
    });

    const deleteX = [{ type: 'delete', cf: 'default', key: bytesOf('x') }] as const;
    await cluster.execute(REGION, (current) => writeCommand(headerOf(current), deleteX));
    await cluster.put(REGION, 'y', '2');
    await region.heartbeat(1);
    stage.step('Stores 1 and 2 are a majority and carry on: entry 11 deletes `x`, and entry 12 puts `y=2`.', {
      show: ['Store 2: append'],
    });

    const { lastIndex: compactIndex, term: compactTerm } = leader.status();
    await cluster.admin(REGION, { cmdType: AdminCmdType.CompactLog, compactLog: { compactIndex, compactTerm } });
    await region.heartbeat(1);
    stage.step('Entry 13 tells them to compact their logs, so they discard the entries up to 12.', {
      show: ['Store 2: append'],
    });

    let letSnapshotArrive = (): void => undefined;
    cluster.snapshotsArrive = new Promise((resolve) => (letSnapshotArrive = resolve));
    stores.cutOff.clear();
    await region.heartbeat(1);
    const { probing, inflight } = leader.inspect().progress.get(region.peer(3).self.id)!;
    stage.check(probing && inflight[0] === compactIndex + 1, 'a snapshot as of entry 13 is in flight');
    stage.message('Store 1', 'Store 3', `snapshot as of ${inflight[0]}: ${region.data(1).join(', ')}`);
    stage.step(
      'Store 3 returns and needs entry 11, which is gone, ' +
        'so the leader sends a snapshot: a copy of its data as of entry 13.',
      {
        show: ['snapshot as of'],
      },
    );
    const verify = stage.ask('The snapshot has `y=2` and nothing else. What should store 3 do with its `x=1`?', [
      { text: 'Delete it', reply: 'A snapshot has all keys, so a key that it lacks was deleted.', isRight: true },
      { text: 'Keep it', reply: 'A store that keeps `x` would forever have a key that the others have deleted.' },
    ]);

    letSnapshotArrive();
    await cluster.until(() => region.peer(3).applyState.appliedIndex > compactIndex);
    verify(region.data(3).includes('x=1') ? 'Keep it' : 'Delete it');
    stage.step(
      'Store 3 replaces all of its data with the snapshot, ' +
        'as if it had applied and discarded the entries up to 13 itself.',
      {
        show: ['Store 3 → Store 1: match 13'],
      },
    );

    await cluster.put(REGION, 'y', '3');
    await region.heartbeat(1);
    stage.step('From entry 14 on, ordinary appends keep the data of all three stores equal.', { show: ['append'] });
  },
};
