/**
 * The shape of a workload: its keys, and the distributions of its batches. Each run draws a shape of its own, because a
 * run that does few things often reaches states that an even mixture never does (Groce et al., Swarm Testing, 2012).
 *
 * `shaping` is the stream that draws the shape, and `draws` the one that draws a batch. Both are sequential, so a
 * change in the order of the draws changes the runs. A value that a list has several times is drawn more often.
 */
import { EMPTY_BYTES, bytesOf, compareBytes, concatBytes, printBytes } from '#kit/bytes';
import { COLUMN_FAMILIES, type ColumnFamily } from '#kit/column-family';
import type { Draws } from '#grader/parts/scenarios/draws';

import { noise } from '../batch-workload';

export interface Key {
  readonly cf: ColumnFamily;
  readonly bytes: Uint8Array;
}

/** The value of a key that does not exist is `undefined`. */
export type Value = Uint8Array | undefined;
export type Change = readonly [Key, Value];

export interface Shape {
  readonly memoryBytes: number;
  /** Sorted by column family and bytes. The tests compare keys by identity. */
  readonly keys: readonly Key[];
  /** The maximum number of batches in flight. */
  readonly writers: number;
  /** One of so many batches is synced. */
  readonly syncOneIn: number;
  /** The number of clients that read during the writes, up to 4. */
  readonly readers: number;
  /** A snapshot stays open for about so many of its reads. Default: 1. */
  readonly readsPerSnapshot?: number;
  /** See `EngineStore.hasSlowCalls`. Default: false. */
  readonly hasSlowCalls?: boolean;
  drawBatch(draws: Draws, step: number): Change[];
}

/**
 * The value of each put in a batch with an unknown column family. An engine that shows it has perhaps only failed to
 * refuse that batch, which is no harm.
 */
export const INVALID_BATCH_VALUE = Uint8Array.of(0x3f);

export function printKey({ cf, bytes }: Key): string {
  if (bytes.length <= 24) return `${printBytes(bytes)} in ${cf}`;
  return `a key of ${bytes.length} bytes that ends with ${printBytes(bytes.subarray(-8))} in ${cf}`;
}

function compareKeys(left: Key, right: Key): number {
  const byFamily = COLUMN_FAMILIES.indexOf(left.cf) - COLUMN_FAMILIES.indexOf(right.cf);
  if (byFamily !== 0) return byFamily;
  return compareBytes(left.bytes, right.bytes);
}

/** Sorts the keys, and removes duplicates. */
export function sortKeys(keys: readonly Key[]): Key[] {
  const sorted = keys.toSorted(compareKeys);
  return sorted.filter((key, i) => i === 0 || compareKeys(sorted[i - 1]!, key) !== 0);
}

export function numberedKeys(
  count: number,
  families: readonly ColumnFamily[] = ['default'],
  prefix = EMPTY_BYTES,
): Key[] {
  const key = (i: number): Key => ({
    cf: families[i % families.length]!,
    bytes: concatBytes(prefix, bytesOf(`key ${i}`)),
  });
  return sortKeys(Array.from({ length: count }, (_, i) => key(i)));
}

/** Appended to the same prefix, these have the same checksum: they differ by the polynomial of CRC-32C. */
const COLLIDING = [Uint8Array.of(0, 0, 0, 0, 0), Uint8Array.of(0xf1, 0x76, 0xec, 0x05, 0x01)];

const EXTREME_BYTES = [0, 0, 1, 0x80, 0xfe, 0xff, 0xff];

/** Keys of extreme bytes after a common prefix. Many are prefixes of others, or occur in several column families. */
function binaryKeys(shaping: Draws, count: number, families: readonly ColumnFamily[], prefix: Uint8Array): Key[] {
  const keys: Key[] = [];
  const endingLengthBound = count > 50 ? 6 : 4;
  for (let i = 0; i < count; i++) {
    const cf = shaping.oneOf(families);
    const length = shaping.below(endingLengthBound);
    const ending = Uint8Array.from({ length }, () => shaping.oneOf(EXTREME_BYTES));
    keys.push({ cf, bytes: concatBytes(prefix, ending) });
  }
  const firstFamily = families[0]!;
  for (const ending of COLLIDING) keys.push({ cf: firstFamily, bytes: concatBytes(prefix, ending) });
  keys.push({ cf: firstFamily, bytes: EMPTY_BYTES });
  return sortKeys(keys);
}

function drawKeys(shaping: Draws, count: number): Key[] {
  const familyCount = shaping.oneOf([1, 2, 4]);
  const families = shaping.some(COLUMN_FAMILIES, familyCount);
  const prefixLength = shaping.oneOf([0, 0, 20, 300]);
  const prefix = noise(1, prefixLength);
  if (shaping.oneIn(2)) return numberedKeys(count, families, prefix);
  return binaryKeys(shaping, count, families, prefix);
}

/** Mostly noise. Zeros look like a sector that was never written, and 0xff like the marker of a deletion. */
export function drawValue(draws: Draws, length: number): Uint8Array {
  const seed = draws.below(2 ** 30);
  if (seed % 64 === 0) return new Uint8Array(length).fill(0xff);
  if (seed % 16 === 0) return new Uint8Array(length);
  return noise(seed, length);
}

/** Short values have fewer bytes than this. */
const SHORT_LENGTH_BOUND = 60;

/** Mostly below `usualMax`, but some values are empty, and a few are long. */
function drawLength(draws: Draws, usualMax: number): number {
  if (draws.oneIn(12)) return 0;
  if (draws.oneIn(24)) return draws.below(6000);
  return draws.below(usualMax);
}

/** Draws the position of the first key of a batch. A position after the last key wraps around. */
type Placement = (draws: Draws, step: number) => number;

function drawPlacement(shaping: Draws, count: number): Placement {
  const stride = shaping.oneOf([-3, 1, 3]);
  const hot = shaping.below(count);
  const uniform: Placement = (draws) => draws.below(count);
  // Most keys stay as they are for long, so that no later batch hides the loss of one.
  const mostlyHot: Placement = (draws) => (draws.oneIn(3) ? draws.below(count) : hot + draws.below(4));
  // The multiple of `count` keeps the position positive if the stride is negative.
  const moving: Placement = (draws, step) => 1000 * count + stride * step + draws.below(6);
  return shaping.oneOf([uniform, mostlyHot, moving]);
}

/**
 * Like a queue: each key is put, deleted some steps later, and then left alone. So a deletion that gets lost stays
 * visible. The first key is overwritten all the time, which keeps the compactions busy.
 */
export function drawQueue(shaping: Draws): Pick<Shape, 'keys' | 'drawBatch'> {
  const keys = numberedKeys(150, shaping.some(COLUMN_FAMILIES, 2));
  const lagMax = shaping.oneOf([2, 6]);
  const lengthMax = shaping.oneOf([300, 300, 1000, 8000]);
  const busyKey = keys[0]!;
  const queue = keys.slice(1);
  // The first steps delete the keys of negative steps. Adding `lagMax` keeps their positions in the queue.
  const keyOfStep = (step: number): Key => queue[(step + lagMax) % queue.length]!;

  const drawBatch = (draws: Draws, step: number): Change[] => {
    const busyValue = drawValue(draws, draws.below(lengthMax));
    const queuedValue = drawValue(draws, draws.below(SHORT_LENGTH_BOUND));
    const lag = draws.between(1, lagMax);
    return [
      [busyKey, busyValue],
      [keyOfStep(step), queuedValue],
      [keyOfStep(step - lag), undefined],
    ];
  };
  return { keys, drawBatch };
}

/** The distributions of the batches of a workload that is not a queue. */
interface BatchMix {
  readonly keys: readonly Key[];
  readonly place: Placement;
  /** See `drawLength`. */
  readonly usualLengthMax: number;
  /** If set, all values have this length. */
  readonly fixedLength: number | undefined;
  /** The maximum number of changes in an ordinary batch. */
  readonly changesMax: number;
  /** One of so many changes of an ordinary batch is a deletion. */
  readonly deleteOneIn: number;
}

function drawBatchMix(shaping: Draws, count: number): BatchMix {
  const keys = drawKeys(shaping, count);
  const place = drawPlacement(shaping, keys.length);
  // With the largest values, even a design that compacts only every few hundred kilobytes does so.
  const usualLengthMax = shaping.oneOf(count <= 50 ? [40, 200, 700, 5000] : [40, 200, 700]);
  const fixedLength = shaping.oneIn(5) ? shaping.between(1, 400) : undefined;
  const changesMax = fixedLength === undefined ? Math.max(4, Math.floor(count / 16)) : 1;
  const deleteOneIn = shaping.oneOf([3, 4, 10]);
  return { keys, place, usualLengthMax, fixedLength, changesMax, deleteOneIn };
}

function drawMixedBatch(mix: BatchMix, draws: Draws, step: number): Change[] {
  const first = mix.place(draws, step);
  if (draws.oneIn(16)) return [];
  if (draws.oneIn(30)) return drawMassDeletion(mix, draws, first);
  if (step === 1 || draws.oneIn(30)) return drawMassPut(mix, draws, first);
  return drawOrdinaryBatch(mix, draws, first);
}

/** Whole pages and files become empty, and sometimes the whole engine. */
function drawMassDeletion({ keys }: BatchMix, draws: Draws, first: number): Change[] {
  const deleted = draws.oneIn(3) ? keys : drawAdjacentKeys(keys, draws, first);
  return deleted.map((key) => [key, undefined]);
}

function drawMassPut({ keys, fixedLength }: BatchMix, draws: Draws, first: number): Change[] {
  return drawAdjacentKeys(keys, draws, first).map((key) => {
    const length = fixedLength ?? draws.below(SHORT_LENGTH_BOUND);
    return [key, drawValue(draws, length)];
  });
}

/** Changes the key at `first`, and some keys that are less than `spread` positions after it. */
function drawOrdinaryBatch(mix: BatchMix, draws: Draws, first: number): Change[] {
  const spread = draws.oneOf([4, mix.changesMax, mix.keys.length]);
  const changeCount = draws.between(1, mix.changesMax);
  const changes: Change[] = [];
  for (let i = 0; i < changeCount; i++) {
    const offset = i === 0 ? 0 : draws.below(spread);
    const value = drawValueOrDeletion(mix, draws);
    changes.push([keyAt(mix.keys, first + offset), value]);
  }
  return changes;
}

function drawValueOrDeletion(mix: BatchMix, draws: Draws): Value {
  if (draws.oneIn(mix.deleteOneIn)) return undefined;
  const length = mix.fixedLength ?? drawLength(draws, mix.usualLengthMax);
  return drawValue(draws, length);
}

function drawAdjacentKeys(keys: readonly Key[], draws: Draws, first: number): Key[] {
  const length = draws.between(1, keys.length);
  return Array.from({ length }, (_, offset) => keyAt(keys, first + offset));
}

function keyAt(keys: readonly Key[], position: number): Key {
  return keys[position % keys.length]!;
}

/** @param sizes the numbers of keys from which the shape draws one */
export function drawShape(shaping: Draws, sizes: readonly number[]): Shape {
  const count = shaping.oneOf(sizes);
  const mix = drawBatchMix(shaping, count);
  const shape: Shape = {
    memoryBytes: 1024 * shaping.oneOf([2, 2, 4, 4, 8, 16, 64]),
    keys: mix.keys,
    writers: shaping.oneOf([1, 2, 3, 3]),
    syncOneIn: shaping.oneOf([2, 2, 4, 12]),
    // An old snapshot keeps files that a newer one has failed to keep, so often there is only one.
    readers: shaping.oneOf([1, 2, 2, 2, 3, 4]),
    readsPerSnapshot: shaping.oneOf([1, 1, 2, 4, 12]),
    hasSlowCalls: shaping.oneIn(2),
    drawBatch: (draws, step) => drawMixedBatch(mix, draws, step),
  };
  const isQueue = shaping.oneIn(4);
  if (!isQueue) return shape;
  const { keys, drawBatch } = drawQueue(shaping);
  return { ...shape, keys, drawBatch };
}
