import { gradedTest, testCase } from '#grader/catalogue/define-test';
import { KEY_PREFIX, VALUE_PREFIX, withPrefix } from '#grader/parts/scenarios/settings';
import type { RawNode } from '#cluster/raw-node';
import type { ScenarioContext } from '#harness/scenario/context';
import { check, checkBytes, checkRefused, checkSame } from '#harness/scenario/check';
import { PADDING } from '#harness/scenario/padding';
import { leak, openedAt } from '#harness/simulation/disk/simulated-engine';
import { alwaysUnsafe } from '#harness/verdict/cause';
import { bytesOf, printBytes } from '#kit/bytes';
import { quantity } from '#kit/quantity';
import type { EngineIterator, EngineSnapshot, KeyValue } from '#kit/engine';
import { type RawStore, tracedNode } from '#grader/parts/scenarios/store/raw-store';
import { checkDone, entriesIn, valueIn } from '#grader/parts/scenarios/store/simulated-raw-client';
import { printEnds } from '#kit/print-ends';

import { answeredClient } from './answered-client';
import { expectErrorResponse } from './expect-error';
import { closesAfterLargeReads, copiesLargeValues, outlivesManyWrites } from './many-items';
import { withLastingResponses } from './lasting-responses';
import { startedNode } from './padded-store';

const PROPERTY = 'snapshot';
const SNAPSHOTS = 'Berenson et al., A Critique of ANSI SQL Isolation Levels (1995), section 4.2';

export const readerIsSnapshot = gradedTest('lab1', 'reader-is-a-snapshot', {
  title: 'A reader is a snapshot: it does not see changes that are written after the reader was opened',
  points: 6,
  seeds: 5,
  settings: [KEY_PREFIX, VALUE_PREFIX, PADDING],
  references: SNAPSHOTS,
  docsAnchor: 'readers',
  async run(context) {
    const { node } = await startedNode(context);
    const texts = new Texts(context);
    await texts.write(node, { a: 'old', c: 'old', e: 'old' });
    const reader = node.storage.reader();
    const unused = node.storage.reader();
    const iterator = reader.iterator('default');
    await texts.expectNext(iterator, 'a', 'old');
    await texts.write(node, { a: 'new', b: 'new', c: 'new', d: 'new' });
    await node.storage.write([{ type: 'delete', cf: 'default', key: texts.key('e') }]);
    await texts.expectNext(iterator, 'c', 'old');
    await texts.expectNext(iterator, 'e', 'old');
    await texts.expectNext(iterator, undefined, undefined);
    await texts.expectNext(iterator, undefined, undefined);
    await texts.expectGet(reader, 'a', 'old');
    await texts.expectGet(reader, 'b', undefined);
    await texts.expectGet(reader, 'e', 'old');
    // The snapshot is taken when the reader is opened, not when it is first used.
    await texts.expectGet(unused, 'a', 'old');
    await texts.expectGet(unused, 'b', undefined);
    unused.close();
    const late = reader.iterator('default', { start: texts.key('b') });
    await texts.expectNext(late, 'c', 'old');
    const bounded = reader.iterator('default', { start: texts.key('a'), end: texts.key('e') });
    await texts.expectNext(bounded, 'a', 'old');
    await texts.expectNext(bounded, 'c', 'old');
    await texts.expectNext(bounded, undefined, undefined);
    const present = node.storage.reader();
    await texts.expectGet(present, 'a', 'new');
    await texts.expectGet(present, 'e', undefined);
    await texts.expectGet(reader, 'a', 'old');
    reader.close();
    await texts.expectGet(present, 'b', 'new');
    present.close();
    if (context.setting(PADDING) > 0) await outlivesManyWrites(context);
  },
});

export const closedReader = gradedTest('lab1', 'closed-reader', {
  title: 'A closed reader fails with the error ReaderClosed, and no request leaves a reader open',
  points: 3,
  seeds: 5,
  settings: [PADDING],
  references: '',
  docsAnchor: 'readers',
  casesAreParts: false,
  cases: () => [
    testCase('Requests close their readers, and a closed reader fails with ReaderClosed', closesReaders),
    testCase('A request closes its reader, however much it has read', closesAfterLargeReads, { onlyWith: PADDING }),
  ],
});

async function closesReaders(context: ScenarioContext): Promise<void> {
  const client = await answeredClient(context, 'closed reader');
  const node = tracedNode(context, client.store);
  for (let i = 0; i < 5; i++) await client.put(`k${i}`, 'v');
  for (const limit of [0, 1, 3, 100]) await client.scan('', limit);
  await client.get('k1');
  await client.get('nobody');
  await expectErrorResponse(
    'UnknownColumnFamily',
    'get from an unknown family',
    () => node.rawGet({ key: bytesOf('k'), cf: 'no such family' }),
    context.overlooked,
  );
  await expectErrorResponse(
    'UnknownColumnFamily',
    'scan of an unknown family',
    () => node.rawScan({ startKey: bytesOf('k'), limit: 5, cf: 'no such family' }),
    context.overlooked,
  );
  expectNoneOpen(client.store, 'after gets and scans, some of which failed');
  const reader = node.storage.reader();
  const iterator = reader.iterator('default');
  await iterator.next();
  reader.close();
  reader.close();
  await checkRefused('ReaderClosed', 'closed reader', 'a get on a closed reader', () =>
    reader.get('default', bytesOf('k1')),
  );
  await checkRefused('ReaderClosed', 'closed reader', 'an iterator from a closed reader', () =>
    reader.iterator('default'),
  );
  await checkRefused('ReaderClosed', 'closed reader', 'the next entry of an iterator of a closed reader', () =>
    iterator.next(),
  );
  expectNoneOpen(client.store, 'after the reader was closed');
}

/**
 * Only the checks of returned buffers call a solution unsafe. Any `await` before the call of the engine fails a check
 * of an argument's buffer, and does no harm unless the caller overwrites a request that is in flight.
 */
export const buffersAreCopies = gradedTest('lab1', 'buffers-are-copies', {
  title: 'If a caller changes a buffer after a write or a read, the stored data stay the same',
  points: 4,
  seeds: 5,
  settings: [PADDING],
  references: '',
  docsAnchor: 'buffers',
  casesAreParts: false,
  async cases(context) {
    const node = withLastingResponses((await startedNode(context)).node);
    return [
      testCase('Overwriting the buffers of a put or of a response changes no stored data', () => expectPutCopied(node)),
      testCase('An answer does not change when another request is answered', () => expectIndependentAnswers(node)),
      testCase('Overwriting the buffers of a batch or a reader changes no data', () => expectBatchCopied(node)),
      testCase('Overwriting the key of a request in flight does not change the request', () => expectKeysCopied(node)),
      testCase('Large values and large batches are copied too', copiesLargeValues, {
        onlyWith: PADDING,
      }),
    ];
  },
});

/** The caller owns its buffers. It overwrites those of a put in flight, and then those of the responses. */
async function expectPutCopied(node: RawNode): Promise<void> {
  const key = bytesOf('key');
  const value = bytesOf('value');
  const writing = node.rawPut({ key, value, cf: '' });
  key.fill(0x21);
  value.fill(0x21);
  await writing;
  for (const hasOverwrittenResponses of [false, true]) {
    const got = await get(node, bytesOf('key'), 'get "key" after the caller changed the buffers of its put');
    checkBytes(got.value, bytesOf('value'), 'buffers', got.what, () => ({ unsafe: hasOverwrittenResponses }));
    got.value!.fill(0x3f);
    const first = await scanFirst(node, bytesOf(''), 10, 'scan from ""');
    checkBytes(first?.key, bytesOf('key'), 'buffers', 'the first key of a scan', alwaysUnsafe);
    checkBytes(first?.value, bytesOf('value'), 'buffers', 'the first value of a scan', alwaysUnsafe);
    first!.key.fill(0x3f);
    first!.value.fill(0x3f);
  }
}

interface Got {
  readonly value: Uint8Array | undefined;
  /** Names the request in messages. */
  readonly what: string;
}

/** Calls get synchronously, so that the caller can overwrite `key` while the request is in flight. */
async function get(node: RawNode, key: Uint8Array, what: string): Promise<Got> {
  const response = await node.rawGet({ key, cf: '' });
  checkDone(response, what);
  return { value: valueIn(response, what), what };
}

async function scanFirst(
  node: RawNode,
  startKey: Uint8Array,
  limit: number,
  what: string,
): Promise<KeyValue | undefined> {
  const response = await node.rawScan({ startKey, limit, cf: '' });
  checkDone(response, what);
  return entriesIn(response, what)[0];
}

async function expectBatchCopied(node: RawNode): Promise<void> {
  const put = { type: 'put', cf: 'lock', key: bytesOf('key'), value: bytesOf('value') } as const;
  const remove = { type: 'delete', cf: 'default', key: bytesOf('other') } as const;
  const writing = node.storage.write([put, remove]);
  for (const bytes of [put.key, put.value, remove.key]) bytes.fill(0x21);
  await writing;
  const reader = node.storage.reader();
  for (const hasOverwrittenResults of [false, true]) {
    const when = hasOverwrittenResults ? 'was returned and changed by the caller' : 'was changed by the caller';
    const value = await reader.get('lock', bytesOf('key'));
    const what = `get lock/"key" by a reader after the buffer of its value ${when}`;
    checkBytes(value, bytesOf('value'), 'buffers', what, () => ({ unsafe: hasOverwrittenResults }));
    value!.fill(0x3f);
    const entry = await reader.iterator('lock').next();
    checkBytes(entry?.key, bytesOf('key'), 'buffers', 'the first key of an iterator', alwaysUnsafe);
    checkBytes(entry?.value, bytesOf('value'), 'buffers', 'the first value of an iterator', alwaysUnsafe);
    entry!.key.fill(0x3f);
    entry!.value.fill(0x3f);
  }
  const removed = await reader.get('default', bytesOf('other'));
  checkBytes(removed, undefined, 'buffers', 'get "other" after the caller changed the key of its delete in a batch');
  reader.close();
}

async function expectKeysCopied(node: RawNode): Promise<void> {
  const [getKey, scanKey, deleteKey] = [bytesOf('key'), bytesOf('key'), bytesOf('key')];
  const getting = get(node, getKey, 'get "key", whose key the caller changed during the request');
  const scan = 'scan from "key", whose start key the caller changed meanwhile';
  const scanning = scanFirst(node, scanKey, 1, scan);
  for (const bytes of [getKey, scanKey]) bytes.fill(0x7a);
  const got = await getting;
  checkBytes(got.value, bytesOf('value'), 'buffers', got.what);
  checkBytes((await scanning)?.key, bytesOf('key'), 'buffers', scan);
  const deleting = node.rawDelete({ key: deleteKey, cf: '' });
  deleteKey.fill(0x7a);
  await deleting;
  const what = 'get "key" after a delete whose key the caller changed during the request';
  checkBytes((await get(node, bytesOf('key'), what)).value, undefined, 'buffers', what);
}

async function expectIndependentAnswers(node: RawNode): Promise<void> {
  await node.rawPut({ key: bytesOf('other'), value: bytesOf('VALUE'), cf: '' });
  const [first, second] = await Promise.all([
    get(node, bytesOf('key'), 'get "key", at the same time as get "other"'),
    get(node, bytesOf('other'), 'get "other", at the same time as get "key"'),
  ]);
  checkBytes(first.value, bytesOf('value'), 'buffers', first.what, alwaysUnsafe);
  checkBytes(second.value, bytesOf('VALUE'), 'buffers', second.what);
}

/** Writes and reads keys and values that are given as texts, after the prefixes of the run. */
class Texts {
  constructor(private readonly context: ScenarioContext) {}

  key(text: string): Uint8Array {
    return withPrefix(this.context, KEY_PREFIX, bytesOf(text));
  }

  private value(text: string): Uint8Array {
    return withPrefix(this.context, VALUE_PREFIX, bytesOf(text));
  }

  async write(node: RawNode, entries: Readonly<Record<string, string>>): Promise<void> {
    const batch = Object.entries(entries).map(([key, value]) => {
      return { type: 'put', cf: 'default', key: this.key(key), value: this.value(value) } as const;
    });
    await node.storage.write(batch);
  }

  async expectGet(reader: EngineSnapshot, key: string, expected: string | undefined): Promise<void> {
    const value = await reader.get('default', this.key(key));
    const wanted = expected === undefined ? undefined : this.value(expected);
    checkBytes(value, wanted, PROPERTY, `get "${key}" by a reader`, alwaysUnsafe);
  }

  async expectNext(iterator: EngineIterator, key: string | undefined, value: string | undefined): Promise<void> {
    const entry = await iterator.next();
    const wanted = key === undefined ? undefined : { key: this.key(key), value: this.value(value!) };
    checkSame(entry && { key: entry.key, value: entry.value }, wanted, PROPERTY, {
      print: (each) => (each === undefined ? 'the end' : `${printEnds(each.key)}: ${printBytes(each.value)}`),
      message: (expected, found) =>
        `the next entry of an iterator that was opened before the last writes: expected ${expected}, found ${found}.`,
      about: alwaysUnsafe,
    });
  }
}

/** Closing a reader releases its snapshot and its iterators. */
export function expectNoneOpen(store: RawStore, when: string): void {
  const { snapshots, iterators, snapshotSite } = store.openHandles();
  const found = `${quantity(snapshots, 'snapshot')} and ${quantity(iterators, 'iterator')}`;
  const message = (): string =>
    `${when}: expected no open snapshots or iterators of the engine, found ${found}.${openedAt(snapshotSite)}`;
  check(snapshots === 0 && iterators === 0, 'closed reader', message, () => leak('open reader', snapshotSite));
}
