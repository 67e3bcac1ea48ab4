import type { Scene, Stage } from '#browser/figures/scene';

import { isReport } from './regions-config';
import { type Bank, startBank, transfer } from './transfers';

export const conflict: Scene = {
  name: 'conflict',
  title:
    'Two clients move money between the same accounts at the same time. ' +
    'One transaction commits, the other one is refused.',
  speed: 90,
  spanMs: 700,
  network: { latencyMin: 3_000, latencyMax: 9_000 },
  pictureMs: 1_500,
  recordings: [{ label: 'Two transfers at once', endMs: 1_800, presses: [{ atMs: 1_200, button: 'both' }] }],
  omits: (message) => isReport(message) || /heartbeat|append/.test(message.type),
  async run(stage) {
    const { clients } = await startBank(stage, 2_000);
    offerTransfers(stage, clients);
    await stage.context.simulation.idle();
  },
};

function offerTransfers(stage: Stage, clients: Bank['clients']): void {
  const numbers = [1, 0];
  const run = (i: number): void => {
    void clients[i]!.run({ what: 'transfer 10', number: ++numbers[i]! }, (transaction) => transfer(stage, transaction));
  };
  stage.offer({ id: 'one', label: () => 'One transfer', press: () => run(0) });
  stage.offer({
    id: 'both',
    label: () => 'Two transfers at once',
    press() {
      run(0);
      run(1);
    },
  });
}
