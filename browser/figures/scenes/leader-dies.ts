import type { Scene } from '#browser/figures/scene';
import { type KvStore, StoreGroup } from '#harness/scenario/store/store-group';

import { logsOf } from './replicated-log';
import { writeSteadily } from './steady-writer';

const PAUSE_MS = 130;

export const leaderDies: Scene = {
  name: 'leader-dies',
  title: 'Three stores and a client. The leader is killed, another store takes over, and the client continues.',
  speed: 160,
  spanMs: 1_000,
  network: { latencyMin: 8_000, latencyMax: 25_000 },
  startsAtOnce: true,
  recordings: [
    { label: 'Kill the leader', presses: [{ atMs: 900, button: 'kill leader' }] },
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
    stage.show('Logs, by index', () => logsOf(group));
    let killed: KvStore | undefined;
    let answer = '';
    for (const store of group.stores) store.onCrash(() => ([killed, answer] = [store, '']));
    stage.tell(() => describe(group, killed, answer));
    await group.start();
    await writeSteadily(stage, group, PAUSE_MS, (value, waitedMs) => {
      if (killed === undefined || answer !== '' || group.leader() === undefined) return;
      answer = `The client got its answer: put x=${value} → ok, after ${waitedMs} ms.`;
      stage.hold();
    });
  },
};

function describe(group: StoreGroup, killed: KvStore | undefined, answer: string): string {
  const leader = group.leader();
  if (killed === undefined)
    return leader === undefined
      ? 'The stores elect a leader.'
      : `Store ${leader.id} leads. It answers a put when two of the three stores have it.`;
  const running = group.stores.filter(({ isUp }) => isUp).length;
  if (running < 2) return `With ${running} of 3 stores running, there is no majority. The client gets no answer.`;
  if (leader === undefined) return `Store ${killed.id} was killed. The client waits while the stores elect a leader.`;
  return `Store ${killed.id} was killed, and store ${leader.id} leads now. ${answer || 'The client waits.'}`;
}
