import type { Box, Scene } from '#browser/figures/scene';
import { VersionStore } from '#browser/figures/services/version-store';

import { offerExperiments } from './steps';
import { VERSIONS_TITLE, columnAt, versionsOn } from './version-boxes';

const SNAPSHOT = 'Audit during a payment, at one timestamp';
const NEWEST = 'Audit during a payment, with the newest values';
const BALANCES = { alice: 30, bob: 5 } as const;
const TOTAL = BALANCES.alice + BALANCES.bob;
const PAYMENT = 20;
const PAUSE_MS = 40;

export const versions: Scene = {
  name: 'versions',
  title: 'One store and two clients. Alice pays Bob between the two reads of an auditor, who still sees one snapshot.',
  speed: 70,
  spanMs: 260,
  network: { latencyMin: 8_000, latencyMax: 12_000 },
  recordings: [
    { label: 'Read at one timestamp', presses: [{ atMs: 100, button: SNAPSHOT }] },
    { label: 'Read the newest values', presses: [{ atMs: 100, button: NEWEST }] },
  ],
  async run(stage) {
    const { context } = stage;
    const store = new VersionStore(stage);
    const [auditor, payer] = [context.client(), context.client()];
    let balances: Record<'alice' | 'bob', number> = BALANCES;
    let reads: Box[] = [];
    let outcome =
      `Alice has ${balances.alice} and Bob has ${balances.bob}. ` + 'Client 1 is the auditor, and client 2 pays.';
    const pay = async (): Promise<string> => {
      const isAlice = balances.alice >= PAYMENT;
      const amount = isAlice ? PAYMENT : -PAYMENT;
      balances = { alice: balances.alice - amount, bob: balances.bob + amount };
      const writes = { start: store.timestamp(), values: balances };
      await store.prewrite(payer, writes);
      await context.simulation.sleep(PAUSE_MS);
      const at = store.timestamp();
      await store.commit(payer, writes, at);
      const who = isAlice ? 'Alice paid Bob' : 'Bob paid Alice';
      return `${who} ${PAYMENT} at timestamp ${at}, between the auditor's reads.`;
    };
    const audit = async (isSnapshot: boolean): Promise<void> => {
      const start = store.timestamp();
      outcome = `The auditor starts at timestamp ${start}.`;
      const alice = await store.get(auditor, 'alice', start);
      reads = [{ ...columnAt(start), text: `${alice}`, color: 0, meaning: 'what the auditor read' }];
      const payment = await pay();
      const at = isSnapshot ? start : store.timestamp();
      const bob = await store.get(auditor, 'bob', at);
      reads = isSnapshot
        ? [{ ...reads[0]!, text: `${alice} + ${bob}` }]
        : [...reads, { ...reads[0]!, ...columnAt(at), text: `${bob}` }];
      const what = isSnapshot ? `both accounts at ${start}` : `Alice at ${start} and Bob at ${at}`;
      const verdict = alice + bob === TOTAL ? 'the right total' : `but the total is ${TOTAL}`;
      outcome = `${payment} The auditor read ${what}: ${alice} + ${bob} = ${alice + bob}, ${verdict}.`;
    };
    stage.show(VERSIONS_TITLE, () => ({ ...versionsOn([store.node.disk], ['alice', 'bob']), auditor: reads }));
    stage.tell(() => outcome);
    await store.start(balances);
    offerExperiments(stage, { [SNAPSHOT]: () => audit(true), [NEWEST]: () => audit(false) });
    await context.simulation.idle();
  },
};
