import type { Scene } from '#browser/figures/scene';
import { listOf, numbered } from '#browser/figures/words';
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
    stage.show('Regions on each store (★ leads)', () => regionsOn(group));
    const copiesOn = (id: number): number =>
      group.newestRegions().filter(({ peers }) => peers.some(({ storeId }) => storeId === id)).length;
    const copies = (): string => listOf(group.stores.map(({ id }) => copiesOn(id)));
    const first = copies();
    const isBalanced = (): boolean => {
      const counts = group.stores.filter(({ isUp }) => isUp).map(({ id }) => copiesOn(id));
      return Math.max(...counts) - Math.min(...counts) <= 1;
    };
    stage.tell(() => {
      const down = group.stores.filter(({ isUp }) => !isUp).map(({ id }) => id);
      return (
        `Stores 1 to 4 began with ${first} copies of regions. Now they have ${copies()}.` +
        (down.length > 0 ? ` Down: ${numbered('store', down)}.` : isBalanced() ? ' They differ by at most one.' : '')
      );
    });
    await context.simulation.idle();
  },
};
