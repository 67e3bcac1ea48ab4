/**
 * Goal: a read returns the stored data or fails; it never mistakes an error for a value. Method: a cluster in memory,
 * some of whose answers are replaced.
 */
import * as fc from 'fast-check';

import { RegionRequests } from '#cluster/client/region-requests';
import { ResponseTooLarge } from '#cluster/client/request-refused';
import type { StoreConnection } from '#cluster/client/store-connection';
import { EMPTY_BYTES, bytesOf, toHex } from '#kit/bytes';
import { aborted, writeConflict } from '#kit/mvcc/key-errors';
import { Unavailable } from '#kit/unavailable';
import { GetResponse, KeyError, type ScanRequest, ScanResponse } from '#kit/wire/kvrpc';

import type { ClientTransaction } from './client-transaction';
import { get, put, started, formatEntries, write } from './testing/sample-transactions';
import { TransactionClient } from './transaction-client';

type Started = Awaited<ReturnType<typeof started>>;

/** @param replaced returns a fake answer to a request, or `undefined` to let the store answer */
async function begin(
  { cluster }: Started,
  replaced: (method: string, request: object) => object | undefined,
): Promise<ClientTransaction> {
  const connection: StoreConnection = {
    async call(storeId, method, request, timeoutMs) {
      const response = replaced(method, request);
      return response === undefined
        ? cluster.call(storeId, method, request, timeoutMs)
        : { kind: 'answered', response: response as never };
    },
  };
  const requests = new RegionRequests({
    connection,
    regions: async (key) => cluster.store.regionWith(key),
    runtime: cluster.clock,
  });
  return new TransactionClient({ ...cluster.options(), requests }).begin();
}

test.each([
  [aborted('the disk is full'), 'the disk is full'],
  [KeyError.create({ retryable: 'try again' }), 'try again'],
  [writeConflict({ startTs: 5n, conflictTs: 7n, key: EMPTY_BYTES, primary: EMPTY_BYTES }), 'another transaction'],
])(
  'a read that a store answers with an error is neither an empty value nor a missing key: %j',
  async (error, message) => {
    const all = await started();
    await write(all, 'ab');
    const run = async (): Promise<void> => {
      const pairs = [{ key: bytesOf('a'), value: EMPTY_BYTES, error }];
      const reader = await begin(all, (method) =>
        method === 'kvGet'
          ? GetResponse.create({ error })
          : method === 'kvScan'
            ? ScanResponse.create({ pairs })
            : undefined,
      );
      await expect(get(reader, 'a')).rejects.toThrow(Unavailable);
      await expect(get(reader, 'a')).rejects.toThrow(message);
      await expect(reader.scan({ limit: 9 })).rejects.toThrow(message);
    };
    await all.cluster.clock.run(run());
  },
);

test('a scan whose responses do not fit into a message finds all entries in smaller ones', async () => {
  const all = await started();
  await write(all, 'abcdefg');
  const limits: number[] = [];
  const run = async (): Promise<string> => {
    const reader = await begin(all, (method, request) => {
      if (method !== 'kvScan') return undefined;
      limits.push((request as ScanRequest).limit);
      if (limits.at(-1)! > 2) throw new ResponseTooLarge('InvalidArgument: request less at once');
      return undefined;
    });
    return formatEntries(await reader.scan({ limit: 6 }));
  };
  expect(await all.cluster.clock.run(run())).toBe('a=old b=old c=old d=old e=old f=old');
  expect(limits.slice(0, 3)).toEqual([6, 3, 2]);
  expect(Math.max(...limits.slice(3))).toBe(2);
});

test('a scan finds each entry once, whatever the bytes are at which the regions end', async () => {
  // Some region boundaries are not valid encoded keys, because a region can be split at a raw key.
  const bounds = fc.uniqueArray(
    fc.oneof(fc.uint8Array({ minLength: 1, maxLength: 12 }), fc.constantFrom('ab', 'b', 'cd').map(bytesOf)),
    {
      selector: toHex,
      maxLength: 4,
    },
  );
  const property = fc.property(bounds, fc.integer({ min: 1, max: 5 }), async (keys, limit) => {
    const all = await started();
    await write(all, 'abcdexyz');
    for (const key of keys)
      if (toHex(all.cluster.store.regionWith(key).startKey) !== toHex(key)) all.cluster.store.split(key);
    const run = async (): Promise<string[]> => {
      const reader = await all.cluster.client().begin();
      return [
        formatEntries(await reader.scan({ limit: 99 })),
        formatEntries(await reader.scan({ start: bytesOf('b'), limit })),
      ];
    };
    const entries = Array.from('abcdexyz').map((key) => `${key}=old`);
    expect(await all.cluster.clock.run(run())).toEqual([entries.join(' '), entries.slice(1, 1 + limit).join(' ')]);
  });
  await fc.assert(property, { seed: 1, numRuns: 50 });
});

test('a scan continues as long as it resolves the locks of crashed clients, however many there are', async () => {
  const { cluster, client } = await started();
  const run = async (): Promise<string> => {
    cluster.fault = ({ method }) => (method === 'kvPrewrite' ? undefined : 'request lost');
    for (let i = 10; i < 50; i++) {
      const crashed = await client.begin();
      crashed.put(bytesOf(`a${i}`), bytesOf('never committed'));
      void crashed.commit();
    }
    await cluster.clock.sleep(60_000);
    cluster.fault = ({ method }) => (method === 'kvScan' ? undefined : { delayMs: 400 });
    const reader = await client.begin();
    put(reader, 'b');
    // With the limit 1, each request of the scan meets only one lock.
    return formatEntries(await reader.scan({ limit: 1 }));
  };
  expect(await cluster.clock.run(run())).toBe('b=new');
});
