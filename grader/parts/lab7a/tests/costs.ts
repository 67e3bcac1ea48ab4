import { gradedTest } from '#grader/catalogue/define-test';
import { check } from '#harness/scenario/check';
import type { ScenarioContext } from '#harness/scenario/context';
import { mix } from '#harness/simulation/choices/mix';

import { EngineStore, allowDiskError } from './scenarios/engine-store';
import { DataSet, checkLimit, limit } from './data-set';

const ABOUT = {
  seeds: 1,
  references: 'Athanassoulis et al., Designing Access Methods: The RUM Conjecture (2016)',
  maxEvents: 2_000_000,
  maxMilliseconds: 600_000,
};
const SYNC = { sync: true };
const MEMORY_BYTES = 16 * 1024;
const SPACE_MAX = 6;
const WRITTEN = 'bytes written per byte of data';

/** The values that the engine can return without its disk are in its memory. Checks their bytes, and crashes. */
async function countInMemory(store: EngineStore, data: DataSet, phase: string, factor = 2): Promise<number> {
  store.readsFail = true;
  store.note('all reads fail until the next start');
  let known = 0;
  for (const key of data.numbers) await data.checkKey(key).then(() => (known += data.lengthOf(key)), allowDiskError);
  const message = (): string =>
    `After ${phase}, the engine returns ${known} bytes of values although all reads of files fail. ` +
    `Expected at most ${factor * MEMORY_BYTES} bytes in memory: ${factor} times memoryBytes.`;
  check(known <= factor * MEMORY_BYTES, 'memory of an engine', message);
  store.crash();
  store.readsFail = false;
  return known;
}

/** A count of bytes can go wrong when a value replaces or evicts one of another size. */
async function changeSizes(context: ScenarioContext): Promise<void> {
  const store = new EngineStore(context, MEMORY_BYTES);
  const data = new DataSet(store, 8, 0);
  const [small, large] = [
    { keys: 384, length: 16 },
    { keys: 64, length: 2048 },
  ];
  const write = async ({ keys, length }: typeof small, first: number): Promise<void> => {
    const size = Math.ceil(512 / length);
    for (let key = first; key < first + keys; key += size)
      await store.engine.write(
        Array.from({ length: size }, (_, i) => data.put(key + i, length)),
        SYNC,
      );
  };
  await store.start();
  await write(small, 0);
  await write(large, small.keys);
  await data.checkAllKeys();
  await countInMemory(store, data, 'gets of small values and then of large ones', 3);
  for (const isRead of [false, true]) {
    await store.start();
    for (const values of [large, small, large]) {
      await write(values, 0);
      if (isRead) await data.checkAllKeys();
    }
    await countInMemory(store, data, `${isRead ? 'gets and ' : ''}overwrites with smaller and larger values`, 3);
  }
}

export const memory = gradedTest('lab7a', 'memory', {
  ...ABOUT,
  title: 'After writes, a start, gets and scans, the engine has no more values in memory than its budget allows',
  points: 5,
  gate: true,
  docsAnchor: 'memory',
  async run(context) {
    const [memoryBytes, keys, valueBytes] = [MEMORY_BYTES, 512, 512];
    const store = new EngineStore(context, memoryBytes);
    const data = new DataSet(store, 8, valueBytes);
    const writeAll = async (): Promise<void> => {
      for (let key = 0; key < keys; key += 2) await store.engine.write([data.put(key), data.put(key + 1)], SYNC);
    };
    const phases: [string, () => Promise<void>][] = [
      ['writing all keys', writeAll],
      ['a start', () => Promise.resolve()],
      ['a get of each key', () => data.checkAllKeys()],
      ['a scan of all keys', () => data.checkScan()],
    ];
    let most = 0;
    for (const [phase, act] of phases) {
      await store.start();
      await act();
      most = Math.max(most, await countInMemory(store, data, phase));
    }
    context.measure('values returned while reads fail, per memoryBytes', most / memoryBytes);

    // An engine that reads only for show passes the phases, but reads less than it returns.
    await store.start();
    const { counters } = store.directory;
    const before = counters.bytesRead;
    await data.checkAllKeys();
    const [returned, read] = [keys * valueBytes, counters.bytesRead - before];
    const message = (): string =>
      `The engine returns ${returned} bytes of values, but reads only ${read} bytes. The rest was in its memory.`;
    check(returned - read <= 2 * memoryBytes, 'memory of an engine', message);

    // A buffer may wait for a sync that never comes, and a cache may count its entries instead of their bytes.
    const other = new EngineStore(context, memoryBytes);
    const large = new DataSet(other, 8, 8 * valueBytes);
    for (const isSynced of [false, true]) {
      await other.start();
      for (let key = 0; key < keys / 8; key++) await other.engine.write([large.put(key)], { sync: isSynced });
      if (isSynced) await large.checkAllKeys();
      await countInMemory(
        other,
        large,
        isSynced ? 'a get of each large value' : 'writing large values without sync',
        3,
      );
    }
    await changeSizes(context);
  },
});

export const largeData = gradedTest('lab7a', 'large-data', {
  ...ABOUT,
  title: 'With data of 16 times its memory, the engine reuses the space of overwritten values, at a bounded cost',
  points: 5,
  gate: true,
  docsAnchor: 'space',
  async run(context) {
    const [keys, keyBytes, valueBytes, batchSize, rounds] = [2000, 8, 256, 10, 8];
    const dataBytes = keys * (keyBytes + valueBytes);
    const store = new EngineStore(context, 32 * 1024);
    const data = new DataSet(store, keyBytes, valueBytes);
    const { directory } = store;
    const { counters } = directory;
    const batches = (rounds * keys) / batchSize;
    const nextKey = (): number => (data.puts < keys ? data.puts : (mix(data.puts) >>> 0) % keys);
    const written = (): number => counters.bytesWritten / (data.puts * (keyBytes + valueBytes));
    let peak = 0;
    await store.start();
    for (let i = 0; i < batches; i++) {
      const batch = Array.from({ length: batchSize }, () => data.put(nextKey()));
      await store.engine.write(batch, SYNC);
      peak = Math.max(peak, directory.bytesUsed);
      // Checked in each round, so that a wasteful engine fails early.
      if (data.puts % keys === 0) checkLimit('write amplification', WRITTEN, written(), 100);
    }
    context.measure(WRITTEN, written());
    context.measure('syncs per batch', counters.syncs / batches);
    limit(context, 'space amplification', 'peak space per byte of data', peak / dataBytes, SPACE_MAX);
    store.crash();
    await store.start();
    const before = counters.bytesRead;
    await data.checkAllKeys();
    limit(context, 'read amplification', 'bytes read per get', (counters.bytesRead - before) / keys, 65_536);
  },
});

/** The limit is on the peak, not on the end: a design that reuses free pages never shrinks its file. */
export const deletedData = gradedTest('lab7a', 'deleted-data', {
  ...ABOUT,
  title: 'While keys come and go, the space of deleted and overwritten entries comes back, also after snapshots',
  points: 5,
  docsAnchor: 'space',
  async run(context) {
    // The keys are long, so that deletions that stay forever exceed the limit.
    const [keys, keyBytes, valueBytes, step, rounds] = [300, 128, 128, 5, 16];
    const store = new EngineStore(context, 16 * 1024);
    const data = new DataSet(store, keyBytes, valueBytes);
    let peak = 0;
    await store.start();
    for (let first = 0; first < rounds * keys; first += step) {
      const added = Array.from({ length: step }, (_, i) => first + i);
      const batch = added.map((key) => data.put(key));
      if (first >= keys) batch.push(data.put(first - keys / 2), ...added.map((key) => data.delete(key - keys)));
      const snapshot = store.engine.snapshot();
      await store.engine.write(batch, SYNC);
      snapshot.close();
      peak = Math.max(peak, store.directory.bytesUsed);
      if (first % (4 * keys) !== 2 * keys) continue;
      store.crash();
      await store.start();
    }
    const space = peak / (keys * (keyBytes + valueBytes));
    limit(context, 'space amplification', 'peak space per byte of data, with deletes', space, SPACE_MAX);
    for (let key = 0; key < rounds * keys; key += 17) await data.checkKey(key);
    await data.checkScan();
  },
});
