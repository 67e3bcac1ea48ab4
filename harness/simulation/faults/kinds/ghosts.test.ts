import type { Fault } from '#harness/simulation/faults/kinds';
import { runStores } from '#harness/simulation/testing/run-stores';

const GHOSTS: Fault = { kind: 'ghosts', from: 1, to: 2, fromMs: 500, toMs: 1_000, perMille: 1_000 };

/** Store 1 sends a vote, and then a ping every 5 ms until `untilMs`. Store 2 pings too, and spoils what it receives. */
async function run(faults: readonly Fault[], untilMs = Infinity) {
  const arrivals: { type: string; sentAt: number; at: number }[] = [];
  const { traceHash } = await runStores(
    async (context) => {
      const now = (): number => context.simulation.now / 1_000;
      const stores = [2, 1].map((other) =>
        context.store(async ({ messages, runtime }) => {
          const ping = (): void => {
            if (other === 1 || now() < untilMs) messages.send(other, 'ping', { sentAt: now() });
            runtime.setTimer(5, ping);
          };
          messages.onMessage((from, type, body) => {
            const message = body as { sentAt: number };
            if (from === 1) arrivals.push({ type, sentAt: message.sentAt, at: now() });
            message.sentAt = NaN;
          });
          messages.send(other, 'vote', { sentAt: now() });
          ping();
        }),
      );
      context.injectFaults(stores, { untilMs: 0 });
      for (const store of stores) store.restart();
      await context.simulation.sleep(1_200);
    },
    { faults },
  );
  return { arrivals, traceHash, votes: arrivals.filter(({ type }) => type === 'vote') };
}

test('messages from long before the fault arrive unchanged while it lasts, some twice in a row', async () => {
  const { arrivals, votes } = await run([GHOSTS]);
  const old = arrivals.filter(({ sentAt, at }) => !(at - sentAt < 1));
  expect(old.every(({ sentAt, at }) => sentAt >= 0 && at >= 500 && at < 1_001)).toBe(true);
  expect(old.some(({ type, sentAt }) => type === 'ping' && sentAt < 400)).toBe(true);
  expect(votes.some(({ at }, i) => at === votes[i + 1]?.at)).toBe(true);
});

test('a message that was lost arrives as a ghost, even through a partition', async () => {
  const { votes } = await run([{ kind: 'partition', side: [1], fromMs: 0, toMs: 2_000 }, GHOSTS]);
  expect(votes[0]!.at).toBeGreaterThanOrEqual(500);
});

test('a silent store seems to answer, because the messages to it bring its ghosts', async () => {
  expect((await run([GHOSTS], 100)).votes.length).toBeGreaterThan(1);
});

test('keeping the messages does not change the run', async () => {
  expect((await run([{ ...GHOSTS, perMille: 0 }])).traceHash).toBe((await run([])).traceHash);
});
