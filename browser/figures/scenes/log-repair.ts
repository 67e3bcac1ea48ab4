import type { Scene, Stage } from '#browser/figures/scene';
import { SimulatedRaftGroup } from '#harness/scenario/raft/simulated-raft-group';
import { bytesOf } from '#kit/bytes';

import { logsOfNodes } from './raft-log';

const PAUSE_MS = 160;

export const logRepair: Scene = {
  name: 'log-repair',
  title:
    'Three stores. The old leader was cut off with entries that nobody else has. ' +
    'When it returns, the new leader replaces them.',
  speed: 150,
  spanMs: 1_100,
  network: { latencyMin: 6_000, latencyMax: 20_000 },
  pictureMs: 1_900,
  recordings: [
    {
      label: 'Cut the leader off, and connect it again',
      endMs: 2_500,
      presses: [
        { atMs: 900, button: 'strand leader' },
        { atMs: 1_750, button: 'connect' },
      ],
    },
  ],
  async run(stage) {
    const group = new SimulatedRaftGroup(stage.context, {
      nodes: 3,
      mode: 'ready',
      config: { electionTicks: 8, heartbeatTicks: 3 },
      tickMs: 25,
      diskMs: () => 4,
      invariants: [],
    });
    stage.control(group.stores);
    offerStranding(stage, group);
    stage.show(() => logsOfNodes(group));
    await group.start();
    for (let value = 1; ; value++) {
      await stage.context.simulation.sleep(PAUSE_MS);
      group.leadingStore()?.service?.propose(bytesOf(`${value}`));
    }
  },
};

/** Adds a button that isolates the leader while it has entries that no other store has received. */
function offerStranding(stage: Stage, group: SimulatedRaftGroup): void {
  stage.offer({
    id: 'strand leader',
    label: () => 'Cut the leader off, and give it three entries',
    press() {
      const leader = group.leadingStore();
      if (leader === undefined) return;
      stage.cutOff(leader);
      for (const value of ['a', 'b', 'c']) leader.service?.propose(bytesOf(value));
    },
  });
  stage.offer({
    id: 'connect',
    label: () => 'Connect all',
    press: () => group.stores.forEach((store) => stage.connect(store)),
  });
}
