import type { Scene } from '#browser/figures/scene';
import { StoreGroup } from '#harness/scenario/store/store-group';

import { logsOf } from './replicated-log';
import { writeSteadily } from './steady-writer';

const PAUSE_MS = 60;

export const snapshot: Scene = {
  name: 'snapshot',
  title:
    'Three stores that discard old entries of their logs. ' +
    'One of them was away for so long that it gets a snapshot instead of entries.',
  speed: 140,
  spanMs: 1_000,
  network: { latencyMin: 6_000, latencyMax: 18_000 },
  pictureMs: 2_900,
  recordings: [
    {
      label: 'Cut a follower off for long',
      endMs: 3_300,
      presses: [
        { atMs: 900, button: 'cut off follower' },
        { atMs: 2_650, button: 'connect' },
      ],
    },
    {
      label: 'Cut it off for a short time',
      endMs: 1_900,
      presses: [
        { atMs: 900, button: 'cut off follower' },
        { atMs: 1_150, button: 'connect' },
      ],
    },
  ],
  async run(stage) {
    const { context } = stage;
    const config = { tickMs: 25, electionTicks: 8, heartbeatTicks: 3, logEntriesThreshold: 4, logEntriesLimit: 8 };
    const group = new StoreGroup(context, { stores: 3, config });
    stage.control(group.stores);
    stage.offer({
      id: 'cut off follower',
      label: () => 'Cut a follower off',
      press() {
        const follower = group.stores.find((store) => store !== group.leader() && store.isUp);
        if (follower !== undefined) stage.cutOff(follower);
      },
    });
    stage.offer({
      id: 'connect',
      label: () => 'Connect all',
      press: () => group.stores.forEach((store) => stage.connect(store)),
    });
    stage.show(() => logsOf(group));
    await group.start();
    await writeSteadily(stage, group, PAUSE_MS);
  },
};
