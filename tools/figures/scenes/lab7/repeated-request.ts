import { DesignGroup } from '#harness/scenario/design/design-group';
import type { Scene } from '#tools/figures/stage';

const KEY = 'orders';
const REQUEST = 'append tea;';
/** Long enough for the store to execute a request, and shorter than the client's timeout. */
const SILENCE_MS = 80;

export const scene: Scene = {
  title: 'Alice orders tea, and gets no answer',
  freePlay: 'lab7b/unreliable',
  async run(stage) {
    const { context } = stage;
    const group = new DesignGroup(context, 3);
    group.start();
    const [client, observer] = [group.client(), group.client()];
    let orders = '';
    const look = async (): Promise<void> => {
      orders = (await observer.execute({ kind: 'get', key: KEY })) as string;
    };
    const alice = stage.client('Alice');
    stage.machine('Store', () => ({ detail: 'three servers', rows: { [KEY]: [{ text: orders || 'empty' }] } }));

    /** Sends an append while one direction is cut. @returns a function that heals it, and waits for the result */
    const order = async (lost: 'request' | 'answer'): Promise<() => Promise<void>> => {
      await client.execute({ kind: 'put', key: KEY, value: '' });
      const repairs = group.servers.map(({ id }) => {
        const [from, to] = lost === 'request' ? [client.node.id, id] : [id, client.node.id];
        return context.startFault({ kind: 'cut', from, to });
      });
      const result = client.execute({ kind: 'append', key: KEY, value: 'tea;' });
      await context.simulation.sleep(SILENCE_MS);
      await look();
      stage.message(alice.name, 'Store', REQUEST, lost === 'request' ? 'lost' : undefined);
      if (lost === 'answer') stage.message('Store', alice.name, 'done', 'lost');
      alice.knows = 'has no answer';
      return async () => {
        for (const repair of repairs) repair();
        await result;
        await look();
        stage.message('Store', alice.name, 'done', 'ok');
        alice.knows = { text: 'has ordered once', is: 'safe' };
      };
    };
    stage.begin();

    const finishFirst = await order('request');
    stage.step("Alice's client asks the store to append `tea;` to her orders, but the request is lost.");

    stage.message(alice.name, 'Store', REQUEST);
    await finishFirst();
    stage.step('After a timeout, the client sends the request again, and the store appends.');

    const finishSecond = await order('answer');
    stage.check(orders === 'tea;', 'the store has executed the first request');
    stage.step('Start again with no orders: this time the store appends, and it is the answer that is lost.', {
      after: 1,
    });

    stage.message(alice.name, 'Store', REQUEST);
    stage.step('The client cannot tell this silence from the first one, so again it repeats its request.');
    const verify = stage.ask('What should the store do with this request?', [
      { text: 'Append, and answer', reply: 'Then Alice would get `tea;tea;`, although she has ordered once.' },
      { text: 'Ignore it', reply: 'Then her client would never get an answer, and would repeat it forever.' },
      { text: 'Only answer', reply: 'Alice needs an answer, but no second tea.', isRight: true },
    ]);

    await finishSecond();
    verify(orders === 'tea;' ? 'Only answer' : 'Append, and answer');
    stage.step('The store recognizes the repetition and sends its earlier result, so Alice gets exactly one tea.');
  },
};
