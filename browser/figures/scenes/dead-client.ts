import type { Scene } from '#browser/figures/scene';
import { TransactionSession } from '#harness/scenario/transactions/transaction-session';

import { entriesIn } from './disk-entries';
import { isReport } from './regions-config';
import { nowMs } from './steps';
import { startBank, transfer } from './transfers';

/** The TTL of locks: a dead client's locks block other transactions for this long. */
const LOCK_TTL_MS = 500;
export const deadClient: Scene = {
  name: 'dead-client',
  title:
    'A client died after it had locked two keys. The next reader waits until the locks have expired, and removes them.',
  speed: 110,
  spanMs: 600,
  network: { latencyMin: 3_000, latencyMax: 9_000 },
  recordings: [
    {
      label: 'Die before the commit, then read',
      presses: [
        { atMs: 1_200, button: 'die' },
        { atMs: 1_500, button: 'read' },
      ],
    },
  ],
  omits: (message) => isReport(message) || /heartbeat|append/.test(message.type),
  async run(stage) {
    const { context } = stage;
    const { cluster, clients, balances } = await startBank(stage, LOCK_TTL_MS);
    const [reader] = clients;
    const mortal = new TransactionSession(context, cluster);
    const hasLocks = (): boolean => cluster.group.stores.some(({ disk }) => entriesIn(disk, 'lock').length > 0);
    let number = 1;
    const crash = { of: 'kvCommit', atCall: 1, isSent: false };
    let death = '';
    let reading = '';
    const die = async (): Promise<void> => {
      [death, reading] = ['', ''];
      const name = { what: 'transfer 10', number: ++number };
      const end = await mortal.run(name, (transaction) => transfer(stage, transaction), crash);
      if (end === 'crashed') death = `Client ${mortal.id} locked a and b, and died before its commit. `;
      stage.hold();
    };
    const read = async (): Promise<void> => {
      const [begunMs, hadLocks] = [nowMs(stage), hasLocks()];
      const end = await reader.run(
        { what: 'read a and b', number: ++number },
        async (transaction) => void (await transaction.scan({ start: 'a', limit: 2 })),
      );
      const took = `Client ${reader.id} read both after ${nowMs(stage) - begunMs} ms`;
      if (end !== 'committed') reading = `Client ${reader.id} could not read. `;
      else
        reading =
          hadLocks && death !== '' ? `${took}: when the locks had expired, it rolled the transfer back. ` : `${took}. `;
      stage.hold();
    };
    stage.tell(() => `${death}${reading}The balances are ${balances()}.`);
    stage.offer({ id: 'die', label: () => 'Transfer, and die before the commit', press: () => void die() });
    stage.offer({ id: 'read', label: () => 'Read both accounts', press: () => void read() });
    await context.simulation.idle();
  },
};
