import { runStores } from '#harness/simulation/testing/run-stores';
import { bytesOf } from '#kit/bytes';

const KEY = bytesOf('promise');

test('a store forgets what a rare message has promised before the sync, and hears the receiver late', async () => {
  const seen: string[] = [];
  await runStores(
    async (context) => {
      const now = (): number => Math.floor(context.simulation.now / 1_000);
      const promiser = context.store(async ({ messages, runtime, engine }) => {
        await engine.open();
        messages.onMessage((_, type) => seen.push(`${type} at ${now()}`));
        if (now() > 0) return void seen.push(`restart at ${now()}`);
        for (let at = 1; at < 30; at++) runtime.setTimer(at, () => messages.send(2, 'ping', {}));
        runtime.setTimer(20, () => {
          messages.send(2, 'promise', {});
          void engine.write([{ type: 'put', cf: 'default', key: KEY, value: KEY }], { sync: true });
        });
      });
      const receiver = context.store(async ({ messages }) =>
        messages.onMessage((_, type) => type === 'promise' && messages.send(1, 'thanks', {})),
      );
      context.injectFaults([promiser, receiver], { untilMs: 0 });
      await Promise.all([promiser.start(), receiver.start()]);
      await context.simulation.sleep(100);
      seen.push(promiser.disk.tree.get('default', KEY) === undefined ? 'forgotten' : 'kept');
    },
    { faults: [{ kind: 'crash after send', atMs: 5, rarityMin: 4, ordinal: 1, stallMs: 50 }], latency: 100 },
  );
  expect(seen).toEqual(['restart at 21', 'thanks at 70', 'forgotten']);
});
