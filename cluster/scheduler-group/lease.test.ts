import { Lease } from './lease';

/** A fake clock that `sleep` advances. */
function clock() {
  let time = 0;
  return {
    now: () => time,
    sleep: (delayMs: number) => {
      time += delayMs;
      return Promise.resolve();
    },
  };
}

test('a request is answered although each confirmation takes longer than the lease lasts', async () => {
  const runtime = clock();
  let confirmations = 0;
  const lease = new Lease(
    runtime,
    async () => {
      if (++confirmations > 10) throw new Error('it never answers');
      await runtime.sleep(500);
    },
    400,
  );
  await lease.hold();
  // The second confirmation is the background renewal for later requests.
  expect(confirmations).toBeLessThanOrEqual(2);
});

test('a confirmation that began before the request is not enough after the end of the lease', async () => {
  const runtime = clock();
  const confirmations: (() => void)[] = [];
  const lease = new Lease(runtime, () => new Promise((resolve) => confirmations.push(resolve)), 400);
  const answered: string[] = [];
  void lease.hold().then(() => answered.push('first'));
  await new Promise(setImmediate);
  void lease.hold().then(() => answered.push('second'));
  await new Promise(setImmediate);
  await runtime.sleep(500);
  confirmations[0]!();
  await new Promise(setImmediate);
  expect(answered).toEqual(['first']);
  expect(confirmations).toHaveLength(2);
  confirmations[1]!();
  await new Promise(setImmediate);
  expect(answered).toEqual(['first', 'second']);
});
