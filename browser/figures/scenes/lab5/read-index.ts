import type { Scene } from '#browser/figures/scene';
import { offerExperiments } from '#browser/figures/scenes/steps';
import { ReplicatedRegister, describeCutOff } from '#browser/figures/services/register';
import { counted } from '#browser/figures/words';

const COMPARE = 'Read through the log, then with a read index';
const CUT_OFF = 'Cut the leader off, and read with a read index';
const PAUSE_MS = 60;

export const readIndex: Scene = {
  name: 'read-index',
  title: 'Three stores. One read goes through the log. The next read needs only a round of heartbeats, and no entry.',
  speed: 80,
  spanMs: 280,
  network: { latencyMin: 9_000, latencyMax: 11_000 },
  recordings: [
    { label: 'Compare two reads', presses: [{ atMs: 560, button: COMPARE }] },
    { label: 'Cut the leader off', seed: 4, presses: [{ atMs: 560, button: CUT_OFF }] },
  ],
  async run(stage) {
    const register = new ReplicatedRegister(stage);
    let outcome = 'The stores elect a leader, and client 1 writes x=1.';
    const measure = async (method: 'getThroughLog' | 'getWithReadIndex'): Promise<string> => {
      const leader = await register.reconnect();
      const lastIndex = (): number => register.group.status(leader.id).lastIndex;
      const before = lastIndex();
      const { answer, waitedMs } = await register.get(leader, method);
      const entries = counted(lastIndex() - before, 'entry', 'entries');
      return `returned x=${answer} after ${waitedMs} ms, and wrote ${entries}`;
    };
    stage.tell(() => outcome);
    await register.start();
    offerExperiments(stage, {
      async [COMPARE]() {
        outcome = `The read through the log ${await measure('getThroughLog')}.`;
        await stage.context.simulation.sleep(PAUSE_MS);
        outcome += ` The read with a read index ${await measure('getWithReadIndex')}: heartbeats confirmed the leader.`;
      },
      async [CUT_OFF]() {
        outcome = 'The leader is cut off from the other stores, but clients still reach it.';
        const read = await register.readFromCutOffLeader('getWithReadIndex');
        outcome =
          `${describeCutOff(read)} No majority confirmed store ${read.oldLeader}, so it did not answer. ` +
          `Client 2 asked store ${read.newLeader}, and got x=${read.newAnswer}.`;
      },
    });
    await stage.context.simulation.idle();
  },
};
