/** Goal: the load survives faults, reports other errors, and ends. Method: run it against a fake database. */
import { Unavailable } from '#kit/unavailable';

import { SampleLoad } from './sample-load';

/** A load whose puts call `put`. `closed` completes when it has closed its connection and updated its state. */
function loadWith(put: (key: string) => void, durationMs?: number) {
  let close!: () => void;
  const closed = new Promise<void>((resolve) => (close = () => void setImmediate(resolve)));
  const connect = jest.fn(async () => ({
    raw: { get: async () => undefined, put: async (key: unknown) => put(String(key)) },
    close: async () => close(),
  }));
  return { load: new SampleLoad(connect, durationMs), closed, connect };
}

test('the load writes only its own keys, continues after timeouts, and starts only once', async () => {
  const keys: string[] = [];
  const { load, closed, connect } = loadWith((key) => {
    if (keys.push(key) === 20) load.stop();
    if (keys.length <= 10) throw new Unavailable('no answer in time');
  });
  load.start();
  load.start();
  await closed;
  expect(connect).toHaveBeenCalledTimes(1);
  expect(keys.filter((key) => !/^typekv-load\/\d{3}$/.test(key))).toEqual([]);
  expect(load.state).toMatchObject({ isRunning: false, unanswered: 10, problem: null });
});

test('another error stops the load, and is shown', async () => {
  const { load, closed } = loadWith(() => {
    throw new Error('the disk is full');
  });
  load.start();
  await closed;
  expect(load.state).toMatchObject({ isRunning: false, problem: 'the disk is full' });
});

test('a load that nobody stops ends by itself', async () => {
  const { load, closed } = loadWith(() => undefined, 1);
  load.start();
  await closed;
  expect(load.state.isRunning).toBe(false);
});
