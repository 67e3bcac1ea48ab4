import { PrefetchedTimestamps } from './prefetched-timestamps';
import type { TransactionOptions } from './transaction-options';

const settled = (): Promise<void> => new Promise((resolve) => setImmediate(resolve));

/** A pool whose requests the test answers by hand, with the timestamps 1, 2, 3 …, and a clock that the test sets. */
function source(): {
  readonly prefetched: PrefetchedTimestamps;
  readonly clock: { now: number };
  readonly asked: (() => void)[];
} {
  const clock = { now: 0 };
  const asked: (() => void)[] = [];
  let last = 0n;
  const timestamp = (): Promise<bigint> => new Promise((resolve) => asked.push(() => resolve(++last)));
  const runtime = { now: () => clock.now } as Required<TransactionOptions>['runtime'];
  return { prefetched: new PrefetchedTimestamps({ timestamp, runtime }), clock, asked };
}

test('there is a timestamp for each one that was taken, and nobody gets the same one', async () => {
  const { prefetched, asked } = source();
  expect([prefetched.take(), prefetched.take(), prefetched.take()]).toEqual([undefined, undefined, undefined]);
  expect(asked).toHaveLength(1);
  asked.splice(0).forEach((answer) => answer());
  await settled();
  // Two calls of `take` came while the first request was in flight. Their replacements are now requested together.
  expect(asked).toHaveLength(2);
  asked.splice(0).forEach((answer) => answer());
  await settled();
  const taken = [prefetched.take(), prefetched.take(), prefetched.take(), prefetched.take()].map(
    (found) => found?.timestamp,
  );
  expect(taken).toEqual([3n, 2n, 1n, undefined]);
});

test('an old timestamp is not used: too many transactions have committed since', async () => {
  const { prefetched, clock, asked } = source();
  prefetched.take();
  asked.splice(0).forEach((answer) => answer());
  await settled();
  clock.now += 1_000;
  expect(prefetched.take()).toBeUndefined();
});
