/**
 * Goal: a region can have more keys than a call can have arguments, so `batch.push(...operations)` overflows the stack.
 * Method: one snapshot replaces that many keys, and another has as many. A real engine would need seconds for them, so
 * the old keys are computed, and the operations of the batch are not applied.
 */
import { check, checkBytes } from '#harness/scenario/check';
import type { NodeCode } from '#harness/scenario/node-code';
import { RecordedEngine } from '#grader/parts/scenarios/store/recorded-engine';
import { alwaysUnsafe } from '#harness/verdict/cause';
import { EMPTY_BYTES, compareBytes, concatBytes, equalBytes } from '#kit/bytes';
import type { IteratorRange, WriteOperation } from '#kit/engine';
import { CheckedEngine } from '#kit/engines/checked-engine';
import type { BackendCursor, BackendView } from '#kit/engines/engine-backend';
import { DATA_COLUMN_FAMILIES } from '#kit/column-family';
import { printEnds } from '#kit/print-ends';
import { encodeSnapshotEntries, encodeSnapshotRegion } from '#kit/store/snapshot-data';

import { engineWith, loadPeer } from './load-peer';
import { diskBefore, restoreRaft } from './snapshots-to-install';
import { REGION } from './store-disk';

/** The stack of Node.js has room for about 125,000 arguments. */
const KEYS = 130_000;
const CF = 'default';
const PROPERTY = 'installing a snapshot';

/** The number of old keys that the snapshot has too. */
const SHARED = 6;

/** The snapshot has no key in these families. Each has a few old keys. */
const OTHER_FAMILIES: readonly string[] = DATA_COLUMN_FAMILIES.filter((family) => family !== CF);
const OTHER_KEYS = 3;

/** One side is small each time, so that a solution may search the snapshot for each old key. */
export async function installsHugeRegion(code: NodeCode): Promise<void> {
  await install(code, { oldKeys: KEYS, newKeys: 0 });
  await install(code, { oldKeys: SHARED, newKeys: KEYS });
}

async function install(code: NodeCode, { oldKeys, newKeys }: { oldKeys: number; newKeys: number }): Promise<void> {
  // Every second one keeps its empty value.
  const shared = [0, 1, oldKeys / 2 - 1, oldKeys / 2, oldKeys - 2, oldKeys - 1].map((number) => ({
    cf: CF,
    key: numberedKey('c', number),
    value: new Uint8Array(number % 2),
  }));
  const fresh = code.fresh();
  const peer = await loadPeer(fresh, (await engineWith(diskBefore())).view());
  const view = (): BackendView => oldData(oldKeys);
  const engine = new RecordedEngine(new CheckedEngine({ open() {}, write() {}, view, close() {} }));
  await engine.open();
  const data = concatBytes(encodeSnapshotRegion(REGION), encodeSnapshotEntries(shared), encodeNewKeys(newKeys));
  const snapshot = restoreRaft(peer, { index: 20, term: 4 }, REGION, data);
  const batch: WriteOperation[] = [];
  await fresh.load('#labs/lab2c/install-snapshot').installSnapshot(engine.view(), peer, snapshot, batch);
  const operations = batch.filter(({ cf }) => cf === CF);
  const what = `A snapshot with ${newKeys + SHARED} keys replaced ${oldKeys} keys, of which it has ${SHARED}`;
  for (const [type, expected] of [
    ['delete', oldKeys - SHARED],
    ['put', newKeys],
  ] as const) {
    const { length } = operations.filter((operation) => operation.type === type);
    check(length >= expected, PROPERTY, () => `${what}. Expected ${expected} ${type}s of data, found ${length}.`);
  }
  for (const { key, value } of shared) {
    // The old value stays if the batch does not change the key.
    const last = operations.findLast((operation) => equalBytes(operation.key, key)) ?? { value: EMPTY_BYTES };
    const found = 'value' in last ? last.value : undefined;
    checkBytes(found, value, PROPERTY, `${what}. The value of ${printEnds(key)} after the batch`, alwaysUnsafe);
  }
  const others = batch.filter(({ cf }) => cf !== CF);
  for (const cf of OTHER_FAMILIES)
    for (let number = 0; number < OTHER_KEYS; number++) {
      const key = numberedKey('c', number);
      check(
        others.findLast((operation) => operation.cf === cf && equalBytes(operation.key, key))?.type === 'delete',
        PROPERTY,
        () => `${what}. It has no key in the family "${cf}". Expected a delete of ${printEnds(key)} there, found none.`,
        alwaysUnsafe,
      );
    }
}

/** The keys end with their number, in three bytes. The old ones begin with "c", and the new ones with "d". */
function numberedKey(letter: 'c' | 'd', number: number): Uint8Array {
  const key = new Uint8Array(4);
  key[0] = letter.charCodeAt(0);
  for (let i = 1; i < 4; i++) key[i] = number >> (8 * (3 - i));
  return key;
}

/** Encoding is slow, so one encoded entry is repeated. Its value is empty, so it ends with its key. */
function encodeNewKeys(count: number): Uint8Array {
  const entry = encodeSnapshotEntries([{ cf: CF, key: numberedKey('d', 0), value: EMPTY_BYTES }]);
  const entries = new Uint8Array(count * entry.length);
  for (let i = 0; i < count; i++) {
    entries.set(entry, i * entry.length);
    entries.set(numberedKey('d', i), (i + 1) * entry.length - 4);
  }
  return entries;
}

function oldData(count: number): BackendView {
  const counts = new Map([[CF, count], ...OTHER_FAMILIES.map((cf) => [cf, OTHER_KEYS] as const)]);
  const countOf = (cf: string): number => counts.get(cf) ?? 0;
  return {
    get(cf, key) {
      const number = oldKeysBefore(key, countOf(cf));
      return number < countOf(cf) && equalBytes(key, numberedKey('c', number)) ? EMPTY_BYTES : undefined;
    },
    cursor: (cf, range) => oldKeysIn(range, countOf(cf)),
    close() {},
  };
}

function oldKeysIn({ start, end, isDescending }: IteratorRange, count: number): BackendCursor {
  let [low, high] = [oldKeysBefore(start ?? EMPTY_BYTES, count), end === undefined ? count : oldKeysBefore(end, count)];
  return {
    next() {
      if (low >= high) return undefined;
      return { key: numberedKey('c', isDescending ? --high : low++), value: EMPTY_BYTES };
    },
    close() {},
  };
}

function oldKeysBefore(key: Uint8Array, count: number): number {
  let [low, high] = [0, count];
  while (low < high) {
    const middle = (low + high) >> 1;
    if (compareBytes(numberedKey('c', middle), key) < 0) low = middle + 1;
    else high = middle;
  }
  return low;
}
