import type { Scene } from '#browser/figures/scene';
import type { NodeInterfaces, SimulatedNode } from '#harness/simulation/simulated-node';
import { bytesOf } from '#kit/bytes';
import type { Engine } from '#kit/engine';

import { entriesIn } from './disk-entries';
import { textOf } from './text-of';

const PAUSE_MS = 45;
/**
 * The scripted presses of the store's power button in a recording: the first cuts the power, and the second restores
 * it.
 */
const LOSS_OF_POWER = [430, 500].map((atMs) => ({ atMs, button: 'power 1' }));

/** A store that acknowledges a write either before or after it is on disk. */
interface NumberStore {
  put(number: number): Promise<void>;
}

export const lostWrite: Scene = {
  name: 'lost-write',
  title:
    'One store and a client. The store answered before its writes were synced, lost its power, and forgot what ' +
    'the client was told.',
  speed: 60,
  spanMs: 500,
  network: { latencyMin: 2_000, latencyMax: 6_000 },
  pictureMs: 620,
  recordings: [
    { label: 'Answer before the sync', endMs: 800, presses: [{ atMs: 10, button: 'sync' }, ...LOSS_OF_POWER] },
    { label: 'Answer after the sync', endMs: 800, presses: LOSS_OF_POWER },
  ],
  async run(stage) {
    const { context } = stage;
    let waitsForSync = true;
    const store: SimulatedNode<NumberStore> = context.store((interfaces) => startStore(interfaces, () => waitsForSync));
    const client = context.client();
    stage.control([store]);
    stage.offer({
      id: 'sync',
      label: () => (waitsForSync ? 'Answer before the sync' : 'Answer after the sync'),
      press: () => (waitsForSync = !waitsForSync),
    });
    stage.show(() => ({
      [store.actor]: entriesIn(store.disk, 'default').map(({ value }) => ({ text: textOf(value), color: 1 })),
    }));
    await store.start();
    for (let number = 1; ; number++) {
      await client.call(store, `put ${number}`, 'put', number, 200);
      await context.simulation.sleep(PAUSE_MS);
    }
  },
};

async function startStore({ engine }: NodeInterfaces, waitsForSync: () => boolean): Promise<NumberStore> {
  await engine.open();
  return { put: (number) => write(engine, number, waitsForSync()) };
}

function write(engine: Engine, number: number, sync: boolean): Promise<void> {
  return engine.write(
    [{ type: 'put', cf: 'default', key: bytesOf(`${number}`.padStart(4, '0')), value: bytesOf(`${number}`) }],
    { sync },
  );
}
