/**
 * Goal: whichever messages are lost, a transaction is atomic, and the outcome that its client reports is true. Method:
 * for each commit protocol, the client's messages are dropped for a while, starting at a random request, and stores
 * sometimes get no timestamp. Other clients read during and after the loss.
 */
import * as fc from 'fast-check';
import type { StoreConnection } from '#cluster/client/store-connection';
import { Unavailable } from '#kit/unavailable';
import { SteppedTransactions } from '#harness/scenario/testing/stepped-transactions';

import type { CommitOutcome } from './commit-outcome';
import { get, put } from './testing/sample-transactions';
import type { TransactionClient } from './transaction-client';
import type { TransactionOptions } from './transaction-options';

const PROTOCOLS: readonly (readonly [name: string, options: Partial<TransactionOptions>, keys: string])[] = [
  ['two-phase commit', {}, 'az'],
  ['async commit', { usesAsyncCommit: true }, 'az'],
  ['one-phase commit', { usesOnePhaseCommit: true }, 'ab'],
];

interface Loss {
  readonly what: 'request' | 'answer' | 'request, which arrives later';
  /** The number of the client's first request that is lost, from 1. */
  readonly from: number;
  readonly regions: readonly number[];
  /** The duration of the loss. For comparison, a client retries for 10 s, and its locks expire after 3 s. */
  readonly endsAfterMs: number;
}

const losses: fc.Arbitrary<Loss> = fc.record({
  what: fc.constantFrom('request', 'answer', 'request, which arrives later'),
  from: fc.integer({ min: 1, max: 6 }),
  regions: fc.constantFrom([1], [2], [1, 2]),
  endsAfterMs: fc.constantFrom(2_000, 10_000, 22_000),
});

/** Patterns of success for a store's timestamp requests: `true` if a request is answered, `false` if it fails. */
const timestamps = fc.constantFrom([true], [false], [true, false], [false, true]);

function lossyClient(
  cluster: SteppedTransactions,
  options: Partial<TransactionOptions>,
  { what, from, regions, endsAfterMs }: Loss,
): TransactionClient {
  const endsAt = cluster.clock.now() + endsAfterMs;
  let calls = 0;
  const connection: StoreConnection = {
    async call(storeId, method, request, timeoutMs) {
      const isLost = ++calls >= from && regions.includes(request.context!.regionId) && cluster.clock.now() < endsAt;
      if (!isLost) return cluster.call(storeId, method, request, timeoutMs);
      const arrivesAfterMs = what === 'answer' ? 0 : 15_000;
      if (what !== 'request')
        void cluster.clock.sleep(arrivesAfterMs).then(() => cluster.call(storeId, method, request, timeoutMs));
      await cluster.clock.sleep(timeoutMs);
      return { kind: 'unknown' };
    },
  };
  return cluster.client(options, connection);
}

/**
 * Commits a transaction while messages are being lost. Returns its outcome, and the number of its writes that readers
 * see at three times: during the loss (they read only the first key), after the commit call, and much later.
 */
async function run(
  cluster: SteppedTransactions,
  client: TransactionClient,
  keys: string,
): Promise<[CommitOutcome['kind'], ...number[]]> {
  const countWritten = async (some = keys): Promise<number> => {
    const reader = await cluster.client().begin();
    const values = await Promise.all([...some].map((key) => get(reader, key)));
    return values.filter((value) => value === 'new').length;
  };
  const transaction = await client.begin();
  put(transaction, keys);
  const commit = transaction.commit();
  await cluster.clock.sleep(5_000);
  const during = await countWritten(keys[0]);
  const { kind } = await commit;
  const after = await countWritten();
  await cluster.clock.sleep(60_000);
  return [kind, during, after, await countWritten()];
}

const POSSIBLE = [
  'committed 0 2 2',
  'committed 1 2 2',
  'aborted 0 0 0',
  'unknown 0 0 0',
  'unknown 0 0 2',
  'unknown 0 2 2',
  'unknown 1 2 2',
];

test.each(PROTOCOLS)('%s: all writes stay or none, and the outcome is true', async (_, options, keys) => {
  const outcomes = new Set<string>();
  const property = fc.property(losses, timestamps, async (loss, getsTimestamp) => {
    const cluster = await SteppedTransactions.started(['m']);
    let n = 0;
    cluster.storeTimestamp = (allocate) =>
      getsTimestamp[n++ % getsTimestamp.length]! ? allocate() : Promise.reject(new Unavailable('no timestamp'));
    const found = await cluster.run(run(cluster, lossyClient(cluster, options, loss), keys));
    expect(POSSIBLE).toContain(found.join(' '));
    await cluster.stop();
    outcomes.add(found[0]);
  });
  await fc.assert(property, { numRuns: 100, seed: 1 });
  expect([...outcomes].sort()).toEqual(['aborted', 'committed', 'unknown']);
});
