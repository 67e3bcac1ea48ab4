import type { Scene, Stage } from '#browser/figures/scene';
import { numbered } from '#browser/figures/words';
import { wholeRegion } from '#cluster/keys/whole-region';
import { OrderClient, additionOf, removalOf } from '#grader/scenarios/regions/region-orders';
import { modelScheduler } from '#harness/scenario/scheduler/model-scheduler';
import { StoreGroup } from '#harness/scenario/store/store-group';

import { REGIONS_CONFIG } from './regions-config';
import { logsOf } from './replicated-log';
import { writeSteadily } from './steady-writer';
import { until } from './steps';

const PAUSE_MS = 140;
/** The picture waits this long for the followers to learn of the removal. */
const SETTLE_MS = 60;
const REGION = 1;

export const members: Scene = {
  name: 'members',
  title: 'Four stores. Three have a copy of the data. One copy moves to the fourth store, while a client writes.',
  speed: 150,
  spanMs: 350,
  network: { latencyMin: 6_000, latencyMax: 18_000 },
  recordings: [{ label: 'Move a copy', presses: [{ atMs: 1_000, button: 'move' }] }],
  region: 1,
  omits: ({ from, to }) => from === 'scheduler' || to === 'scheduler',
  async run(stage) {
    const { context } = stage;
    const scheduler = modelScheduler(context, () => group);
    const group: StoreGroup = new StoreGroup(context, {
      stores: 4,
      regions: [wholeRegion(3)],
      scheduler,
      config: REGIONS_CONFIG,
    });
    stage.control(group.stores);
    offerMove(stage, group);
    stage.show('Logs, by index', () => logsOf(group));
    await scheduler.node.start();
    await group.start();
    await writeSteadily(stage, group, PAUSE_MS);
  },
};

/**
 * Adds a button that moves a replica. The new replica is added before the old one is removed, so there are never fewer
 * than three.
 */
function offerMove(stage: Stage, group: StoreGroup): void {
  let orders: OrderClient | undefined;
  let isMoving = false;
  const peers = (): readonly number[] => group.newestRegions()[0]!.peers.map(({ storeId }) => storeId);
  let past = '';
  stage.tell(
    () =>
      `${past}The members are ${numbered(
        'store',
        [...peers()].sort((left, right) => left - right),
      )}.`,
  );
  const move = async (): Promise<void> => {
    orders ??= new OrderClient(stage.context, group);
    const target = group.stores.find(({ id }) => !peers().includes(id))!.id;
    const source = group.stores.find((store) => peers().includes(store.id) && store !== group.leader())!.id;
    const peer = { id: group.allocateId(), storeId: target };
    await orders.until(
      () => peers().includes(target),
      REGION,
      (region) => additionOf(region, peer),
    );
    past = `Store ${target} was added. `;
    await orders.until(
      () => !peers().includes(source),
      REGION,
      (region) =>
        removalOf(
          region,
          region.peers.find(({ storeId }) => storeId === source)!,
        ),
    );
    await until(stage, () => (group.stores[target - 1]!.service?.store.peer(REGION)?.status().applied ?? 0) > 0);
    past = `Store ${target} was added and got the data in a snapshot. Store ${source} was removed after the addition. `;
    await stage.context.simulation.sleep(SETTLE_MS);
    stage.hold();
  };
  stage.offer({
    id: 'move',
    label: () => (isMoving ? 'Moving …' : 'Move a copy to the free store'),
    press() {
      if (isMoving) return;
      isMoving = true;
      void move().then(() => (isMoving = false));
    },
  });
}
