/**
 * Goal: a prewrite is atomic. Method: three transactions with common keys send their prewrites at the same time.
 * Without latches, each of them sees that no key is locked, and the last one to write takes the locks of the others.
 */
import { gradedTest } from '#grader/catalogue/define-test';
import { indented } from '#grader/parts/scenarios/describe';
import { MvccRegion } from '#grader/parts/scenarios/mvcc/mvcc-region';
import { percolator } from '#grader/parts/scenarios/references';
import { check } from '#harness/scenario/check';
import { bytesOf } from '#kit/bytes';
import { lockKey } from '#kit/mvcc/keys';
import { decodeLock } from '#kit/mvcc/lock';
import { printTimestamp } from '#kit/timestamp';
import { prewriteOf, put } from '#grader/parts/scenarios/transactions/requests';

/** The keys of each transaction, by its start timestamp. Each has a key in common with each other one. */
const TRANSACTIONS: readonly (readonly [start: bigint, keys: readonly string[]])[] = [
  [5n, ['a', 'b']],
  [6n, ['b', 'c']],
  [7n, ['c', 'a']],
];

export const concurrentPrewrites = gradedTest('lab4b', 'concurrent-prewrites', {
  title: 'If transactions prewrite the same keys at the same time, exactly one of them succeeds and gets all its locks',
  points: 2,
  seeds: 20,
  faults: ['slow disk'],
  references: percolator('section 2.2'),
  docsAnchor: 'latches',
  async run(context) {
    const region = await MvccRegion.start(context);
    context.injectFaults([region.store], { untilMs: 5 });
    const succeeded: bigint[] = [];
    const prewrite = async ([start, keys]: (typeof TRANSACTIONS)[number]): Promise<void> => {
      const { errors } = await region.client().kvPrewrite(
        prewriteOf(
          start,
          keys.map((key) => put(key, `by ${start}`)),
        ),
      );
      if (errors.length === 0) succeeded.push(start);
    };
    await Promise.all(TRANSACTIONS.map(prewrite));
    const found = (): string => `The disk has:\n${indented(region.records.join('\n') || 'nothing')}`;
    const who = 'Transactions 5, 6 and 7 prewrote common keys at the same time.';
    for (const [start, keys] of TRANSACTIONS.filter(([start]) => succeeded.includes(start))) {
      for (const key of keys) {
        const lock = region.store.disk.tree.get('lock', lockKey(bytesOf(key)));
        const owner = lock && decodeLock(lock).startTimestamp;
        check(
          owner === start,
          'latches',
          () =>
            `${who} The response to transaction ${start} had no errors, so expected its lock on "${key}". Found ` +
            `${owner === undefined ? 'no lock' : `the lock of transaction ${owner}, which has replaced it`}. ` +
            `${found()}`,
          () => ({ key: `"${key}"`, transaction: printTimestamp(start), unsafe: true }),
        );
      }
    }
    check(
      succeeded.length === 1,
      succeeded.length === 0 ? 'prewrite' : 'latches',
      () => `${who} Expected that one succeeds, found ${succeeded.length}. ${found()}`,
    );
  },
});
