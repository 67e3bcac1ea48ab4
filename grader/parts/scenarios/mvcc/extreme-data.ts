/** Transactions at the limits: keys at the ends of the key space, thousands of keys, and megabytes of values. */
import { nearValues } from '#grader/parts/scenarios/near-duplicates';
import { sortedDistinct } from '#grader/parts/scenarios/awkward-data';
import type { ScenarioContext } from '#harness/scenario/context';
import { padding } from '#harness/scenario/padding';
import { bytesOf } from '#kit/bytes';
import type { KeyValue, WriteBatch } from '#kit/engine';
import { MAX_TRANSACTION_KEY_BYTES } from '#kit/limits';
import { MAX_TIMESTAMP, lockKey, versionKey } from '#kit/mvcc/keys';
import type { Lock } from '#kit/mvcc/lock';
import { WriteKind } from '#kit/mvcc/write';

import { PREWRITE_KEYS } from './real-sizes';
import { committed, lockedBy, storedValue } from './records';
import { LARGE } from './timestamps';

/** Timestamps in ascending order that are equal in their lower 32 bits. */
export const EARLIER = LARGE + 5n;
export const START = EARLIER + 2n ** 32n;
export const COMMIT = START + 2n ** 32n;
export const LATER = COMMIT + 2n ** 32n;

export const TTL_MS = 4321;

/** What the transaction `START` does to one key. Only a put stores its value. */
export interface KeyChange extends KeyValue {
  readonly kind: WriteKind;
}

/** `extremeChanges` or `manyChanges`. The keys are in ascending order. */
export type ChangesOf = (context: ScenarioContext) => readonly KeyChange[];

/** The position of the first of the extreme keys that have similar values. */
const NEAR_FROM = 3;

/** Runs of 0x00 and 0xff, long keys that differ in one byte, keys like the stored keys of "k", and similar values. */
export function extremeChanges(context: ScenarioContext): readonly KeyChange[] {
  const k = bytesOf('k');
  const runs = [0x00, 0xff].flatMap((byte) =>
    [0, 8, 17, MAX_TRANSACTION_KEY_BYTES].map((length) => new Uint8Array(length).fill(byte)),
  );
  const almostLast = new Uint8Array(MAX_TRANSACTION_KEY_BYTES).fill(0xff).fill(0xfe, -1);
  const stored = [lockKey(k), versionKey(k, START), versionKey(k, COMMIT)];
  const keys = sortedDistinct([...runs, almostLast, ...nearValues(MAX_TRANSACTION_KEY_BYTES), k, ...stored]);
  const near = nearValues(5_000);
  const changes = keys.map((key, i) => ({
    key,
    value: near[i - NEAR_FROM] ?? (i % 2 === 0 ? key.slice() : numbered(i, 255 + i)),
    kind: WriteKind.Put,
  }));
  return context.inputs.some('extreme keys', changes);
}

/** The small values of so many changes exceed 1 MiB. That is enough for a function that reads a single key. */
export const FIRST_CHANGES = 300;

/** A step that would be slow with thousands of changes uses only so many. */
export const FEW_CHANGES = 20;

/** The lengths of the large values, by position. With them, a prewrite still stays below `MAX_BATCH_BYTES`. */
const LARGE_VALUES: Readonly<Record<number, number>> = { 30: 70_000, 40: 4_200_000 };

/** The changes that are no puts, by position. They come early, so that a scan meets a long run of plain values. */
const OTHER_KINDS: Readonly<Record<number, WriteKind>> = { 50: WriteKind.Delete, 51: WriteKind.Lock };

/** The padding of the run, as puts and a few other changes. At its largest, the small values alone exceed 4 MiB. */
export function manyChanges(context: ScenarioContext): readonly KeyChange[] {
  return Array.from({ length: padding(context, 'keys', PREWRITE_KEYS) }, (_, i) => ({
    key: numbered(i, 16),
    value: numbered(i, LARGE_VALUES[i] ?? (i < FIRST_CHANGES ? 4_000 : 820)),
    kind: OTHER_KINDS[i] ?? WriteKind.Put,
  }));
}

/** A text that begins with the number in four digits. Messages print a text faster than other bytes. */
function numbered(number: number, length: number): Uint8Array {
  const bytes = new Uint8Array(length).fill(0x61 + (number % 26));
  bytes.set(bytesOf(String(number).padStart(4, '0')));
  return bytes;
}

/** The lock on the key of `change`. The primary key is the last one of `changes`. */
export function lockFor(changes: readonly KeyChange[], { kind }: KeyChange, startTimestamp = START): Lock {
  return { primary: changes.at(-1)!.key, startTimestamp, ttlMs: TTL_MS, kind };
}

export function locksOf(changes: readonly KeyChange[], start = START): WriteBatch {
  return changes.map((change) => lockedBy(change.key, start, lockFor(changes, change)));
}

export function valuesOf(changes: readonly KeyChange[]): WriteBatch {
  return changes.filter(({ kind }) => kind === WriteKind.Put).map(({ key, value }) => storedValue(key, value, START));
}

export function commitsOf(changes: readonly KeyChange[]): WriteBatch {
  return changes.map(({ key, kind }) => committed(key, kind, START, COMMIT));
}

/** Versions of one key whose large values are equal or similar. They have the least and the greatest timestamps. */
export function nearVersions(): { value: Uint8Array; start: bigint; commit: bigint }[] {
  // A store refuses a commit at `MAX_TIMESTAMP` itself.
  const starts = [1n, 3n, MAX_TIMESTAMP - 4n, MAX_TIMESTAMP - 2n];
  return nearValues(66_000).map((value, i) => ({ value, start: starts[i]!, commit: starts[i]! + 1n }));
}
