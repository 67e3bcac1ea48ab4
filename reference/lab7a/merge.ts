import { EMPTY_BYTES, compareBytes } from '#kit/bytes';

import type { Entry } from './encoding';

/** The keys with `start <= key < end`, and their order. */
export interface ScanRange {
  readonly start: Uint8Array;
  readonly end: Uint8Array;
  readonly isDescending: boolean;
}

/**
 * Sorted entries with distinct keys. They come in chunks, so that most entries cost no promise. A
 * chunk can be empty.
 */
export type Source = Iterator<Entry[], void> | AsyncIterator<Entry[], void>;

interface Input {
  readonly source: Source;
  chunk: readonly Entry[];
  position: number;
  isDone: boolean;
}

/** All keys of all column families, ascending. */
export function wholeRange(): ScanRange {
  return { start: EMPTY_BYTES, end: Uint8Array.of(255), isDescending: false };
}

/** Whether `range` contains `key`. */
export function isInRange(key: Uint8Array, range: ScanRange): boolean {
  return compareBytes(key, range.start) >= 0 && compareBytes(key, range.end) < 0;
}

/**
 * Merges sources into one sorted sequence. If several have a key, the entry of the first source
 * hides the others.
 */
export class MergeIterator {
  private readonly inputs: readonly Input[];
  private readonly direction: number;
  /**
   * It stays here if it fails. A source that has thrown seems to be at its end, so every later call
   * must fail, too.
   */
  private refilling: Promise<Entry | undefined> | undefined;

  /** @param sources the newest first */
  constructor(sources: readonly Source[], isDescending: boolean) {
    this.inputs = sources.map((source) => ({ source, chunk: [], position: 0, isDone: false }));
    this.direction = isDescending ? -1 : 1;
  }

  /**
   * The next entry, which can be a tombstone; `undefined` at the end. It returns a promise only if
   * it needs a new chunk.
   */
  next(): Entry | undefined | Promise<Entry | undefined> {
    if (this.refilling !== undefined) return this.refilling;
    if (!this.inputs.some(needsChunk)) return this.takeFirst();
    this.refilling = this.refill().then(() => {
      this.refilling = undefined;
      return this.takeFirst();
    });
    return this.refilling;
  }

  private async refill(): Promise<void> {
    for (const input of this.inputs) {
      while (needsChunk(input)) {
        const result = await input.source.next();
        input.isDone = result.done === true;
        input.chunk = result.value ?? [];
        input.position = 0;
      }
    }
  }

  private takeFirst(): Entry | undefined {
    let first: Entry | undefined;
    let holders: Input[] = [];
    for (const input of this.inputs) {
      const entry = input.chunk[input.position];
      if (entry === undefined) continue;
      const order = first === undefined ? -1 : this.direction * compareBytes(entry.key, first.key);
      if (order === 0) holders.push(input);
      if (order < 0) {
        first = entry;
        holders = [input];
      }
    }
    for (const input of holders) input.position++;
    return first;
  }
}

function needsChunk(input: Input): boolean {
  return !input.isDone && input.position === input.chunk.length;
}
