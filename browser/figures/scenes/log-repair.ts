import type { Box, Scene, Stage } from '#browser/figures/scene';
import { numbered } from '#browser/figures/words';
import { SimulatedRaftGroup } from '#harness/scenario/raft/simulated-raft-group';
import { bytesOf } from '#kit/bytes';

import { logsOfNodes } from './raft-log';
import { holdWhen } from './steps';

const PAUSE_MS = 160;

export const logRepair: Scene = {
  name: 'log-repair',
  title:
    'Three stores. The old leader was cut off with entries that nobody else has. ' +
    'When it returns, the new leader replaces them.',
  speed: 150,
  spanMs: 1_100,
  network: { latencyMin: 6_000, latencyMax: 20_000 },
  recordings: [
    {
      label: 'Cut the leader off, and connect it again',
      presses: [
        { atMs: 900, button: 'strand leader' },
        { atMs: 1_500, button: 'connect' },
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
    await group.start();
    for (let value = 1; ; value++) {
      await stage.context.simulation.sleep(PAUSE_MS);
      group.leadingStore()?.service?.propose(bytesOf(`x=${value}`));
    }
  },
};

/** An entry that only the isolated leader received. */
interface Stranded {
  readonly store: number;
  readonly text: string;
  readonly index: number;
  readonly term: number;
}

/** Adds a button that isolates the leader while it has entries that no other store has received. */
function offerStranding(stage: Stage, group: SimulatedRaftGroup): void {
  let stranded: readonly Stranded[] = [];
  const replaced = (): readonly Stranded[] =>
    stranded.filter(({ store, index, term }) => {
      const found = group
        .disk(store)
        .storage.entries()
        .find((entry) => entry.index === index);
      return found !== undefined && found.term !== term;
    });
  const isReplaced = (): boolean => replaced().length > 0;
  stage.show('Logs, by index', () => ({
    ...logsOfNodes(group),
    replaced: (isReplaced() ? stranded : []).map(({ index, text }): Box => ({
      column: index,
      text,
      color: 9,
      state: 'wrong',
      meaning: 'replaced',
    })),
  }));
  stage.tell(() => describe(group, stranded, isReplaced()));
  holdWhen(stage, isReplaced);
  stage.offer({
    id: 'strand leader',
    label: () => 'Cut the leader off, and give it three entries',
    press() {
      const leader = group.leadingStore();
      if (leader === undefined) return;
      stage.cutOff(leader);
      stranded = ['a', 'b', 'c'].flatMap((text) => {
        const place = leader.service?.propose(bytesOf(text));
        return place === undefined ? [] : [{ store: leader.id, text, ...place }];
      });
    },
  });
  stage.offer({
    id: 'connect',
    label: () => 'Connect all',
    press: () => group.stores.forEach((store) => stage.connect(store)),
  });
}

function describe(group: SimulatedRaftGroup, stranded: readonly Stranded[], isReplaced: boolean): string {
  const leader = group.leadingStore();
  const last = stranded.at(-1);
  if (last === undefined) return leader === undefined ? 'The stores elect a leader.' : `Store ${leader.id} leads.`;
  const places = numbered(
    'index',
    stranded.map(({ index }) => index),
    'indexes',
  );
  const past = `Store ${last.store} was cut off, and appended a, b and c at ${places}.`;
  if (isReplaced) return `${past} They were never committed. When it returned, the new leader's entries replaced them.`;
  const disk = group.disk(last.store);
  const isCommitted = disk.has(last.index, last.term) && disk.storage.hardState().commit >= last.index;
  return `${past} ${isCommitted ? 'They reached a majority after all, and are committed.' : 'They are not committed.'}`;
}
