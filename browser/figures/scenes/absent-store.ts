import type { Scene } from '#browser/figures/scene';
import { wholeRegion } from '#cluster/keys/whole-region';
import { OrderClient, splitOf } from '#grader/scenarios/regions/region-orders';
import { modelScheduler } from '#harness/scenario/scheduler/model-scheduler';
import { StoreGroup } from '#harness/scenario/store/store-group';
import { bytesOf } from '#kit/bytes';

import { regionsOn } from './region-boxes';
import { REGIONS_CONFIG, isReport } from './regions-config';
import { until } from './steps';
import { textOf } from './text-of';

/** The regions are split at these keys, one after the other. */
const SPLIT_KEYS = ['m', 'f', 't', 'c', 'i', 'p', 'w'];

export const absentStore: Scene = {
  name: 'absent-store',
  title:
    'Three stores with one region, which was split while store 3 was away. ' +
    'When it returns, it splits its copy in the same way.',
  speed: 150,
  spanMs: 1_000,
  network: { latencyMin: 6_000, latencyMax: 18_000 },
  pictureMs: 2_700,
  recordings: [
    {
      label: 'Split while store 3 is cut off',
      endMs: 3_000,
      presses: [
        { atMs: 700, button: 'cable 3' },
        { atMs: 900, button: 'split' },
        { atMs: 1_300, button: 'split' },
        { atMs: 2_000, button: 'cable 3' },
      ],
    },
  ],
  omits: isReport,
  async run(stage) {
    const { context } = stage;
    const scheduler = modelScheduler(context, () => group);
    const group: StoreGroup = new StoreGroup(context, {
      stores: 3,
      regions: [wholeRegion(3)],
      scheduler,
      config: REGIONS_CONFIG,
    });
    stage.control(group.stores);
    stage.show(() => regionsOn(group));
    await scheduler.node.start();
    await group.start();
    await until(stage, () => group.leader() !== undefined);
    const orders = new OrderClient(context, group);
    let splits = 0;
    stage.offer({
      id: 'split',
      label: () => (splits < SPLIT_KEYS.length ? `Split at ${SPLIT_KEYS[splits]}` : 'No more splits'),
      press() {
        const key = SPLIT_KEYS[splits++];
        if (key === undefined) return;
        const { id } = group.regionOf(bytesOf(key));
        const isDone = (): boolean => textOf(group.regionOf(bytesOf(key)).startKey) === key;
        void orders.until(isDone, id, (region) => splitOf(region, bytesOf(key), () => group.allocateId()));
      },
    });
    await context.simulation.idle();
  },
};
