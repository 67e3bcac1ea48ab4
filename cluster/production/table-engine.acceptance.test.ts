import { deepEqual, ok } from 'node:assert/strict';

import * as fc from 'fast-check';

import { bytesOf, textOf } from '#kit/bytes';
import type { Engine, EngineIterator, EngineSnapshot, WriteOperation } from '#kit/engine';
import { describeEngine } from '#kit/engines/conformance';
import { MemEngine } from '#kit/engines/mem-engine';
import { TypeKVError } from '#kit/errors';
import { versionKey, versionRange } from '#kit/mvcc/keys';

import { TableEngine } from './table-engine';

const UNSYNCED = { sync: false };

for (const capacity of [4_000, undefined])
  describeEngine(`TableEngine with ${capacity ?? 'its default'} bytes`, {
    make: async () => new TableEngine(new MemEngine(), capacity),
    openHandles: (engine) => engine.openHandles(),
  });

/**
 * A table in front of a disk that counts its reads, and whose writes a test can delay or fail. The read after
 * `readsUntilFailure` fails, and so do all later ones of its snapshot, as those of a pinned snapshot of LevelDB do.
 */
async function started(capacityBytes?: number) {
  const inner = new MemEngine();
  const disk = {
    inner,
    snapshots: 0,
    iterators: 0,
    readsUntilFailure: Infinity,
    around: (write: () => Promise<void>) => write(),
  };
  const snapshot = (): EngineSnapshot => {
    const own = inner.snapshot();
    disk.snapshots++;
    let hasFailed = false;
    const read = async <Result>(call: () => Promise<Result>): Promise<Result> => {
      if (disk.readsUntilFailure-- === 0) hasFailed = true;
      if (hasFailed) throw new TypeKVError('DiskError', 'cannot read');
      return call();
    };
    const iterator: EngineSnapshot['iterator'] = (cf, range) => {
      disk.iterators++;
      const entries = own.iterator(cf, range);
      return { next: () => read(() => entries.next()), close: () => entries.close() };
    };
    return { get: (cf, key) => read(() => own.get(cf, key)), iterator, close: () => own.close() };
  };
  const write: Engine['write'] = (batch, options) => disk.around(() => inner.write(batch, options));
  const engine = new TableEngine(
    { open: () => inner.open(), close: () => inner.close(), snapshot, write },
    capacityBytes,
  );
  await engine.open();
  return { engine, disk };
}

const keyOf = (number: number) => bytesOf(String(number).padStart(5, '0'));
const put = (number: number, value: string, cf = 'default'): WriteOperation => ({
  type: 'put',
  cf,
  key: keyOf(number),
  value: bytesOf(value),
});

async function scan(engine: Engine, cf = 'default', range = {}) {
  const snapshot = engine.snapshot();
  const iterator = snapshot.iterator(cf, range);
  const values: string[] = [];
  for (let entry; (entry = await iterator.next());) values.push(textOf(entry.value));
  snapshot.close();
  return values;
}

test('a range that was read once is read again without the disk, also after writes to it', async () => {
  const { engine, disk } = await started();
  await engine.write([put(1, 'a'), put(3, 'c')], UNSYNCED);
  await scan(engine);
  disk.snapshots = 0;
  await engine.write([put(2, 'b'), { type: 'delete', cf: 'default', key: keyOf(3) }], UNSYNCED);
  expect(await scan(engine)).toEqual(['a', 'b']);
  expect(disk.snapshots).toBe(0);
});

test('snapshots between two writes share one snapshot of the disk, and closing one closes no other', async () => {
  const { engine, disk } = await started();
  await engine.write([put(1, 'a', 'raft')], UNSYNCED);
  const [one, two] = [engine.snapshot(), engine.snapshot()];
  await one.get('raft', keyOf(1));
  one.close();
  expect(await two.get('raft', keyOf(1))).toEqual(bytesOf('a'));
  expect(disk.snapshots).toBe(1);
});

test.each(['default', 'raft'].flatMap((cf) => [0, 3, 40].map((reads) => ({ cf, reads }))))(
  'a scan whose read of the disk fails leaves no trace, although its snapshot stays open (%j)',
  async ({ cf, reads }) => {
    for (const isDescending of [false, true]) {
      const { engine, disk } = await started();
      const values = Array.from({ length: 50 }, (_, i) => String(i));
      await engine.write(
        values.map((value, i) => put(i, value, cf)),
        UNSYNCED,
      );
      disk.readsUntilFailure = reads;
      await expect(scan(engine, cf, { isDescending })).rejects.toThrow('cannot read');
      expect(await scan(engine, cf)).toEqual(values);
    }
  },
);

test('after a get of the disk has failed, a new snapshot does not share the old one of the disk', async () => {
  const { engine, disk } = await started();
  await engine.write([put(1, 'a')], UNSYNCED);
  disk.readsUntilFailure = 0;
  await expect(engine.snapshot().get('default', keyOf(1))).rejects.toThrow('cannot read');
  expect(await engine.snapshot().get('default', keyOf(1))).toEqual(bytesOf('a'));
});

test('reads of a key at ever later timestamps need the disk only once', async () => {
  const { engine, disk } = await started();
  const key = bytesOf('key');
  await engine.write([{ type: 'put', cf: 'write', key: versionKey(key, 5n), value: bytesOf('v') }], UNSYNCED);
  for (const newest of [10n, 11n, 12n])
    expect(await scan(engine, 'write', versionRange(key, { newest }))).toEqual(['v']);
  expect(disk.iterators).toBe(1);
});

test('a scan of ten times the capacity reads ahead, stays within the capacity, and keeps a hot page', async () => {
  const { engine, disk } = await started(1_000_000);
  const value = 'v'.repeat(200);
  await engine.write([put(0, 'hot', 'lock'), ...Array.from({ length: 50_000 }, (_, i) => put(i, value))], UNSYNCED);
  for (let i = 0; i < 2; i++) await scan(engine, 'lock');
  expect(await scan(engine)).toHaveLength(50_000);
  expect(disk.iterators).toBeLessThan(70);
  expect(engine.table.memoryBytes).toBeLessThanOrEqual(1_000_000);
  disk.snapshots = 0;
  expect(await scan(engine, 'lock')).toEqual(['hot']);
  expect(disk.snapshots).toBe(0);
});

test('a full table replaces its old pages by those of a range that is now read often', async () => {
  const { engine, disk } = await started(100_000);
  await engine.write(
    Array.from({ length: 5_000 }, (_, i) => put(i, 'v'.repeat(100))),
    UNSYNCED,
  );
  const read = async (from: number, to: number) => {
    for (let i = from; i < to; i += 20) await scan(engine, 'default', { start: keyOf(i), end: keyOf(i + 20) });
  };
  await read(0, 4_000);
  for (let i = 0; i < 60; i++) await read(4_500, 4_800);
  disk.snapshots = 0;
  await read(4_500, 4_800);
  expect(disk.snapshots).toBe(0);
});

test('writes alone keep the table within its capacity, and deletes give its memory back', async () => {
  const { engine } = await started(100_000);
  await scan(engine);
  for (let i = 0; i < 5_000; i++) await engine.write([put(i, 'v'.repeat(100))], UNSYNCED);
  expect(engine.table.memoryBytes).toBeGreaterThan(50_000);
  expect(engine.table.memoryBytes).toBeLessThanOrEqual(100_000);
  for (let i = 0; i < 5_000; i++) await engine.write([{ type: 'delete', cf: 'default', key: keyOf(i) }], UNSYNCED);
  expect(engine.table.memoryBytes).toBeLessThan(30_000);
});

test.each([true, false])(
  'after a failed write, readers see what the disk has (taken effect: %s)',
  async (hasEffect) => {
    const { engine, disk } = await started();
    await engine.write([put(1, 'old')], UNSYNCED);
    await scan(engine);
    disk.around = async (write) => {
      if (hasEffect) await write();
      throw new TypeKVError('DiskError', 'no space');
    };
    await expect(engine.write([put(1, 'new')], UNSYNCED)).rejects.toThrow('no space');
    expect(await scan(engine)).toEqual([hasEffect ? 'new' : 'old']);
  },
);

test('two concurrent batches on one key leave the value of the disk, in whichever order it took them', async () => {
  const { engine, disk } = await started();
  await scan(engine);
  let release = () => {};
  disk.around = (write) => new Promise<void>((resolve) => (release = resolve)).then(write);
  const slow = engine.write([put(1, 'first')], UNSYNCED);
  disk.around = (write) => write();
  await engine.write([put(1, 'second')], UNSYNCED);
  expect(await scan(engine)).toEqual(['second']);
  release();
  await slow;
  expect(await scan(engine)).toEqual(['first']);
});

const number = fc.nat(60);
const family = fc.constantFrom('default', 'write');
const change = fc.record({ cf: family, number, length: fc.option(fc.oneof(fc.nat(40), fc.nat(700)), { freq: 3 }) });
const bound = fc.option(number, { nil: undefined });
const step = fc.oneof(
  fc.record({ kind: fc.constant('write'), changes: fc.array(change, { maxLength: 12 }), isAwaited: fc.boolean() }),
  fc.record({ kind: fc.constant('snapshot') }),
  fc.record({ kind: fc.constant('get'), cf: family, number, age: fc.nat(2) }),
  fc.record({
    kind: fc.constant('open'),
    cf: family,
    from: bound,
    to: bound,
    isDescending: fc.boolean(),
    age: fc.nat(2),
  }),
  fc.record({ kind: fc.constant('next'), count: fc.nat(12), age: fc.nat(3), isAwaited: fc.boolean() }),
);

test('old snapshots answer as those of the disk do, among writes, loads and evictions', async () => {
  // Long keys, so that the loads of `write` are widened.
  const longKey = (at: number) => bytesOf(`${at >> 3}-version${at & 7}`);
  const steps = fc.array(step, { minLength: 150, maxLength: 200 });
  const property = fc.property(fc.constantFrom(2_500, 6_000, 1e6), steps, async (capacity, all) => {
    const { engine, disk } = await started(capacity);
    const both = (): [EngineSnapshot, EngineSnapshot] => [engine.snapshot(), disk.inner.snapshot()];
    const snapshots = [both()];
    const iterators: { pair: EngineIterator[]; busy: Promise<void> }[] = [];
    let writing = Promise.resolve();
    for (const [time, each] of all.entries()) {
      if (each.kind === 'write' || each.kind === 'snapshot') await writing;
      if (each.kind === 'snapshot') snapshots.unshift(both());
      else if (each.kind === 'write') {
        const batch = each.changes.map(({ cf, number: at, length }): WriteOperation => {
          const key = longKey(at);
          return length === null
            ? { type: 'delete', cf, key }
            : { type: 'put', cf, key, value: new Uint8Array(length).fill(time) };
        });
        writing = engine.write(batch, UNSYNCED);
        if (each.isAwaited) await writing;
      } else if (each.kind === 'next') {
        const open = iterators[each.age];
        if (open === undefined) continue;
        open.busy = open.busy.then(async () => {
          for (let i = 0; i < each.count; i++) deepEqual(await open.pair[0]!.next(), await open.pair[1]!.next());
        });
        open.busy.catch(() => undefined);
        if (each.isAwaited) await open.busy;
      } else {
        const pair = snapshots[each.age] ?? snapshots[0]!;
        if (each.kind === 'get') {
          const [found, expected] = await Promise.all(pair.map((one) => one.get(each.cf, longKey(each.number))));
          deepEqual(found, expected);
          continue;
        }
        const { from, to, isDescending } = each;
        const range = {
          ...(from !== undefined && { start: longKey(from) }),
          ...(to !== undefined && { end: longKey(to) }),
          isDescending,
        };
        iterators.unshift({ pair: pair.map((one) => one.iterator(each.cf, range)), busy: Promise.resolve() });
      }
      ok(engine.table.memoryBytes <= capacity, `the table has ${engine.table.memoryBytes} bytes`);
    }
    await Promise.all(iterators.map(({ busy }) => busy));
    await engine.close();
  });
  await fc.assert(property, { seed: 1, numRuns: Number(process.env.SEEDS ?? 100), endOnFailure: true });
});
