import { violation } from '#harness/verdict/verdict';

import { runStores } from './testing/run-stores';

test('an invariant is checked after every event, and the first violation ends the run', async () => {
  let counted = 0;
  const { failure, virtualMs } = await runStores(async (context) => {
    const store = context.store(async ({ runtime }) => {
      const count = (): void => {
        counted++;
        runtime.setTimer(1, count);
      };
      count();
    });
    // The invariant is violated during one event only, so it must be checked after every event.
    context.simulation.invariant(() => {
      if (counted === 3) throw violation('never three', 'the store counted to 3');
    });
    await store.start();
    await context.simulation.sleep(100);
  });
  expect(failure).toMatchObject({ verdict: 'violation', property: 'never three', message: 'the store counted to 3' });
  expect(virtualMs).toBe(2);
  expect(counted).toBe(3);
});

test("a run without further events is stuck; the message names what waits and the store's last events", async () => {
  const { failure } = await runStores(async (context) => {
    const store = context.store(async ({ runtime }) => ({
      answer: () => {
        runtime.log('I will think about it');
        return new Promise<never>(() => undefined);
      },
    }));
    await store.start();
    await context.client().call(store, 'get x', 'answer', undefined);
  });
  expect(failure?.verdict).toBe('stuck');
  expect(failure?.message.split('\n')).toEqual([
    'No event is left.',
    '  still waiting: client 1: get x on store 1',
    expect.stringMatching(
      new RegExp(
        /^ {2}store 1 last did: start incarnation=1 at 0 ms; got #1 from client 1 at [\d.]+ ms; /.source +
          /log message=I will think about it at [\d.]+ ms$/.source,
      ),
    ),
  ]);
});

test('an exception in a timer, in a message handler or in a request ends the run as a crash', async () => {
  const oops = (): never => {
    throw new Error('oops');
  };
  const failures = [
    await runStores(async (context) => {
      await context.store(async ({ runtime }) => runtime.setTimer(1, oops)).start();
      await context.simulation.sleep(10);
    }),
    await runStores(async (context) => {
      const store = context.store(async ({ messages }) => {
        messages.onMessage(oops);
        messages.send(1, 'message', {});
      });
      await store.start();
      await context.simulation.sleep(10);
    }),
    await runStores(async (context) => {
      const store = context.store(async () => ({ ask: async () => oops() }));
      await store.start();
      await context.client().call(store, 'ask', 'ask', undefined);
    }),
  ];
  for (const { failure } of failures)
    expect(failure).toMatchObject({
      verdict: 'crash',
      property: 'exception',
      message: expect.stringContaining('oops'),
    });
});

/**
 * Each store sends messages to all others when it starts, and answers each message.
 * @returns the failure, and the number of events
 */
function exchange({
  stores,
  answers,
  first,
}: {
  stores: number;
  answers: number;
  first: number;
}): ReturnType<typeof runStores> {
  const times = (count: number, act: () => void): void => Array.from({ length: count }).forEach(act);
  return runStores(async (context) => {
    const ids = Array.from({ length: stores }, (_, i) => i + 1);
    const nodes = ids.map((id) =>
      context.store(async ({ messages, runtime }) => {
        messages.onMessage((from) => times(answers, () => messages.send(from, 'answer', {})));
        const others = ids.filter((other) => other !== id);
        void runtime
          .sleep(10)
          .then(() => others.forEach((to) => times(first, () => messages.send(to, 'question', {}))));
      }),
    );
    for (const node of nodes) await node.start();
    await context.simulation.sleep(100_000);
  });
}

test.each([
  ['more and more messages', { stores: 2, answers: 2, first: 1 }, 5_000, 'its limit of 2000 messages in 200 ms'],
  [
    'many messages',
    { stores: 12, answers: 1, first: 4 },
    200_001,
    'Too much work: the run reached its limit of 200000 events',
  ],
])('a run in which messages cause %s without end ends, and names the limit', async (_, size, events, limit) => {
  const run = await exchange(size);
  const [first, second] = run.failure!.message.split('\n');
  expect(first).toContain(limit);
  expect(second).toMatch(
    /^ {2}in the last [\d.]+ ms of virtual time: \d+ answer from store \d+, \d+ (answer|question) from store \d+/,
  );
  expect(run.failure!.cause).toEqual({ kind: 'endless messages' });
  expect(run.events).toBeLessThanOrEqual(events);
});

test('a store that sends messages in a loop without a pause is stopped', async () => {
  const { failure } = await runStores(async (context) => {
    const store = context.store(async ({ messages }) => {
      for (;;) messages.send(2, 'question', {});
    });
    await store.start();
  });
  expect(failure).toMatchObject({
    verdict: 'stuck',
    message: expect.stringContaining('from store 1 to store 2 has exceeded its limit of 2000 messages'),
    cause: { kind: 'endless messages' },
  });
});
