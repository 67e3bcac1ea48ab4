/** Reads and prints what a snapshot holds of a user key. */
import type { Values } from '#grader/diagnosis/contracts/contract';
import { showList } from '#grader/diagnosis/contracts/values';
import { printFields } from '#grader/parts/scenarios/transactions/compare-responses';
import { equalValues, printBoth } from '#harness/checkers/difference';
import { printObject } from '#harness/scenario/print-object';
import type { PeekedReader } from '#harness/simulation/disk/peek';
import { compareBytes, printBytes } from '#kit/bytes';
import type { KeyRange, KeyValue } from '#kit/engine';
import type { MemTree } from '#kit/engines/mem-tree';
import { decodeUserKey, decodeVersionKey, lockKey, versionKey, versionRange } from '#kit/mvcc/keys';
import { type Lock, decodeLock } from '#kit/mvcc/lock';
import { type CommittedWrite, type Write, WriteKind, decodeWrite } from '#kit/mvcc/write';
import { intersection } from '#kit/store/key-range';
import { printTimestamp } from '#kit/timestamp';

export function* entriesIn(tree: MemTree, cf: string, range: KeyRange): Generator<KeyValue, undefined> {
  const cursor = tree.cursor(cf, range);
  for (let entry = cursor.next(); entry !== undefined; entry = cursor.next()) yield entry;
}

export function lockIn(tree: MemTree, key: Uint8Array): Lock | undefined {
  const bytes = tree.get('lock', lockKey(key));
  return bytes && decodeLock(bytes);
}

/** The newest record comes first. */
export function recordsIn(tree: MemTree, key: Uint8Array): CommittedWrite[] {
  return Array.from(entriesIn(tree, 'write', versionRange(key, {})), (entry) => ({
    ...decodeWrite(entry.value),
    commitTimestamp: decodeVersionKey(entry.key).timestamp,
  }));
}

/** The value of the newest version up to `timestamp`. */
export function valueIn(tree: MemTree, key: Uint8Array, timestamp: bigint): Uint8Array | undefined {
  const versions = recordsIn(tree, key).filter(({ kind }) => kind === WriteKind.Put || kind === WriteKind.Delete);
  const visible = versions.find(({ commitTimestamp }) => commitTimestamp <= timestamp);
  return visible?.kind === WriteKind.Put ? tree.get('default', versionKey(key, visible.startTimestamp)) : undefined;
}

/** The first user key of the region from `start` on that has a lock or a record. */
export function firstKeyIn({ tree, range }: PeekedReader, start: Uint8Array): Uint8Array | undefined {
  const rest = intersection({ start: lockKey(start) }, range);
  const entries = ['lock', 'write'].flatMap((cf) => tree.cursor(cf, rest).next() ?? []);
  return entries.map(({ key }) => decodeUserKey(key)).sort(compareBytes)[0];
}

/** `"k" has no lock and the records (at 9: Put by 7), (at 5: Rollback by 5).` */
export function describeKey(tree: MemTree, key: Uint8Array): string {
  const [lock, records] = [lockIn(tree, key), recordsIn(tree, key)];
  const minimum = lock?.asyncCommit
    ? `, minCommitTimestamp ${printTimestamp(lock.asyncCommit.minCommitTimestamp)}`
    : '';
  const locked = lock === undefined ? 'no lock' : `a lock (${showWrite(lock)}${minimum})`;
  const listed = showList(records.map((record) => `(${showRecord(record)})`));
  const recorded = records.length === 0 ? 'no record' : `the record${records.length === 1 ? '' : 's'} ${listed}`;
  return `${printBytes(key)} has ${locked} and ${recorded}.`;
}

export function showWrite({ kind, startTimestamp }: Write): string {
  return `${WriteKind[kind] ?? kind} by ${printTimestamp(startTimestamp)}`;
}

export function showRecord(record: CommittedWrite): string {
  return `at ${printTimestamp(record.commitTimestamp)}: ${showWrite(record)}`;
}

export function showLock(lock: Lock): string {
  return `${showWrite(lock)}, primary ${printBytes(lock.primary)}, TTL ${lock.ttlMs}`;
}

/** Prints a value of the solution, which need not have its declared type. */
export function showSafely<Value>(value: Value | undefined, show: (value: Value) => string): string | undefined {
  try {
    return value === undefined ? undefined : show(value);
  } catch {
    return value instanceof Uint8Array ? `the invalid bytes ${printBytes(value)}` : printObject(value);
  }
}

/** Prints `[expected, yours]` for two items of a list. The texts differ exactly if the fields of `select` do. */
export function showItems<Item>(
  expected: Item | undefined,
  yours: Item | undefined,
  select: (item: Item) => object,
  show: (item: Item) => string,
): Values[string] {
  if (expected === undefined || yours === undefined) return [showSafely(expected, show), showSafely(yours, show)];
  return printFields(expected, yours, select, (item) => showSafely(item, show)!);
}

/** Prints `[expected, yours]` or `[expected, yours, before]`. Equal texts also name the place of a difference. */
export function showRow<Value>(
  row: readonly [Value | undefined, Value | undefined, (Value | undefined)?],
  show: (value: Value) => string,
): Values[string] {
  const texts = row.map((value) => showSafely(value, show));
  if (texts[0] !== texts[1] || equalValues(row[0], row[1])) return texts as [unknown, unknown];
  const both = printBoth(row[0], row[1], () => texts[0] ?? 'nothing');
  return row.length === 2 ? both : [...both, texts[2]];
}
