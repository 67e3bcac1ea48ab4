import type { Scene } from '#browser/figures/scene';
import { StoreGroup } from '#harness/scenario/store/store-group';

import { logsOf } from './replicated-log';
import { writeSteadily } from './steady-writer';

const PAUSE_MS = 130;

export const leaderDies: Scene = {
  name: 'leader-dies',
  title: 'Three stores and a client. The leader is killed, another store takes over, and the client continues.',
  speed: 160,
  spanMs: 1_000,
  network: { latencyMin: 8_000, latencyMax: 25_000 },
  pictureMs: 1_450,
  recordings: [
    { label: 'Kill the leader', endMs: 2_200, presses: [{ atMs: 900, button: 'kill leader' }] },
    { label: 'Kill two stores', endMs: 3_000, presses: [900, 1_900].map((atMs) => ({ atMs, button: 'kill leader' })) },
  ],
  async run(stage) {
    const { context } = stage;
    const group = new StoreGroup(context, {
      stores: 3,
      config: { tickMs: 25, electionTicks: 8, heartbeatTicks: 3, compacts: false },
    });
    stage.control(group.stores);
    stage.offer({
      id: 'kill leader',
      label: () => 'Kill the leader',
      canPress: () => group.leader() !== undefined,
      press: () => group.leader()?.crash(),
    });
    stage.show(() => logsOf(group));
    await group.start();
    await writeSteadily(stage, group, PAUSE_MS);
  },
};
