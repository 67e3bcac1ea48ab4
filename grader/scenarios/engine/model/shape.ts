/**
 * The shape of a workload: its keys, and the distributions of its batches. Each run draws a shape of its own, because a
 * run that does few things often reaches states that an even mixture never does (Groce et al., Swarm Testing, 2012).
 */
import { EMPTY_BYTES, bytesOf, compareBytes, concatBytes, printBytes } from '#kit/bytes';
import { COLUMN_FAMILIES, type ColumnFamily } from '#kit/column-family';
import type { Draws } from '#grader/scenarios/draws';
import { noise } from '#grader/scenarios/engine/batch-workload';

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

export function printKey({ cf, bytes }: Key): string {
  const ending = bytes.length > 24 ? `a key of ${bytes.length} bytes that ends with ` : '';
  return `${ending}${printBytes(bytes.subarray(ending === '' ? 0 : -8))} in ${cf}`;
}

export function sortKeys(keys: readonly Key[]): Key[] {
  const compare = (left: Key, right: Key): number =>
    COLUMN_FAMILIES.indexOf(left.cf) - COLUMN_FAMILIES.indexOf(right.cf) || compareBytes(left.bytes, right.bytes);
  return keys.toSorted(compare).filter((key, i, sorted) => i === 0 || compare(sorted[i - 1]!, key) !== 0);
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

/** Keys of extreme bytes after a common prefix. Many are prefixes of others, or occur in several column families. */
function binaryKeys(draws: Draws, count: number, families: readonly ColumnFamily[], prefix: Uint8Array): Key[] {
  const ending = (): Uint8Array =>
    Uint8Array.from({ length: draws.below(count > 50 ? 6 : 4) }, () => draws.oneOf([0, 0, 1, 0x80, 0xfe, 0xff, 0xff]));
  const keys = Array.from({ length: count }, () => ({
    cf: draws.oneOf(families),
    bytes: concatBytes(prefix, ending()),
  }));
  const colliding = COLLIDING.map((bytes) => ({ cf: families[0]!, bytes: concatBytes(prefix, bytes) }));
  return sortKeys([...keys, ...colliding, { cf: families[0]!, bytes: EMPTY_BYTES }]);
}

/** Mostly noise. Zeros look like a sector that was never written, and 0xff like the marker of a deletion. */
export function drawValue(draws: Draws, length: number): Uint8Array {
  const seed = draws.below(2 ** 30);
  return seed % 16 === 0 ? new Uint8Array(length).fill(seed % 64 === 0 ? 0xff : 0) : noise(seed, length);
}

function drawLength(draws: Draws, usualMax: number): number {
  if (draws.oneIn(12)) return 0;
  return draws.below(draws.oneIn(24) ? 6000 : usualMax);
}

/** Returns a function that draws the position of the first key of a batch. */
function drawPlacement(shaping: Draws, count: number): (draws: Draws, step: number) => number {
  const stride = shaping.oneOf([-3, 1, 3]);
  const hot = shaping.below(count);
  return shaping.oneOf([
    (draws: Draws) => draws.below(count),
    // Most keys stay as they are for long, so that no later batch hides the loss of one.
    (draws: Draws) => (draws.oneIn(3) ? draws.below(count) : hot + draws.below(4)),
    (draws: Draws, step: number) => 1000 * count + stride * step + draws.below(6),
  ]);
}

/**
 * Like a queue: each key is put, deleted some steps later, and then left alone. So a deletion that gets lost stays
 * visible. The first key is overwritten all the time, which keeps the compactions busy.
 */
export function drawQueue(shaping: Draws): Pick<Shape, 'keys' | 'drawBatch'> {
  const keys = numberedKeys(150, shaping.some(COLUMN_FAMILIES, 2));
  const [lagMax, lengthMax] = [shaping.oneOf([2, 6]), shaping.oneOf([300, 300, 1000, 8000])];
  const drawBatch = (draws: Draws, step: number): Change[] => {
    const keyOf = (at: number): Key => keys[1 + ((at + lagMax) % (keys.length - 1))]!;
    return [
      [keys[0]!, drawValue(draws, draws.below(lengthMax))],
      [keyOf(step), drawValue(draws, draws.below(60))],
      [keyOf(step - draws.between(1, lagMax)), undefined],
    ];
  };
  return { keys, drawBatch };
}

/** @param sizes the numbers of keys from which the shape draws one */
export function drawShape(shaping: Draws, sizes: readonly number[]): Shape {
  const count = shaping.oneOf(sizes);
  const families = shaping.some(COLUMN_FAMILIES, shaping.oneOf([1, 2, 4]));
  const prefix = noise(1, shaping.oneOf([0, 0, 20, 300]));
  const keys = shaping.oneIn(2) ? numberedKeys(count, families, prefix) : binaryKeys(shaping, count, families, prefix);
  const place = drawPlacement(shaping, keys.length);
  // With the largest values, even a design that compacts only every few hundred kilobytes does so.
  const usualMax = shaping.oneOf(count <= 50 ? [40, 200, 700, 5000] : [40, 200, 700]);
  const fixedLength = shaping.oneIn(5) ? shaping.between(1, 400) : undefined;
  const changesMax = fixedLength === undefined ? Math.max(4, count >> 4) : 1;
  const deleteOneIn = shaping.oneOf([3, 4, 10]);
  const drawBatch = (draws: Draws, step: number): Change[] => {
    const first = place(draws, step);
    const keyAt = (offset: number): Key => keys[(first + offset) % keys.length]!;
    const run = (): Key[] => Array.from({ length: draws.between(1, keys.length) }, (_, i) => keyAt(i));
    if (draws.oneIn(16)) return [];
    // Whole pages and files become empty, and sometimes the whole engine.
    if (draws.oneIn(30)) return (draws.oneIn(3) ? keys : run()).map((key) => [key, undefined]);
    if (step === 1 || draws.oneIn(30))
      return run().map((key) => [key, drawValue(draws, fixedLength ?? draws.below(60))]);
    const spread = draws.oneOf([4, changesMax, keys.length]);
    return Array.from({ length: draws.between(1, changesMax) }, (_, i) => [
      keyAt(i === 0 ? 0 : draws.below(spread)),
      draws.oneIn(deleteOneIn) ? undefined : drawValue(draws, fixedLength ?? drawLength(draws, usualMax)),
    ]);
  };
  return {
    memoryBytes: 1024 * shaping.oneOf([2, 2, 4, 4, 8, 16, 64]),
    keys,
    writers: shaping.oneOf([1, 2, 3, 3]),
    syncOneIn: shaping.oneOf([2, 2, 4, 12]),
    // An old snapshot keeps files that a newer one has failed to keep, so often there is only one.
    readers: shaping.oneOf([1, 2, 2, 2, 3, 4]),
    readsPerSnapshot: shaping.oneOf([1, 1, 2, 4, 12]),
    hasSlowCalls: shaping.oneIn(2),
    drawBatch,
    ...(shaping.oneIn(4) && drawQueue(shaping)),
  };
}
