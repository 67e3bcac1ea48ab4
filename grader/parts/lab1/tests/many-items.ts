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
import { MIB, itemCount, largeEntry, numberedEntries, putsOf } from '#grader/parts/scenarios/store/extreme-data';
import { makeRawNode } from '#grader/parts/scenarios/store/raw-store';
import { RecordedEngine, type RecordedWrite } from '#grader/parts/scenarios/store/recorded-engine';
import { checkDone, entriesIn, valueIn } from '#grader/parts/scenarios/store/simulated-raw-client';
import { check, checkBytes, checkEqual } from '#harness/scenario/check';
import type { ScenarioContext } from '#harness/scenario/context';
import { alwaysUnsafe } from '#harness/verdict/cause';
import { EMPTY_BYTES, bytesOf, printBytes } from '#kit/bytes';
import type { Engine, KeyValue } from '#kit/engine';
import { MemEngine } from '#kit/engines/mem-engine';
import { MAX_KEY_BYTES } from '#kit/limits';
import type { RawPutResponse } from '#kit/wire/kvrpc';
import { quantity } from '#kit/quantity';

import { PROPERTY, checkDiskError, checkRejected, put } from './expect-error';

async function start(context: ScenarioContext, engine: Engine): Promise<RawNode> {
  const node = makeRawNode((await loadCode(context)).fresh(), engine);
  await node.start();
  return node;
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

export async function handlesManyItems(context: ScenarioContext): Promise<void> {
  const meter = new DiskMeter(context.simulation);
  const engine = new RecordedEngine(meter.watch(new MemEngine()));
  const node = await start(context, engine.view());
  const small = numberedEntries('s', itemCount(context, 10_050));
  await writesAndScansMany(node, engine, small);
  const isWalking = await walksOverKeys(node, meter, small);
  await answersMany(context, Math.min(itemCount(context), isWalking ? KEYS_IF_WALKING : Infinity));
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

/** One batch writes megabytes and thousands of keys, some of them also in another family. One scan returns them. */
async function writesAndScansMany(node: RawNode, engine: RecordedEngine, small: readonly KeyValue[]): Promise<void> {
  const entries = [largeEntry('large', 16 * MIB + 1), ...small];
  const what = `a batch with a value of 16 MiB and ${quantity(small.length, 'small put')}`;
  await checkRejected('KeyTooLarge', `${what}, and then a key that is too large`, () =>
    node.storage.write([...putsOf('default', entries), put('default', new Uint8Array(MAX_KEY_BYTES + 1))]),
  );
  await expectScan(node, 1, [], 'after a refused batch');
  const before = engine.writes.length;
  await node.storage.write([...putsOf('default', entries), ...small.slice(0, 3).map(({ key }) => put('lock', key))]);
  const writes = writesWithOperations(engine, before);
  // A write of the whole batch is atomic, whatever other writes there are.
  const splitsBatch = writes.every(({ batch }) => batch.length < entries.length);
  check(
    writes.length === 1,
    'changes of a batch',
    () => `${what}: expected one write of the engine, so that no crash leaves a part of it; found ${writes.length}.`,
    () => ({ unsafe: splitsBatch }),
  );
  const isSynced = engine.writes.slice(engine.writes.indexOf(writes[0]!)).some(({ sync }) => sync);
  check(isSynced, 'durability', () => `${what}: expected that it is synced before it completes.`, alwaysUnsafe);
  await expectScan(node, entries.length - 1, entries.slice(0, -1), `after ${what}`);
}

/** The writes from position `first` on, without the empty batches that a solution may add. */
function writesWithOperations(engine: RecordedEngine, first: number): RecordedWrite[] {
  return engine.writes.slice(first).filter(({ batch }) => batch.length > 0);
}

/** The contracts compare each write with all others in flight, so a report would take minutes with thousands. */
const WRITES_IN_FLIGHT = 300;

async function writeAll(
  entries: readonly KeyValue[],
  what: string,
  write: (entry: KeyValue) => Promise<RawPutResponse>,
): Promise<void> {
  for (let start = 0; start < entries.length; start += WRITES_IN_FLIGHT)
    for (const response of await Promise.all(entries.slice(start, start + WRITES_IN_FLIGHT).map(write)))
      checkDone(response, `${what}, one of up to ${WRITES_IN_FLIGHT} at the same time`);
}

/** Thousands of gets are in flight at the same time. The responses are checked when all have arrived. */
async function answersMany(context: ScenarioContext, count: number): Promise<void> {
  const node = await start(context, new MemEngine());
  const entries = [largeEntry('large 1', MIB), largeEntry('large 2', MIB + 1), ...numberedEntries('s', count)];
  const among = `one of ${entries.length} at the same time`;
  await writeAll(entries, 'a put', (entry) => node.rawPut({ ...entry, cf: '' }));
  const responses = await Promise.all(entries.map(({ key }) => node.rawGet({ key, cf: '' })));
  for (const [i, { key, value }] of entries.entries()) {
    const what = `get ${printBytes(key)}, ${among}`;
    checkDone(responses[i], what);
    checkBytes(valueIn(responses[i]!, what), value, 'last put', what, alwaysUnsafe);
  }
  await writeAll(entries, 'a delete', ({ key }) => node.rawDelete({ key, cf: '' }));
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
  const entries = (): KeyValue[] => [largeEntry('large', MIB + 1), ...numberedEntries('s', 300)];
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
  await node.storage.write(putsOf('default', numberedEntries('s', 300)));
  await node.rawGet({ key: large.key, cf: '' });
  await node.rawScan({ startKey: EMPTY_BYTES, limit: 2 ** 32 - 1, cf: '' });
  expectReadersClosed(engine);
}

function expectReadersClosed(engine: RecordedEngine): void {
  checkEqual(engine.openReaders, 0, 'closed reader', 'Large values were read. Expected as the number of open readers');
}

export async function stopsDuringLargeWrite(context: ScenarioContext): Promise<void> {
  const batch = putsOf('default', [largeEntry('large', MIB + 1), ...numberedEntries('s', 300)]);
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
  await node.stop();
  checkEqual(await writing, 'success', PROPERTY, 'A large write was in flight at the stop. Expected as its outcome');
  await checkRejected('Stopped', 'a large write after stop', () => node.storage.write(batch));
}
