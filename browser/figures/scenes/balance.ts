import type { Scene } from '#browser/figures/scene';
import { startScheduled } from '#grader/scenarios/regions/scheduled-cluster';

import { regionsOn } from './region-boxes';
import { REGIONS_CONFIG } from './regions-config';

export const balance: Scene = {
  name: 'balance',
  title:
    'Four stores. All regions began on the first three. ' +
    'The scheduler moves copies until each store has as many as the others.',
  speed: 300,
  spanMs: 2_000,
  network: { latencyMin: 4_000, latencyMax: 12_000 },
  pictureMs: 1_500,
  recordings: [
    { label: 'All stores are alive', endMs: 1_900, presses: [] },
    { label: 'Store 1 dies', endMs: 4_000, presses: [{ atMs: 1_500, button: 'power 1' }] },
  ],
  omits: ({ type }) => !/snapshot|append/.test(type),
  async run(stage) {
    const { context } = stage;
    const group = await startScheduled(context, {
      stores: 4,
      bounds: ['d', 'h', 'm', 'r', 'v'],
      config: REGIONS_CONFIG,
    });
    stage.control(group.stores);
    stage.show(() => regionsOn(group));
    await context.simulation.idle();
  },
};
