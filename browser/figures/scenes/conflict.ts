import type { Scene, Stage } from '#browser/figures/scene';

import { isReport } from './regions-config';
import { offerExperiments } from './steps';
import { type Bank, startBank, transfer } from './transfers';

/** A client commits its second key after it has answered. The picture waits this long for that commit. */
const SETTLE_MS = 40;

export const conflict: Scene = {
  name: 'conflict',
  title:
    'Two clients move money between the same accounts at the same time. ' +
    'One transaction commits, the other one is refused.',
  speed: 90,
  spanMs: 400,
  network: { latencyMin: 3_000, latencyMax: 9_000 },
  recordings: [{ label: 'Two transfers at once', presses: [{ atMs: 1_200, button: 'Two transfers at once' }] }],
  omits: (message) => isReport(message) || /heartbeat|append/.test(message.type),
  async run(stage) {
    offerTransfers(stage, await startBank(stage, 2_000));
    await stage.context.simulation.idle();
  },
};

const ENDS = {
  committed: 'committed its transfer of 10',
  aborted: 'was refused, and changed nothing',
  unknown: 'got no answer',
  crashed: 'crashed',
} as const;

function offerTransfers(stage: Stage, { clients, balances }: Bank): void {
  let number = 1;
  let past = '';
  const run = async (running: readonly Bank['clients'][number][]): Promise<void> => {
    past = '';
    await Promise.all(
      running.map(async (client) => {
        const end = await client.run({ what: 'transfer 10', number: ++number }, (transaction) =>
          transfer(stage, transaction),
        );
        past += `Client ${client.id} ${ENDS[end]}. `;
      }),
    );
    await stage.context.simulation.sleep(SETTLE_MS);
  };
  stage.tell(() => `${past}The balances are ${balances()}.`);
  offerExperiments(stage, { 'One transfer': () => run([clients[0]]), 'Two transfers at once': () => run(clients) });
}
