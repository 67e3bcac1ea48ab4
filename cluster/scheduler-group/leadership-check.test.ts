import { LeadershipCheck } from './leadership-check';

const settle = (): Promise<void> => new Promise((resolve) => setImmediate(resolve));

/** A check whose clock only `sleep` advances, and whose reads the test ends. */
function setUp(usesLease: boolean) {
  let time = 0;
  const runtime = { now: () => time, sleep: (delayMs: number) => Promise.resolve(void (time += delayMs)) };
  const reads: { beganAt: number; resolve: () => void; reject: (error: Error) => void }[] = [];
  const read = (): Promise<void> => new Promise((resolve, reject) => reads.push({ beganAt: time, resolve, reject }));
  const check = new LeadershipCheck(runtime, read, { usesLease, leaseMs: 400 });
  const outcomes: string[] = [];
  const request = (name: string): Promise<void> => {
    check.pass().then(
      () => outcomes.push(name),
      () => outcomes.push(`${name} refused`),
    );
    return settle();
  };
  const endRead = (index: number, error?: Error): Promise<void> => {
    if (error === undefined) reads[index]!.resolve();
    else reads[index]!.reject(error);
    return settle();
  };
  return { runtime, reads, outcomes, request, endRead };
}

test('without a lease, each request needs a read of its own, even if no time has passed', async () => {
  const { outcomes, request, endRead } = setUp(false);
  await request('first');
  await endRead(0);
  await request('second');
  await endRead(1, new Error('deposed'));
  expect(outcomes).toEqual(['first', 'second refused']);
});

test('requests that arrive during a read do not count on it, and share the next one', async () => {
  const { reads, outcomes, request, endRead } = setUp(false);
  for (const name of ['first', 'second', 'third']) await request(name);
  await endRead(0);
  await request('fourth');
  expect(outcomes).toEqual(['first']);
  await endRead(1, new Error('deposed'));
  await endRead(2);
  expect(outcomes).toEqual(['first', 'second refused', 'third refused', 'fourth']);
  expect(reads).toHaveLength(3);
});

test('a lease counts from the start of its read, and a slow read still answers its own request', async () => {
  const { runtime, outcomes, request, endRead } = setUp(true);
  await request('first');
  await runtime.sleep(500);
  await endRead(0);
  await request('second');
  expect(outcomes).toEqual(['first']);
  await endRead(1);
  await request('third');
  expect(outcomes).toEqual(['first', 'second', 'third']);
});

test('a lease is renewed in the background after half of its time', async () => {
  const { runtime, reads, outcomes, request, endRead } = setUp(true);
  await request('first');
  await endRead(0);
  await runtime.sleep(201);
  for (const name of ['second', 'third']) await request(name);
  expect(outcomes).toEqual(['first', 'second', 'third']);
  await endRead(1);
  expect(reads.map(({ beganAt }) => beganAt)).toEqual([412, 613]);
});
