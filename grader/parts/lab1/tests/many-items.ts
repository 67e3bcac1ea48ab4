/**
 * Goal: the storage and the requests have no limit of their own for counts and sizes. Method: call them on an engine in
 * memory, which is much faster than a simulated disk.
 */
import { TypeKVError } from '#kit/errors';
import { DiskMeter } from '#grader/parts/scenarios/meters/disk-meter';
import { nearValues } from '#grader/parts/scenarios/near-duplicates';
import type { RawNode } from '#cluster/raw-node';
import { loadCode } from '#grader/parts/scenarios/raft/scripted-node';
import { checkScan } from '#grader/parts/scenarios/store/check-scan';
import { MIB, keysWithPrefixes, largeEntry, numberedEntries, putsOf } from '#grader/parts/scenarios/store/extreme-data';
import { PLACES, deleteOf, inAllPlaces, rewrites, rewrittenData } from '#grader/parts/scenarios/store/padded-writes';
import { makeRawNode } from '#grader/parts/scenarios/store/raw-store';
import { readData } from '#grader/parts/scenarios/store/read-disk';
import { RecordedEngine, type RecordedWrite } from '#grader/parts/scenarios/store/recorded-engine';
import { checkDone, entriesIn, valueIn } from '#grader/parts/scenarios/store/simulated-raw-client';
import { check, checkBytes, checkEqual } from '#harness/scenario/check';
import type { ScenarioContext } from '#harness/scenario/context';
import { MANY, among, padding } from '#harness/scenario/padding';
import { alwaysUnsafe } from '#harness/verdict/cause';
import { EMPTY_BYTES, bytesOf, compareBytes, equalBytes } from '#kit/bytes';
import type { Engine, KeyValue, WriteOperation } from '#kit/engine';
import { MemEngine } from '#kit/engines/mem-engine';
import { MemTree } from '#kit/engines/mem-tree';
import { MAX_BATCH_BYTES, MAX_KEY_BYTES } from '#kit/limits';
import { printEnds } from '#kit/print-ends';
import type { RawPutResponse } from '#kit/wire/kvrpc';
import { quantity } from '#kit/quantity';

import { PROPERTY, checkDiskError, checkRejected, put } from './expect-error';

async function start(context: ScenarioContext, engine: Engine): Promise<RawNode> {
  const node = makeRawNode((await loadCode(context)).fresh(), engine);
  await node.start();
  return node;
}

/** The small entries of a large batch. `handlesManyItems` has the largest batch. */
function others(context: ScenarioContext): KeyValue[] {
  return numberedEntries('s', padding(context, 'other puts', MANY));
}

async function expectScan(node: RawNode, limit: number, expected: readonly KeyValue[], when: string): Promise<void> {
  const what = `scan from "", limit ${limit}, ${when}`;
  const response = await node.rawScan({ startKey: EMPTY_BYTES, limit, cf: '' });
  checkDone(response, what);
  checkScan(entriesIn(response, what), expected, 'scan', what);
}

/**
 * The number of keys for requests that walk over other keys. Such requests are only wasteful, and get advice. With
 * thousands of keys, they would exceed the limits of memory and processor time.
 */
const KEYS_IF_WALKING = 20;

/** No setting limits a batch. At this size, a solution that compares all pairs of changes still needs only seconds. */
const BATCH_MAX = 11_000;

/** One connection can have 4,096 unanswered requests. */
const REQUESTS_MAX = 4_200;

/**
 * Replaces most values with views of one buffer, which have different lengths and bytes. Every fifth value is empty.
 * `BATCH_MAX` of them have more than `MAX_BATCH_BYTES`.
 */
function withUnevenValues(entries: readonly KeyValue[]): KeyValue[] {
  const bytes = new Uint8Array(8_192).map((_, i) => i % 251);
  return entries.map(({ key, value }, i) => {
    const lengths = [200 + (i % 50), 1_800 + (i % 200), 5_700 + (i % 300), 0];
    return { key, value: i % 5 === 0 ? value : bytes.subarray(i % 251).subarray(0, lengths[(i % 5) - 1]) };
  });
}

export async function handlesManyItems(context: ScenarioContext): Promise<void> {
  const meter = new DiskMeter(context.simulation);
  const engine = new RecordedEngine(meter.watch(new MemEngine()));
  const node = await start(context, engine.view());
  const small = withUnevenValues(keysWithPrefixes(padding(context, 'other puts', BATCH_MAX)));
  // The large value shrinks with the batch, so the runs that explain a failure are cheap.
  const large = largeEntry('large', 1 + Math.floor((MAX_BATCH_BYTES * small.length) / BATCH_MAX));
  const batch = inAllPlaces((place) => rewrites(place).flat(), putsOf('default', [large, ...small]));
  await node.storage.write(rewrittenData());
  await refusesWholeBatch(context, node, batch);
  await writesAtOnce(node, engine, batch);
  context.simulation.reportProgress();
  const rewritten = entriesAfter([...rewrittenData(), ...PLACES.flatMap(rewrites).flat()]);
  await scansOneMoment(
    node,
    [...rewritten, large, ...small].sort((left, right) => compareBytes(left.key, right.key)),
  );
  const isWalking = await walksOverKeys(node, meter, small);
  await node.storage.write(putsOf('default', [large, ...small, ...rewritten]).map(deleteOf));
  await expectScan(node, 1, [], 'after a batch that deletes all keys');
  context.simulation.reportProgress();
  await answersMany(context, Math.min(small.length, isWalking ? KEYS_IF_WALKING : REQUESTS_MAX));
}

/** Whether the requests for the middle key read a large part of the stored entries, from either side of the key. */
async function walksOverKeys(node: RawNode, meter: DiskMeter, stored: readonly KeyValue[]): Promise<boolean> {
  if (stored.length <= KEYS_IF_WALKING) return false;
  const { key, value } = stored[Math.floor(stored.length / 2)]!;
  const { 'records read': records = 0 } = await meter.count(
    () => node.rawGet({ key, cf: '' }),
    () => node.rawPut({ key, value, cf: '' }),
    () => node.rawDelete({ key, cf: '' }),
  );
  return records > stored.length / 4;
}

/** One invalid operation, at any place in the batch, keeps all others from taking effect. */
async function refusesWholeBatch(
  context: ScenarioContext,
  node: RawNode,
  batch: readonly WriteOperation[],
): Promise<void> {
  const tooLarge = put('default', new Uint8Array(MAX_KEY_BYTES + 1));
  for (const [code, name, invalid, place] of [
    ['KeyTooLarge', 'a put of a key that is too large', tooLarge, 'before'],
    ['KeyTooLarge', 'a delete of a key that is too large', deleteOf(tooLarge), 'around'],
    ['UnknownColumnFamily', 'a put to an unknown family', put('nobody', bytesOf('k')), 'before'],
  ] as const) {
    const what = `a batch with ${name}, and ${batch.length} valid changes ${place} it`;
    await checkRejected(code, what, () => node.storage.write(among([invalid], batch, place)));
    await expectScan(node, 2 ** 32 - 1, entriesAfter(rewrittenData()), `after ${what}`);
    context.simulation.reportProgress();
  }
}

async function writesAtOnce(node: RawNode, engine: RecordedEngine, batch: readonly WriteOperation[]): Promise<void> {
  const what = `a batch with ${batch.length} changes`;
  const before = engine.writes.length;
  await node.storage.write(batch);
  const writes = writesWithOperations(engine, before);
  // A write with the first and the last key is atomic, whatever other writes there are.
  const has = (write: RecordedWrite, { key }: WriteOperation): boolean =>
    write.batch.some((operation) => equalBytes(operation.key, key));
  check(
    writes.length === 1,
    'changes of a batch',
    () => `${what}: expected one write of the engine, so that no crash leaves a part of it; found ${writes.length}.`,
    () => ({ unsafe: !writes.some((write) => has(write, batch[0]!) && has(write, batch.at(-1)!)) }),
  );
  const isSynced = engine.writes.slice(engine.writes.indexOf(writes[0]!)).some(({ sync }) => sync);
  check(isSynced, 'durability', () => `${what}: expected that it is synced before it completes.`, alwaysUnsafe);
}

/**
 * A scan must stop one entry before the end. While it runs, batches give its first and its last key new values. It may
 * see any one of these batches, but not two of them.
 */
async function scansOneMoment(node: RawNode, stored: readonly KeyValue[]): Promise<void> {
  const expected = stored.slice(0, -1);
  const when = 'after a batch that changes some keys several times';
  await expectScan(node, expected.length, expected, when);
  const ends = [expected[0]!.key, expected.at(-1)!.key];
  const write = (number: number): Promise<void> =>
    node.storage.write(ends.map((key) => ({ type: 'put', cf: 'default', key, value: bytesOf(`batch ${number}`) })));
  await write(0);
  const scanning = node.rawScan({ startKey: EMPTY_BYTES, limit: expected.length, cf: '' });
  for (let number = 1; number <= WRITES_DURING_SCAN; number++) await write(number);
  const [response, what] = [await scanning, `a scan of ${expected.length} keys, while batches change two of them`];
  checkDone(response, what);
  const found = entriesIn(response, what);
  const lead = `${what}. Every batch gives the first and the last key the same value. The last value`;
  checkBytes(found.at(-1)?.value, found[0]?.value, 'scan', lead, alwaysUnsafe);
}

const WRITES_DURING_SCAN = 20;

function entriesAfter(batch: readonly WriteOperation[]): KeyValue[] {
  return readData(MemTree.empty().apply(batch)).filter(({ cf }) => cf === 'default');
}

/** The writes from position `first` on, without the empty batches that a solution may add. */
function writesWithOperations(engine: RecordedEngine, first: number): RecordedWrite[] {
  return engine.writes.slice(first).filter(({ batch }) => batch.length > 0);
}

/** The contracts compare each write with all others in flight, so a report would take minutes with thousands. */
const WRITES_IN_FLIGHT = 300;

async function writeAll(
  engine: RecordedEngine,
  entries: readonly KeyValue[],
  what: string,
  write: (entry: KeyValue) => Promise<RawPutResponse>,
): Promise<void> {
  for (let start = 0; start < entries.length; start += WRITES_IN_FLIGHT) {
    const responses = await Promise.all(entries.slice(start, start + WRITES_IN_FLIGHT).map(write));
    const one = `${what}, one of ${responses.length} at the same time`;
    for (const response of responses) checkDone(response, one);
    const last = engine.writes.findLast(({ batch, sync }) => sync || batch.length > 0);
    check(
      last?.sync === true,
      'durability',
      () => `${one}: expected that it is synced before the response; found no sync with or after the last write.`,
      alwaysUnsafe,
    );
  }
}

/** Thousands of gets are in flight at the same time. The responses are checked when all have arrived. */
async function answersMany(context: ScenarioContext, count: number): Promise<void> {
  const engine = new RecordedEngine(new MemEngine());
  const node = await start(context, engine.view());
  const entries = [largeEntry('large 1', MIB), largeEntry('large 2', MIB + 1), ...numberedEntries('s', count)];
  const among = `one of ${entries.length} at the same time`;
  await writeAll(engine, entries, 'a put', (entry) => node.rawPut({ ...entry, cf: '' }));
  const responses = await Promise.all(entries.map(({ key }) => node.rawGet({ key, cf: '' })));
  for (const [i, { key, value }] of entries.entries()) {
    const what = `get ${printEnds(key)}, ${among}`;
    checkDone(responses[i], what);
    checkBytes(valueIn(responses[i]!, what), value, 'last put', what, alwaysUnsafe);
  }
  await writeAll(engine, entries, 'a delete', ({ key }) => node.rawDelete({ key, cf: '' }));
  await expectScan(node, 1, [], `after ${entries.length} deletes`);
}

/** Large writes are copied at the call, like small ones. Then a reader sees them, even if they change only one byte. */
export async function copiesLargeValues(context: ScenarioContext): Promise<void> {
  const engine = new RecordedEngine(new MemEngine());
  const node = await start(context, engine.view());
  const key = bytesOf('large');
  for (const [i, value] of nearValues().entries()) {
    const entry = { key: key.slice(), value: value.slice() };
    const writing = i % 2 === 0 ? node.rawPut({ ...entry, cf: '' }) : node.storage.write(putsOf('default', [entry]));
    for (const bytes of [entry.key, entry.value]) bytes.fill(0x21);
    await writing;
    const what = `get "large" after put ${i + 1} of similar values. The caller changed the buffers of all requests`;
    const found = valueIn(await node.rawGet({ key, cf: '' }), what);
    checkBytes(found, value, 'buffers', what);
    found!.fill(0x3f);
  }
  const entries = (): KeyValue[] => [largeEntry('large', MIB + 1), ...others(context)];
  const batch = entries();
  const writing = node.storage.write(putsOf('default', batch));
  for (const entry of batch) for (const bytes of [entry.key, entry.value]) bytes.fill(0x21);
  await writing;
  await expectScan(node, 2 ** 32 - 1, entries(), 'after the caller changed the buffers of a large batch');
  if (!context.overlooked.includes('open handles')) expectReadersClosed(engine);
}

/** Other tests check the responses. */
export async function closesAfterLargeReads(context: ScenarioContext): Promise<void> {
  const engine = new RecordedEngine(new MemEngine());
  const node = await start(context, engine.view());
  const large = largeEntry('large', MIB + 1);
  await node.rawPut({ ...large, cf: '' });
  await node.storage.write(putsOf('default', others(context)));
  await node.rawGet({ key: large.key, cf: '' });
  await node.rawScan({ startKey: EMPTY_BYTES, limit: 2 ** 32 - 1, cf: '' });
  expectReadersClosed(engine);
}

/** A reader stays open while many batches and readers come and go, and while many other readers are open. */
export async function outlivesManyWrites(context: ScenarioContext): Promise<void> {
  const node = await start(context, new MemEngine());
  const key = bytesOf('key');
  const count = padding(context, 'later writes and readers', MANY);
  const readers = [];
  for (let number = 0; number <= count; number++) {
    const value = bytesOf(`value ${number}`);
    await node.storage.write(putsOf('default', [{ key, value }]));
    readers.push({ reader: node.storage.reader(), value });
    const what = `get "key" by a new reader after ${quantity(number + 1, 'write')}, with as many open readers`;
    const newest = node.storage.reader();
    checkBytes(await newest.get('default', key), value, 'last put', what, alwaysUnsafe);
    newest.close();
  }
  for (const [i, { reader, value }] of readers.entries()) {
    const what = `get "key" by a reader, after ${count - i} later writes and readers`;
    checkBytes(await reader.get('default', key), value, 'snapshot', what, alwaysUnsafe);
    reader.close();
  }
}

function expectReadersClosed(engine: RecordedEngine): void {
  checkEqual(engine.openReaders, 0, 'closed reader', 'Large values were read. Expected as the number of open readers');
}

export async function stopsDuringLargeWrite(context: ScenarioContext): Promise<void> {
  const batch = putsOf('default', [largeEntry('large', MIB + 1), ...others(context)]);
  const [broken, engine] = [new RecordedEngine(new MemEngine()), new RecordedEngine(new MemEngine())];
  const [failing, node] = [await start(context, broken.view()), await start(context, engine.view())];
  const before = broken.writes.length;
  let hasFailed = false;
  broken.onFailed = () => (hasFailed = true);
  const error = new TypeKVError('DiskError', 'injected by the test');
  broken.fail(error, (write) => write === writesWithOperations(broken, before)[0]);
  // The write may succeed only if it has not reached the call of the engine that fails.
  await checkDiskError('a large write, when the engine fails', failing.storage.write(batch), {
    hasFailed: () => hasFailed,
    // This engine fails after the batch has taken effect.
    hasStored: () => true,
  });
  const writing = node.storage.write(batch).then(() => 'success', String);
  const later = numberedEntries('t', padding(context, 'writes in flight', MANY)).map((entry) =>
    node.storage.write(putsOf('default', [entry])).then(() => 'success', String),
  );
  await node.stop();
  const what = `A large write and ${quantity(later.length, 'other')} were in flight at the stop`;
  for (const outcome of await Promise.all([writing, ...later]))
    checkEqual(outcome, 'success', PROPERTY, `${what}. Expected as the outcome of each`);
  await checkRejected('Stopped', 'a large write after stop', () => node.storage.write(batch));
}
