/**
 * Goal: every rule of a request holds while the store is busy, and in a long scan. Method: send many requests of all
 * kinds at once, with keys and values of all shapes. The engine is in memory, which is faster than a simulated disk.
 */
import type { RawNode } from '#cluster/raw-node';
import { loadCode } from '#grader/parts/scenarios/raft/scripted-node';
import { checkScan } from '#grader/parts/scenarios/store/check-scan';
import { MIB, extremeKeys, keysWithPrefixes } from '#grader/parts/scenarios/store/extreme-data';
import { makeRawNode } from '#grader/parts/scenarios/store/raw-store';
import { RecordedEngine } from '#grader/parts/scenarios/store/recorded-engine';
import { checkDone, entriesIn, valueIn } from '#grader/parts/scenarios/store/simulated-raw-client';
import { check, checkBytes, checkEqual, checkRefused } from '#harness/scenario/check';
import type { ScenarioContext } from '#harness/scenario/context';
import { MANY, padding } from '#harness/scenario/padding';
import { alwaysUnsafe } from '#harness/verdict/cause';
import { EMPTY_BYTES, compareBytes } from '#kit/bytes';
import type { EngineIterator, KeyValue } from '#kit/engine';
import { MemEngine } from '#kit/engines/mem-engine';
import { MAX_KEY_BYTES } from '#kit/limits';
import { printEnds } from '#kit/print-ends';

import { checkRejected, expectErrorResponse, put } from './expect-error';

const TOO_LARGE = new Uint8Array(MAX_KEY_BYTES + 1);

/** Ascending entries with extreme keys at both ends. Every fifth value is empty, and the second one is large. */
function hardEntries(count: number): KeyValue[] {
  const extremes = extremeKeys().map((key) => ({ key, value: key }));
  const sorted = [...extremes, ...keysWithPrefixes(count)].sort((left, right) => compareBytes(left.key, right.key));
  const large = new Uint8Array(Math.ceil((4.1 * MIB * count) / MANY)).fill(7);
  return sorted
    .map(({ key, value }, i) => ({ key, value: i % 5 === 4 ? EMPTY_BYTES : value }))
    .with(1, { key: sorted[1]!.key, value: large });
}

export async function staysRightWhenBusy(context: ScenarioContext, cf: string): Promise<void> {
  const engine = new RecordedEngine(new MemEngine());
  const node = makeRawNode((await loadCode(context)).fresh(), engine.view());
  await node.start();
  const entries = hardEntries(padding(context, 'other keys and requests', MANY));
  const busy = new BusyStore(context, node, engine, cf);

  await busy.writeAtOnce(entries, new Set());
  await busy.readAtOnce(entries, entries);
  await busy.scanFar(entries);
  const deleted = new Set(entries.filter((_, i) => i % 3 === 2));
  await busy.iterateDuring(entries, () => busy.writeAtOnce(entries, deleted));
  const left = entries.filter((entry) => !deleted.has(entry));
  await busy.readAtOnce(entries, left);
  if (context.overlooked.includes('open handles')) return;
  checkEqual(
    engine.openReaders,
    0,
    'closed reader',
    'All requests are answered. Expected as the number of open readers',
  );
}

class BusyStore {
  constructor(
    private readonly context: ScenarioContext,
    private readonly node: RawNode,
    private readonly engine: RecordedEngine,
    private readonly cf: string,
  ) {}

  /** Puts or deletes each entry, and overwrites the buffers at once. The last requests are invalid. */
  async writeAtOnce(entries: readonly KeyValue[], deleted: ReadonlySet<KeyValue>): Promise<void> {
    const { node, cf, context } = this;
    const when = `while ${entries.length} writes are in flight`;
    const writes = entries.map(async (entry) => {
      const [key, value] = [entry.key.slice(), entry.value.slice()];
      const writing = deleted.has(entry) ? node.rawDelete({ key, cf }) : node.rawPut({ key, value, cf });
      for (const bytes of [key, value]) bytes.fill(0x21);
      checkDone(await writing, `a write of ${printEnds(entry.key)}, ${when}`);
    });
    const refused = (code: string, what: string, send: () => Promise<{ error: string }>): Promise<void> =>
      expectErrorResponse(code, `${what}, ${when}`, send, context.overlooked);
    const batch = [put(cf || 'default', EMPTY_BYTES), put('default', TOO_LARGE)];
    await Promise.all([
      ...writes,
      refused('KeyTooLarge', 'put of a key that is too large', () =>
        node.rawPut({ key: TOO_LARGE, value: EMPTY_BYTES, cf }),
      ),
      refused('KeyTooLarge', 'delete of a key that is too large', () => node.rawDelete({ key: TOO_LARGE, cf })),
      refused('UnknownColumnFamily', 'delete from an unknown family', () =>
        node.rawDelete({ key: EMPTY_BYTES, cf: 'nobody' }),
      ),
      checkRejected('KeyTooLarge', `a batch whose last key is too large, ${when}`, () => node.storage.write(batch)),
    ]);
    const last = this.engine.writes.findLast(({ batch: { length }, sync }) => sync || length > 0);
    check(last?.sync === true, 'durability', () => `Expected that each write is synced, ${when}.`, alwaysUnsafe);
    context.simulation.reportProgress();
  }

  /** Sends a get and a short scan for each key. The last requests name an unknown family. */
  async readAtOnce(asked: readonly KeyValue[], stored: readonly KeyValue[]): Promise<void> {
    const { node, context } = this;
    const when = `while ${2 * asked.length} reads are in flight`;
    let position = 0;
    const reads = asked.flatMap((entry, i) => {
      const [first, limit] = [position, i % 3];
      const isStored = stored[first] === entry;
      if (isStored) position++;
      const expected = stored.slice(first, first + limit);
      return [
        this.expectGet(entry.key, isStored ? entry.value : undefined, when),
        this.expectScan(entry.key, limit, expected, when),
      ];
    });
    const refused = (what: string, send: () => Promise<{ error: string }>): Promise<void> =>
      expectErrorResponse('UnknownColumnFamily', `${what} an unknown family, ${when}`, send, context.overlooked);
    await Promise.all([
      ...reads,
      refused('get from', () => node.rawGet({ key: EMPTY_BYTES, cf: 'nobody' })),
      ...[0, 2 ** 32 - 1].map((limit) =>
        refused('scan of', () => node.rawScan({ startKey: EMPTY_BYTES, limit, cf: 'nobody' })),
      ),
    ]);
    context.simulation.reportProgress();
  }

  /** The scans end at their limit or at the end of the family. Another family has the same keys. */
  async scanFar(stored: readonly KeyValue[]): Promise<void> {
    await this.node.storage.write(stored.map(({ key }) => put('write', key)));
    for (const first of [0, 2])
      for (const limit of [stored.length - first - 1, 2 ** 32 - 1])
        await this.expectScan(stored[first]!.key, limit, stored.slice(first, first + limit), 'alone');
  }

  /** A reader with an iterator for each key stays open during `write`. Then it reads a long range, and is closed. */
  async iterateDuring(stored: readonly KeyValue[], write: () => Promise<void>): Promise<void> {
    const cf = this.cf || 'default';
    const reader = this.node.storage.reader();
    const iterators = stored.map(({ key }, i) => reader.iterator(cf, { start: key, end: stored[i + 1]?.key }));
    const long = reader.iterator(cf, { start: stored[1]!.key, end: stored.at(-1)!.key });
    await write();
    const what = `a reader with ${iterators.length + 1} iterators, after ${stored.length} later writes`;
    checkScan(await readAll(long), stored.slice(1, -1), 'snapshot', `All keys but the first and the last, by ${what}`);
    for (const [i, iterator] of iterators.entries())
      checkScan(await readAll(iterator), [stored[i]!], 'snapshot', `A range with one key, by ${what}`);
    reader.close();
    await checkRefused('ReaderClosed', 'closed reader', `a get after the close of ${what}`, () =>
      reader.get(cf, EMPTY_BYTES),
    );
  }

  private async expectGet(key: Uint8Array, expected: Uint8Array | undefined, when: string): Promise<void> {
    const what = `get ${this.cf}/${printEnds(key)}, ${when}`;
    const response = await this.node.rawGet({ key, cf: this.cf });
    checkDone(response, what);
    checkBytes(valueIn(response, what), expected, 'last put', what, alwaysUnsafe);
    response.value.fill(0x3f);
  }

  private async expectScan(
    start: Uint8Array,
    limit: number,
    expected: readonly KeyValue[],
    when: string,
  ): Promise<void> {
    const what = `scan ${this.cf}/${printEnds(start)}, limit ${limit}, ${when}`;
    const response = await this.node.rawScan({ startKey: start, limit, cf: this.cf });
    checkDone(response, what);
    checkScan(entriesIn(response, what), expected, 'scan', what);
    for (const { value } of response.kvs) value.fill(0x3f);
  }
}

async function readAll(iterator: EngineIterator): Promise<KeyValue[]> {
  const entries: KeyValue[] = [];
  for (let entry = await iterator.next(); entry !== undefined; entry = await iterator.next()) entries.push(entry);
  return entries;
}
