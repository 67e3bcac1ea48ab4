import { afterTest, folderForTest } from '#harness/testing/fixtures';

import { LevelEngine } from '../level-engine';

const MIB = 1024 * 1024;

test('each 32 MiB that an engine writes or iterates over ask V8 for a collection', async () => {
  const directory = folderForTest();
  const engine = new LevelEngine({ directory });
  const requests = jest.spyOn(globalThis, 'WeakRef').mockImplementation(() => ({}) as never);
  await engine.open();
  afterTest(() => engine.close());
  afterTest(() => requests.mockRestore());
  const put = { type: 'put', cf: 'default', key: Uint8Array.of(1), value: new Uint8Array(5 * MIB) } as const;
  for (let i = 0; i < 7; i++) await engine.write([put], { sync: false });
  expect(requests).toHaveBeenCalledTimes(1);
  const snapshot = engine.snapshot();
  for (let i = 0; i < 7; i++) {
    const iterator = snapshot.iterator('default');
    await iterator.next();
    iterator.close();
  }
  expect(requests).toHaveBeenCalledTimes(2);
});
