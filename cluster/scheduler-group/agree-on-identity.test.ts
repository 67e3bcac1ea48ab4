import type { Engine } from '#kit/engine';
import { MemEngine } from '#kit/engines/mem-engine';
import { Unavailable } from '#kit/unavailable';
import { agreeOnIdentity } from './agree-on-identity';

test.each([
  [true, 'first'],
  [false, 'second'],
])('if a scheduler dies during its write (committed: %s), all later ones get one identity', async (commits, agreed) => {
  const engine = new MemEngine();
  await engine.open();
  const dying: Pick<Engine, 'snapshot' | 'write'> = {
    snapshot: () => engine.snapshot(),
    async write(batch, options) {
      if (commits) await engine.write(batch, options);
      throw new Unavailable('this store is the scheduler no more');
    },
  };
  await expect(agreeOnIdentity(dying as Engine, 'first')).rejects.toThrow(Unavailable);
  expect([await agreeOnIdentity(engine, 'second'), await agreeOnIdentity(engine, 'third')]).toEqual([agreed, agreed]);
});
