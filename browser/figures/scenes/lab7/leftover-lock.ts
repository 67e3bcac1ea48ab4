import type { Scene } from '#browser/figures/scene';
import { isReport } from '#browser/figures/scenes/regions-config';
import { offerExperiments } from '#browser/figures/scenes/steps';
import { startBank, transfer } from '#browser/figures/scenes/transfers';
import { TransactionSession } from '#harness/scenario/transactions/transaction-session';

const AFTER = 'Die after sending the first commit';
const BEFORE = 'Die before sending it';
const LOCK_TTL_MS = 300;
/** How long the lock of `b` is shown before a reader meets it. */
const PAUSE_MS = 120;

export const leftoverLock: Scene = {
  name: 'leftover-lock',
  title:
    'A client sent the commit of one key and died. The other key still has a lock. A reader meets this lock, and ' +
    'completes the transaction.',
  speed: 110,
  spanMs: 500,
  network: { latencyMin: 3_000, latencyMax: 9_000 },
  recordings: [
    { label: AFTER, presses: [{ atMs: 1_200, button: AFTER }] },
    { label: BEFORE, presses: [{ atMs: 1_200, button: BEFORE }] },
  ],
  omits: (message) => isReport(message) || /heartbeat|append/.test(message.type),
  async run(stage) {
    const { context } = stage;
    const { cluster, clients, balances } = await startBank(stage, LOCK_TTL_MS);
    const [reader] = clients;
    const mortal = new TransactionSession(context, cluster);
    let number = 1;
    let outcome = '';
    const dieAndRead = async (isSent: boolean): Promise<void> => {
      outcome = '';
      const before = balances();
      const crash = { of: 'kvCommit', atCall: 1, isSent };
      const end = await mortal.run({ what: 'transfer 10', number: ++number }, (own) => transfer(stage, own), crash);
      if (end !== 'crashed') return void (outcome = 'The transfer did not reach its commit. ');
      const death = `Client ${mortal.id} died, and left a lock on b. `;
      outcome = death;
      await context.simulation.sleep(PAUSE_MS);
      const read = await reader.run({ what: 'read b', number: ++number }, async (own) => void (await own.get('b')));
      const decision =
        balances() === before
          ? 'found that a was not committed, and rolled the transfer back'
          : 'found that a was committed, and committed b too';
      outcome = `${death}Client ${reader.id} ${read === 'committed' ? decision : 'could not read'}. `;
    };
    stage.tell(() => `${outcome}The balances are ${balances()}.`);
    offerExperiments(stage, { [AFTER]: () => dieAndRead(true), [BEFORE]: () => dieAndRead(false) });
    await context.simulation.idle();
  },
};
