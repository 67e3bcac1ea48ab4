import type { Scene } from '#browser/figures/scene';
import { TransactionSession } from '#harness/scenario/transactions/transaction-session';

import { isReport } from './regions-config';
import { startBank, transfer } from './transfers';

/** The TTL of locks: a dead client's locks block other transactions for this long. */
const LOCK_TTL_MS = 250;
export const deadClient: Scene = {
  name: 'dead-client',
  title:
    'A client died after it had locked two keys. The next reader waits until the locks have expired, and removes them.',
  speed: 110,
  spanMs: 900,
  network: { latencyMin: 3_000, latencyMax: 9_000 },
  pictureMs: 1_600,
  recordings: [
    {
      label: 'Die before the commit, then read',
      endMs: 2_000,
      presses: [
        { atMs: 1_200, button: 'die' },
        { atMs: 1_420, button: 'read' },
      ],
    },
  ],
  omits: (message) => isReport(message) || /heartbeat|append/.test(message.type),
  async run(stage) {
    const { context } = stage;
    const { cluster, clients } = await startBank(stage, LOCK_TTL_MS);
    const [reader] = clients;
    const mortal = new TransactionSession(context, cluster);
    let number = 1;
    const crash = { of: 'kvCommit', atCall: 1, isSent: false };
    const die = (): void => {
      void mortal.run({ what: 'transfer 10', number: ++number }, (transaction) => transfer(stage, transaction), crash);
    };
    stage.offer({ id: 'die', label: () => 'Transfer, and die before the commit', press: die });
    stage.offer({
      id: 'read',
      label: () => 'Read both accounts',
      press: () =>
        void reader.run(
          { what: 'read a and b', number: ++number },
          async (transaction) => void (await transaction.scan({ start: 'a', limit: 2 })),
        ),
    });
    await context.simulation.idle();
  },
};
