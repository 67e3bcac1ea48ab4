import type { Scene } from '#tools/figures/stage';
import { SingleStore } from '#tools/figures/systems/single-store';

export const scene: Scene = {
  title: 'A put, a power failure, and a get',
  freePlay: 'lab1/acknowledged-survives-crash',
  async run(stage) {
    const client = stage.client('Client', 'waits');
    const store = new SingleStore(stage, ['x']);
    await store.start();
    await store.put(client, 'x', 'x1');
    stage.begin();

    store.syncs = false;
    await store.put(client, 'x', 'x2', () => stage.step('The store writes `"x2"` without sync.'));
    client.knows = 'believes x = "x2"';
    stage.step('It acknowledges the write.');
    const verify = stage.ask('Now the power fails at once, and the store restarts. What does `get x` return?', [
      { text: 'The new "x2"', reply: 'The store said "ok", but `"x2"` was only in memory, and memory needs power.' },
      { text: 'The old "x1"', reply: '`"x2"` was only in memory, and memory needs power.', isRight: true },
    ]);

    store.losePower();
    stage.step('The power fails, and the write is lost.', { fault: 'power fails' });

    await store.start();
    const old = await store.get(client, 'x', 'x2');
    verify(`The old ${old}`);
    client.knows = { text: 'expected "x2"', is: 'bad' };
    stage.step('A get returns the old value.', { isBroken: true });

    store.syncs = true;
    await store.put(client, 'x', 'x2');
    client.knows = 'believes x = "x2"';
    stage.step('Try again with sync: the store waits until the value `"x2"` is on the disk, and only then answers.');

    store.losePower();
    stage.step('The power fails again and erases the memory, but the disk keeps the write.', { fault: 'power fails' });

    await store.start();
    const found = await store.get(client, 'x', 'x2');
    stage.check(found === '"x2"', 'a synced write survives');
    client.knows = { text: `reads ${found}`, is: 'safe' };
    stage.step('This time the get returns `"x2"`, so the store has kept its promise.');
  },
};
