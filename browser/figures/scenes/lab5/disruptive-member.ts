import type { Scene, Stage } from '#browser/figures/scene';
import { logsOfNodes } from '#browser/figures/scenes/raft-log';
import { offerExperiments, until } from '#browser/figures/scenes/steps';
import { SimulatedRaftGroup } from '#harness/scenario/raft/simulated-raft-group';

const ISOLATE = 'Cut a follower off, and let it return';
const ABSENCE_MS = 700;
/** After its return, a follower has exchanged a heartbeat with the leader within this time. */
const RETURN_MS = 200;

export const disruptiveMember: Scene = {
  name: 'disruptive-member',
  title: 'Three stores. A follower that was cut off returns with a higher term, and deposes a healthy leader.',
  speed: 200,
  spanMs: 1_200,
  network: { latencyMin: 6_000, latencyMax: 14_000 },
  recordings: [
    { label: 'Without pre-vote', seed: 3, presses: [{ atMs: 500, button: ISOLATE }] },
    {
      label: 'With pre-vote',
      presses: [
        { atMs: 10, button: 'pre-vote' },
        { atMs: 600, button: ISOLATE },
      ],
    },
  ],
  async run(stage) {
    let hasPreVote = false;
    const group = new SimulatedRaftGroup(stage.context, {
      nodes: 3,
      mode: 'ready',
      config: { electionTicks: 8, heartbeatTicks: 3, checkQuorum: true },
      configOf: () => ({ preVote: hasPreVote ? 'asks' : 'none' }),
      tickMs: 20,
      diskMs: () => 2,
      invariants: [],
    });
    let outcome: string | undefined;
    let isBusy = false;
    stage.show('Logs, by index', () => logsOfNodes(group));
    stage.tell(() => `Pre-vote is ${hasPreVote ? 'on' : 'off'}. ${outcome ?? 'All stores are connected.'}`);
    offerExperiments(stage, {
      async [ISOLATE]() {
        [isBusy, outcome] = [true, 'A follower is cut off, and its election timeout expires again and again.'];
        outcome = await isolateFollower(stage, group);
        isBusy = false;
      },
    });
    stage.offer({
      id: 'pre-vote',
      label: () => `Restart ${hasPreVote ? 'without' : 'with'} pre-vote`,
      canPress: () => !isBusy,
      press() {
        [hasPreVote, outcome] = [!hasPreVote, undefined];
        for (const store of group.stores) store.crash();
        for (const store of group.stores) store.restart();
      },
    });
    await group.start();
    await stage.context.simulation.idle();
  },
};

/** @returns the outcome in words */
async function isolateFollower(stage: Stage, group: SimulatedRaftGroup): Promise<string> {
  const { simulation } = stage.context;
  await until(stage, () => group.agreedLeader() !== undefined);
  const leader = group.leadingStore()!;
  const { term } = group.status(leader.id);
  const follower = group.stores.filter((store) => store !== leader).at(-1)!;
  stage.cutOff(follower);
  await simulation.sleep(ABSENCE_MS);
  const past = `Store ${follower.id} was cut off, and returned with term ${group.status(follower.id).term}.`;
  stage.connect(follower);
  await simulation.sleep(RETURN_MS);
  await until(stage, () => group.agreedLeader() !== undefined);
  const now = group.status(group.leadingStore()!.id);
  return now.term === term
    ? `${past} It disturbed nobody: store ${leader.id} still leads term ${term}.`
    : `${past} That deposed store ${leader.id}, the healthy leader of term ${term}. ` +
        `There was no leader until store ${now.id} won term ${now.term}.`;
}
