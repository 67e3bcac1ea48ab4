/**
 * Goal: a coprocessor sees the same entries as a scan, and only those with its key prefix. Method: a coprocessor that
 * lists its input, on regions in memory.
 */
import { MemoryCluster } from '#cluster/client/transactions/testing/memory-cluster';
import type { ClientTransaction } from '#cluster/client/transactions/client-transaction';
import type { BoundedRange } from '#cluster/client/transactions/snapshot-reads';
import { bytesOf } from '#kit/bytes';
import { versionKey } from '#kit/mvcc/keys';
import { WriteKind, encodeWrite } from '#kit/mvcc/write';

import type { Coprocessor } from './coprocessor';

const decoder = new TextDecoder();

/** Returns the keys and values as text, at most `maxRows`. */
const lister: Coprocessor = {
  keyPrefix: bytesOf('own/'),
  async compute({ entries, maxRows }) {
    const found: string[] = [];
    for await (const batch of entries)
      for (const { key, value } of batch) {
        found.push(`${decoder.decode(key)}=${decoder.decode(value)}`);
        if (found.length === maxRows) return { data: bytesOf(found.join(' ')), last: key };
      }
    return { data: bytesOf(found.join(' ')) };
  },
};

async function listed(
  transaction: ClientTransaction,
  ranges: readonly BoundedRange[],
  options: { readonly maxRows?: number; readonly isDescending?: boolean } = {},
): Promise<string[]> {
  const found: string[] = [];
  for (let rest = ranges; rest.length > 0;) {
    const part = await transaction.compute({ data: bytesOf('list'), ranges: rest, ...options });
    found.push(decoder.decode(part.data));
    rest = part.rest;
  }
  return found;
}

function range(start: string, end: string): BoundedRange {
  return { start: bytesOf(start), end: bytesOf(end) };
}

test('each region computes its part of the ranges, as of the start of the transaction', async () => {
  const cluster = await MemoryCluster.started(['own/d', 'own/m'], true, { coprocessor: lister });
  const client = cluster.client({ keyPrefix: lister.keyPrefix });
  const run = async (): Promise<void> => {
    await client.run(async (transaction) => {
      for (const key of 'abcdefmnz') transaction.put(bytesOf(key), bytesOf('1'));
    });
    const transaction = await client.begin();
    await client.run(async (later) => later.put(bytesOf('b'), bytesOf('2')));
    expect(await listed(transaction, [range('b', 'z')])).toEqual(['b=1 c=1', 'd=1 e=1 f=1', 'm=1 n=1']);
    expect(await listed(transaction, [range('a', 'b'), range('c', 'e'), range('n', 'o')])).toEqual([
      'a=1 c=1',
      'd=1',
      'n=1',
    ]);
    expect(await listed(transaction, [range('a', 'e')], { maxRows: 2 })).toEqual(['a=1 b=1', 'c=1', 'd=1']);
    const back = { isDescending: true };
    expect(await listed(transaction, [range('b', 'z')], back)).toEqual(['n=1 m=1', 'f=1 e=1 d=1', 'c=1 b=1']);
    expect(await listed(transaction, [range('a', 'b'), range('c', 'm'), range('n', 'o')], back)).toEqual([
      'n=1',
      'f=1 e=1 d=1',
      'c=1 a=1',
    ]);
    expect(await listed(transaction, [range('a', 'e')], { ...back, maxRows: 2 })).toEqual(['d=1', 'c=1 b=1', 'a=1']);
    expect(await listed(await client.begin(), [range('b', 'c')])).toEqual(['b=2']);
    expect(await transaction.byRegion([range('a', 'e'), range('x', 'z')])).toEqual([
      [range('a', 'd')],
      [range('d', 'e')],
      [range('x', 'z')],
    ]);
  };
  await cluster.clock.run(run());
});

test.each([[{ coprocessor: lister }], [{}]])(
  'a range is read from its end, with the own writes of the transaction: %j',
  async (storage) => {
    const cluster = await MemoryCluster.started(['own/d', 'own/m'], true, storage);
    const client = cluster.client({ keyPrefix: lister.keyPrefix });
    const run = async (): Promise<string> => {
      await client.run(async (transaction) => {
        for (const key of 'abcdefmnz') transaction.put(bytesOf(key), bytesOf('1'));
      });
      const transaction = await client.begin();
      for (const key of 'cgm') transaction.put(bytesOf(key), bytesOf('2'));
      transaction.delete(bytesOf('e'));
      const found: string[] = [];
      let next: Uint8Array | undefined = bytesOf('n');
      while (next !== undefined) {
        const page = await transaction.scanPageBack({ start: bytesOf('b'), end: next, limit: 2 });
        for (const { key, value } of page.entries) found.push(`${decoder.decode(key)}=${decoder.decode(value)}`);
        next = page.next;
      }
      return found.join(' ');
    };
    expect(await cluster.clock.run(run())).toBe('m=2 g=2 f=1 d=1 c=2 b=1');
  },
);

test.each([{ isDescending: false }, { isDescending: true }])(
  'a request passes a limited number of deleted keys, and the next one continues behind them: %j',
  async (direction) => {
    const cluster = await MemoryCluster.started([], true, { coprocessor: lister });
    const client = cluster.client({ keyPrefix: lister.keyPrefix });
    const deleted = Array.from({ length: 20_000 }, (_, i) => bytesOf(`own/k${String(2 * i).padStart(5, '0')}`));
    const value = encodeWrite({ kind: WriteKind.Delete, startTimestamp: 1n });
    await cluster.store.engine.write(
      deleted.map((key) => ({ type: 'put', cf: 'write', key: versionKey(key, 2n), value })),
      { sync: true },
    );
    const run = async (): Promise<string[]> => {
      await client.run(async (transaction) => {
        for (const key of ['a', 'k2', 'z']) transaction.put(bytesOf(key), bytesOf('1'));
      });
      return listed(await client.begin(), [range('a', 'zz')], direction);
    };
    const found = await cluster.clock.run(run());
    expect(found.length).toBe(2);
    expect(found.join(' ')).toBe(direction.isDescending ? 'z=1 k2=1 a=1' : 'a=1 k2=1 z=1');
  },
);

test('a coprocessor refuses the keys of others', async () => {
  const cluster = await MemoryCluster.started([], true, { coprocessor: lister });
  const run = async (): Promise<string[]> => listed(await cluster.client().begin(), [range('a', 'b')]);
  await expect(cluster.clock.run(run())).rejects.toMatchObject({ code: 'InvalidArgument' });
});
