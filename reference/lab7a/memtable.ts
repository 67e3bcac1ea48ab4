import { EMPTY_BYTES, compareBytes, equalBytes } from '#kit/bytes';

import type { Entry } from './encoding';
import { type ScanRange, isInRange } from './merge';

interface Version extends Entry {
  readonly sequence: number;
  readonly older: Version | undefined;
}

interface SkipNode {
  readonly key: Uint8Array;
  newest: Version | undefined;
  /**
   * The next node on each level. Level 0 has all nodes, and each level has about a quarter of the
   * nodes below it.
   */
  readonly next: (SkipNode | undefined)[];
}

const LEVELS = 10;
/** What an entry counts besides its key and value, so that tiny entries also fill a memtable. */
const ENTRY_OVERHEAD_BYTES = 32;
const SCAN_CHUNK_ENTRIES = 8;

/**
 * The latest writes, sorted in memory: a skip list (Pugh, 1990). It keeps every version of a key
 * with a sequence number, so a snapshot is only a number.
 */
export class Memtable {
  /** The sequence number of the last entry. It is 0 if there is none. */
  sequence: number;
  /** The size of all versions. */
  bytes: number;
  private readonly head: SkipNode;
  /** The node at which the last search left each level. */
  private readonly path: SkipNode[];
  private randomState: number;

  constructor() {
    this.sequence = 0;
    this.bytes = 0;
    this.head = { key: EMPTY_BYTES, newest: undefined, next: [] };
    this.path = Array.from({ length: LEVELS }, () => this.head);
    this.randomState = 1;
  }

  /** Adds a version of a key. The memtable keeps the bytes of the entry. */
  add({ key, value }: Entry): void {
    const successor = this.lastBefore(key).next[0];
    const node =
      successor !== undefined && equalBytes(successor.key, key)
        ? successor
        : this.insertAfterPath(key);
    node.newest = { key, value, sequence: ++this.sequence, older: node.newest };
    this.bytes += key.length + (value?.length ?? 0) + ENTRY_OVERHEAD_BYTES;
  }

  /** The entry that `key` had at `sequence`, which can be a tombstone. */
  get(key: Uint8Array, sequence: number): Entry | undefined {
    const node = this.lastBefore(key).next[0];
    return node !== undefined && equalBytes(node.key, key) ? versionAt(node, sequence) : undefined;
  }

  /** The entries that the range had at `sequence`, in chunks. */
  *scan(range: ScanRange, sequence: number): Generator<Entry[], void> {
    let chunk: Entry[] = [];
    let node = range.isDescending
      ? this.lastBefore(range.end)
      : this.lastBefore(range.start).next[0];
    while (node !== undefined && node !== this.head && isInRange(node.key, range)) {
      const version = versionAt(node, sequence);
      if (version !== undefined) chunk.push(version);
      if (chunk.length === SCAN_CHUNK_ENTRIES) {
        yield chunk;
        chunk = [];
      }
      node = range.isDescending ? this.lastBefore(node.key) : node.next[0];
    }
    yield chunk;
  }

  /** The last node with a smaller key, or the head. */
  private lastBefore(key: Uint8Array): SkipNode {
    let node = this.head;
    for (let level = this.head.next.length - 1; level >= 0; level--) {
      for (
        let next = node.next[level];
        next !== undefined && compareBytes(next.key, key) < 0;
        next = node.next[level]
      ) {
        node = next;
      }
      this.path[level] = node;
    }
    return node;
  }

  private insertAfterPath(key: Uint8Array): SkipNode {
    const node: SkipNode = { key, newest: undefined, next: [] };
    const height = this.randomHeight();
    for (let level = 0; level < height; level++) {
      node.next[level] = this.path[level]!.next[level];
      this.path[level]!.next[level] = node;
    }
    return node;
  }

  /** A linear congruential generator is random enough here, and keeps runs repeatable. */
  private randomHeight(): number {
    this.randomState = (Math.imul(this.randomState, 1664525) + 1013904223) | 0;
    return Math.min(LEVELS, 1 + (Math.clz32(this.randomState) >> 1));
  }
}

function versionAt(node: SkipNode, sequence: number): Entry | undefined {
  let version = node.newest;
  while (version !== undefined && version.sequence > sequence) version = version.older;
  return version;
}
