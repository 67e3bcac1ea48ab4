import type { Box, Scene } from '#browser/figures/scene';
import { offerExperiments } from '#browser/figures/scenes/steps';
import { request } from '#browser/figures/services/request';
import { clientAddress } from '#harness/simulation/address';

const LOSE_ANSWER = 'Append, and lose the answer';
const LOSE_REQUEST = 'Append, and lose the request';
const ITEMS = ['tea', 'milk', 'rice', 'salt'];
const TIMEOUT_MS = 60;

interface Order {
  readonly number: number;
  readonly item: string;
}

export const repeatedRequest: Scene = {
  name: 'repeated-request',
  title: 'A client gets no answer and repeats its append. Only the answer was lost, so the store appends twice.',
  speed: 50,
  spanMs: 180,
  network: { latencyMin: 10_000, latencyMax: 14_000 },
  recordings: [
    { label: 'The answer is lost', presses: [{ atMs: 30, button: LOSE_ANSWER }] },
    { label: 'The request is lost', presses: [{ atMs: 30, button: LOSE_REQUEST }] },
  ],
  async run(stage) {
    const { context } = stage;
    const [wanted, stored]: [Order[], Order[]] = [[], []];
    const store = context.store(() =>
      Promise.resolve({ append: (order: Order) => Promise.resolve(void stored.push(order)) }),
    );
    const client = context.client();
    let outcome = 'The client repeats each append until it has an answer.';
    const append = async (lost: 'request' | 'answer'): Promise<void> => {
      const order = { number: wanted.length, item: ITEMS[wanted.length % ITEMS.length]! };
      wanted.push(order);
      const call = { what: `append ${order.item}`, method: 'append', argument: order, timeoutMs: TIMEOUT_MS };
      const [from, to] =
        lost === 'request' ? [clientAddress(client.id), store.id] : [store.id, clientAddress(client.id)];
      const repair = context.startFault({ kind: 'cut', from, to });
      await request(client, store, call);
      repair();
      await request(client, store, call);
      const isDouble = stored.filter(({ number }) => number === order.number).length > 1;
      outcome =
        `The ${lost} was lost. The client saw a timeout, repeated its request, and got an answer. ` +
        `The store has appended ${order.item} ${isDouble ? 'twice' : 'once'}.`;
    };
    stage.show('Appends, in order', () => ({ 'client 1': boxesOf(wanted), [store.actor]: boxesOf(stored) }));
    stage.tell(() => outcome);
    await store.start();
    offerExperiments(stage, { [LOSE_ANSWER]: () => append('answer'), [LOSE_REQUEST]: () => append('request') });
    await context.simulation.idle();
  },
};

function boxesOf(orders: readonly Order[]): Box[] {
  return orders.map(({ number, item }, i) => ({
    column: i + 1,
    text: item,
    color: 1,
    ...(orders[i - 1]?.number === number ? { state: 'wrong', meaning: 'applied again' } : { meaning: 'an append' }),
  }));
}
