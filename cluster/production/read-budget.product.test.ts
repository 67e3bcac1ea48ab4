/**
 * Goal: the answers of reads in progress have a limit in bytes. Method: the services of a store in memory, behind
 * admission control. Transactional reads keep their values until the test confirms the leadership.
 */
import { FAST_READS } from '#cluster/profiles';
import { KvService } from '#cluster/store/service/kv-service';
import type { Store } from '#cluster/store/store';
import { MemoryStore } from '#cluster/transactions/memory-store';
import { transactionCalls } from '#cluster/transactions/transaction-service';
import { EMPTY_BYTES, bytesOf } from '#kit/bytes';
import type { WriteOperation } from '#kit/engine';
import { versionKey } from '#kit/mvcc/keys';
import { WriteKind, encodeWrite } from '#kit/mvcc/write';
import { ComputeRequest } from '#kit/wire/coprocessor';
import { GetRequest, RawGetRequest, RawScanRequest, ScanRequest } from '#kit/wire/kvrpc';

import { withAdmission } from './admission';
import { ReadBudget } from './read-budget';
import { RequestBudget } from './request-budget';

const MIB = 1024 * 1024;
const [LARGE, SMALL] = [bytesOf('k00'), bytesOf('small')];
const RANGES = [{ start: LARGE, end: bytesOf('l') }];

afterEach(() => jest.restoreAllMocks());

/** A store with one small value, and with 48 of 1 MiB from the key `LARGE` on, both raw and in transactions. */
async function started() {
  const store = await MemoryStore.started();
  const write = encodeWrite({ kind: WriteKind.Put, startTimestamp: 1n });
  const keys = [SMALL, ...Array.from({ length: 48 }, (_, i) => bytesOf(`k${String(i).padStart(2, '0')}`))];
  const batch = keys.flatMap((key): WriteOperation[] => {
    const value = new Uint8Array(key === SMALL ? 100 : MIB);
    return [
      { type: 'put', cf: 'write', key: versionKey(key, 2n), value: write },
      { type: 'put', cf: 'default', key: versionKey(key, 1n), value },
    ];
  });
  await store.engine.write(batch, { sync: true });
  const raw = new KvService(store as unknown as Store);
  const batches: number[] = [];
  const coprocessor = {
    keyPrefix: EMPTY_BYTES,
    async compute({ entries }: { entries: AsyncIterable<readonly unknown[]> }) {
      for await (const { length } of entries) batches.push(length);
      return { data: EMPTY_BYTES };
    },
  };
  const all = {
    ...transactionCalls(store, undefined, { ...FAST_READS, coprocessor }),
    rawGet: raw.rawGet.bind(raw),
    rawScan: raw.rawScan.bind(raw),
  };
  const calls = withAdmission(all, store) as Required<typeof all>;
  /** Holds the confirmations of the leadership. @returns a function that lets them pass */
  const hold = (): (() => void) => {
    const execute = store.execute.bind(store);
    let open = (): void => undefined;
    const opened = new Promise<void>((resolve) => (open = resolve));
    jest
      .spyOn(store, 'execute')
      .mockImplementation((command) =>
        command.header!.term === 0 ? execute(command) : opened.then(() => execute(command)),
      );
    return open;
  };
  const get = (key: Uint8Array) => calls.kvGet(GetRequest.create({ key, version: 5n }));
  return { store, calls, batches, hold, get };
}

type Calls = Awaited<ReturnType<typeof started>>['calls'];

const settle = () => new Promise((resolve) => setTimeout(resolve));
const times = <Result>(count: number, send: () => Promise<Result>) => Promise.all(Array.from({ length: count }, send));
const RAW_LARGE = versionKey(LARGE, 1n);

const READS: Record<string, (calls: Calls) => Promise<{ regionError?: unknown }>> = {
  rawGet: (calls) => calls.rawGet(RawGetRequest.create({ key: RAW_LARGE })),
  rawScan: (calls) => calls.rawScan(RawScanRequest.create({ startKey: RAW_LARGE, limit: 3 })),
  kvGet: (calls) => calls.kvGet(GetRequest.create({ key: LARGE, version: 5n })),
  kvScan: (calls) => calls.kvScan(ScanRequest.create({ startKey: LARGE, limit: 3, version: 5n })),
  coprocessor: (calls) => calls.coprocessor(ComputeRequest.create({ ranges: RANGES, startTs: 5n })),
};

test.each(Object.keys(READS))('a full store refuses a large %s with an error that clients retry', async (method) => {
  const { calls, hold, get } = await started();
  const open = hold();
  const held = times(40, () => get(LARGE));
  await settle();
  const refused = READS[method]!(calls);
  await settle();
  open();
  expect((await refused).regionError).toMatchObject({ staleCommand: {} });
  expect((await held).filter(({ regionError }) => regionError === undefined).length).toBe(32);
  expect((await READS[method]!(calls)).regionError).toBeUndefined();
});

test('a full store answers small gets, and does not read a large value again for each retry', async () => {
  const { store, hold, get } = await started();
  const open = hold();
  const leaderSnapshot = store.leaderSnapshot.bind(store);
  let largeReads = 0;
  jest.spyOn(store, 'leaderSnapshot').mockImplementation((regionId) => {
    const snapshot = leaderSnapshot(regionId)!;
    const { reader } = snapshot;
    const counting = async (cf: string, key: Uint8Array) => {
      const value = await reader.get(cf, key);
      largeReads += Number(value?.length === MIB);
      return value;
    };
    return {
      ...snapshot,
      reader: { get: counting, iterator: reader.iterator.bind(reader), close: () => reader.close() },
    };
  });
  const answers = Promise.all([times(300, () => get(LARGE)), times(300, () => get(SMALL))]);
  await settle();
  open();
  expect((await answers)[1].filter(({ value }) => value.length === 100).length).toBe(300);
  expect(largeReads).toBeLessThanOrEqual(32 + 8);
});

test('large gets are refused while the backlog of their client is long, counting those in progress', async () => {
  const { calls, hold } = await started();
  const backlog = {
    readBytes: 0,
    get isLong() {
      return this.readBytes >= 3 * MIB;
    },
  };
  const caller = { hasLeft: false, onLeave: () => () => undefined, backlog };
  const open = hold();
  const answers = times(10, () => calls.kvGet(GetRequest.create({ key: LARGE, version: 5n }), caller));
  await settle();
  open();
  expect((await answers).filter(({ regionError }) => regionError === undefined).length).toBe(3);
  expect(backlog.readBytes).toBe(0);
});

test('if scans fill the store together, some of them finish, and all bytes are released', async () => {
  const { calls } = await started();
  const spies = (['acquire', 'release'] as const).map((name) => jest.spyOn(RequestBudget.prototype, name));
  const answers = await times(50, () => calls.rawScan(RawScanRequest.create({ limit: 12 })));
  const lengths = new Set(answers.map(({ kvs, regionError }) => (regionError === undefined ? kvs.length : 'refused')));
  expect(lengths).toEqual(new Set([12, 'refused']));
  const [acquired, released] = spies.map(({ mock }) => mock.calls.reduce((sum, [, bytes]) => sum + bytes, 0));
  expect(released).toBe(acquired);
});

test('a scan ends as soon as its answer is too large for a message', async () => {
  const { calls } = await started();
  const scans = [
    () => calls.rawScan(RawScanRequest.create({ limit: 256 })),
    () => calls.kvScan(ScanRequest.create({ limit: 256, version: 5n })),
  ];
  for (const scan of scans) await expect(scan().then(() => 'answered')).rejects.toThrow('larger than');
});

test('a descending computation gets large values in small batches', async () => {
  const { calls, batches } = await started();
  const request = { data: bytesOf('x'), ranges: RANGES, startTs: 5n, isDescending: true };
  expect((await calls.coprocessor(ComputeRequest.create(request))).regionError).toBeUndefined();
  expect(batches.reduce((sum, length) => sum + length)).toBe(48);
  expect(Math.max(...batches)).toBeLessThanOrEqual(5);
});

test('reads that outlive their requests keep neither a slot nor bytes', async () => {
  const { store } = await started();
  const budget = new ReadBudget();
  const reads = Array.from({ length: 100 }, () => budget.begin(1, undefined, false));
  const entries = reads.map((read) => read.watch(store.engine.snapshot()).iterator('default').next());
  const values = reads.map((read) => read.watch(store.engine.snapshot()).get('default', RAW_LARGE));
  for (const read of reads) read.end();
  await Promise.all([...entries, ...values]);
  expect(Array.from({ length: 9 }, () => budget.iterators.tryAcquire()).filter(Boolean)).toHaveLength(8);
  expect(budget.bytes.hasRoom(1, 1)).toBe(true);
});
