import type { Scene } from '#browser/figures/scene';
import {
  type CutOffRead,
  type ReadMethod,
  ReplicatedRegister,
  describeCutOff,
} from '#browser/figures/services/register';

import { offerExperiments } from './steps';

const OWN_DATA = 'Cut the leader off, and read from its own data';
const THROUGH_LOG = 'Cut the leader off, and read through its log';

export const staleRead: Scene = {
  name: 'stale-read',
  title: 'Three stores and two clients. A leader that is cut off answers a read from its own data, with an old value.',
  speed: 130,
  spanMs: 700,
  network: { latencyMin: 6_000, latencyMax: 14_000 },
  recordings: [
    { label: 'Read from its own data', presses: [{ atMs: 500, button: OWN_DATA }] },
    { label: 'Read through its log', presses: [{ atMs: 500, button: THROUGH_LOG }] },
  ],
  async run(stage) {
    const register = new ReplicatedRegister(stage);
    let outcome = 'The stores elect a leader, and client 1 writes x=1.';
    const read = async (method: ReadMethod): Promise<void> => {
      outcome = 'The leader is cut off from the other stores, but clients still reach it.';
      outcome = describe(await register.readFromCutOffLeader(method));
    };
    stage.tell(() => outcome);
    await register.start();
    offerExperiments(stage, { [OWN_DATA]: () => read('getOwnData'), [THROUGH_LOG]: () => read('getThroughLog') });
    await stage.context.simulation.idle();
  },
};

function describe(read: CutOffRead): string {
  const { oldLeader, newLeader, oldAnswer, newAnswer } = read;
  return oldAnswer === undefined
    ? `${describeCutOff(read)} Store ${oldLeader} could not commit the read, so it did not answer. ` +
        `Client 2 asked store ${newLeader}, and got x=${newAnswer}.`
    : `${describeCutOff(read)} After that, store ${oldLeader} answered x=${oldAnswer} from its own data: a stale read.`;
}
