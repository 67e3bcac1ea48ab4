import type { Scene } from '#browser/figures/scene';
import { SimulatedRaftGroup } from '#harness/scenario/raft/simulated-raft-group';

import { logsOfNodes } from './raft-log';

export const splitVotes: Scene = {
  name: 'split-votes',
  title:
    'Five stores. Their messages take about as long as an election timeout, so several candidates share the ' +
    'votes, and nobody wins at first.',
  speed: 130,
  spanMs: 900,
  network: { latencyMin: 25_000, latencyMax: 60_000 },
  pictureMs: 700,
  recordings: [
    { label: 'The first election', seed: 22, endMs: 1_600, presses: [] },
    { label: 'Kill the leader', seed: 22, endMs: 3_000, presses: [{ atMs: 1_500, button: 'kill leader' }] },
  ],
  async run(stage) {
    const group = new SimulatedRaftGroup(stage.context, {
      nodes: 5,
      mode: 'ready',
      config: { electionTicks: 5, heartbeatTicks: 2 },
      tickMs: 20,
      diskMs: () => 2,
      invariants: [],
    });
    stage.control(group.stores);
    stage.offer({
      id: 'kill leader',
      label: () => 'Kill the leader',
      canPress: () => group.leaders().length > 0,
      press: () => group.leadingStore()?.crash(),
    });
    stage.show(() => logsOfNodes(group));
    await group.start();
    await stage.context.simulation.idle();
  },
};
