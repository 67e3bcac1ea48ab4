import type { Scene } from '#browser/figures/scene';
import { onlyCandidate } from '#browser/figures/scenes/figure-8';
import { logsOfNodes } from '#browser/figures/scenes/raft-log';
import { holdWhen } from '#browser/figures/scenes/steps';
import { listOf } from '#browser/figures/words';
import { foundersStorage } from '#grader/scenarios/raft/changes';
import { add, changeOf, remove } from '#grader/suites/lab5c/joint-changes';
import { SimulatedRaftGroup } from '#harness/scenario/raft/simulated-raft-group';
import { MemoryRaftStorage } from '#kit/raft/storage';
import type { ConfStateV2 } from '#kit/wire/raft';

const OLD_VOTERS = [1, 2, 3];
const NEW_STORES = [4, 5];

export const jointChange: Scene = {
  name: 'joint-change',
  title: 'Five stores. Stores 4 and 5 replace stores 2 and 3 in one change, through a joint configuration.',
  speed: 110,
  spanMs: 500,
  network: { latencyMin: 8_000, latencyMax: 16_000 },
  recordings: [
    { label: 'Replace two stores', presses: [{ atMs: 500, button: 'replace' }] },
    {
      label: 'The new stores are down',
      endMs: 1_000,
      presses: [
        { atMs: 420, button: 'new stores' },
        { atMs: 500, button: 'replace' },
      ],
    },
  ],
  async run(stage) {
    const group = new SimulatedRaftGroup(stage.context, {
      nodes: 5,
      mode: 'ready',
      config: { electionTicks: 8, heartbeatTicks: 3, changesMembers: true, jointConsensus: true },
      storage: (node) => (OLD_VOTERS.includes(node) ? foundersStorage(OLD_VOTERS) : new MemoryRaftStorage()),
      tickMs: 20,
      diskMs: () => 4,
      invariants: [],
    });
    const leader = group.stores[0]!;
    const newStores = group.stores.filter(({ id }) => NEW_STORES.includes(id));
    const areUp = (): boolean => newStores.every(({ isUp }) => isUp);
    const configuration = (): ConfStateV2 | undefined => leader.service?.driver.node.inspect().confState;
    let isProposed = false;
    stage.offer({
      id: 'replace',
      label: () => 'Replace stores 2 and 3 by 4 and 5',
      canPress: () =>
        !isProposed &&
        group.leadingStore() === leader &&
        group.status(leader.id).applied === group.status(leader.id).lastIndex,
      press() {
        const change = changeOf([...NEW_STORES.map((id) => add(id)), remove(2), remove(3)]);
        isProposed ||= leader.service?.proposeConfChangeV2(change) !== undefined;
      },
    });
    stage.offer({
      id: 'new stores',
      label: () => `${areUp() ? 'Kill' : 'Restart'} stores 4 and 5`,
      press: () => newStores.forEach((store) => (store.isUp ? store.crash() : store.restart())),
    });
    stage.show('Logs, by index', () => logsOfNodes(group));
    stage.tell(() => describe(configuration(), areUp()));
    holdWhen(stage, () => isReplaced(configuration()));
    onlyCandidate(group, leader);
    await group.start();
    await stage.context.simulation.idle();
  },
};

function isReplaced(configuration: ConfStateV2 | undefined): boolean {
  return configuration?.votersOutgoing.length === 0 && configuration.voters.includes(NEW_STORES[0]!);
}

function describe(configuration: ConfStateV2 | undefined, areNewStoresUp: boolean): string {
  const [old, voters] = [listOf(OLD_VOTERS), listOf(configuration?.voters ?? OLD_VOTERS)];
  if (isReplaced(configuration))
    return (
      `The voters were ${old}, and are now ${voters}. In between, the configuration was joint: ` +
      '“leave joint” needed a majority of the old voters and a majority of the new voters.'
    );
  if (configuration === undefined || configuration.votersOutgoing.length === 0) return `The voters are ${voters}.`;
  return (
    `The configuration is joint: an entry needs a majority of ${old}, and a majority of ${voters}.` +
    (areNewStoresUp ? '' : ' Stores 4 and 5 are down, so “leave joint” is not committed.')
  );
}
