import { LogLimit } from './log-limit';
import { sampleRegion } from '#cluster/store/testing/sample-region';
import { SteppedStores } from '#harness/scenario/testing/stepped-stores';

const MEGABYTE = 1024 * 1024;

test('the log may get longer from the large snapshot of a follower until the follower is up to date', () => {
  let bytesSent = 0;
  const limit = new LogLimit(100, () => bytesSent);
  const limitAt = (match: number): number => limit.current(new Map([[2, { match }]]), 50);
  expect(limitAt(0)).toBe(100);
  bytesSent = MEGABYTE;
  expect(limitAt(0)).toBe(1_000);
  bytesSent = 0;
  expect([limitAt(20), limitAt(49), limitAt(50), limitAt(49)]).toEqual([1_000, 1_000, 100, 100]);
});

test('a follower that was given up when the log was compacted, or was removed, no longer counts', () => {
  const limit = new LogLimit(100, (follower) => (follower === 2 ? MEGABYTE : 0));
  const [two, three] = [new Map([[2, { match: 0 }]]), new Map([[3, { match: 0 }]])];
  expect([limit.current(two, 50), limit.current(three, 50)]).toEqual([1_000, 100]);
  const other = new LogLimit(100, () => 0);
  other.reset();
  expect(other.current(two, 50)).toBe(100);
});

test('a new peer catches up with one snapshot, although more is written meanwhile than a log may have', async () => {
  const peers = [11, 12].map((id) => ({ id, storeId: id - 10 }));
  const config = { regions: [sampleRegion({ peers })], logEntriesThreshold: 10, logEntriesLimit: 20 };
  const cluster = await SteppedStores.withLeader(3, config);
  for (const key of ['a', 'b']) await cluster.put(7, key, 'x'.repeat(MEGABYTE));
  let arrive = (): void => undefined;
  cluster.snapshotsArrive = new Promise((resolve) => (arrive = resolve));
  const { lastIndex } = cluster.leader(7)!.status();
  // Drop every snapshot after the first one, so that the new peer must catch up from the log.
  cluster.passes = ({ message }) => (message?.snapshot?.metadata?.index ?? 0) <= lastIndex + 1;
  await cluster.add(7, { id: 13, storeId: 3 });
  for (let i = 0; i < 5; i++) await cluster.tick();
  for (let i = 0; i < 60; i++) {
    await cluster.put(7, 'c', String(i));
    await cluster.tick();
  }
  arrive();
  await cluster.until(() => cluster.peer(3, 7)?.applyState.appliedIndex === cluster.leader(7)!.applyState.appliedIndex);
  expect(await cluster.data(3)).toContain('default/c=59');
});
