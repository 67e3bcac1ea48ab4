/** The parts of the tree's algorithms that need no file: searching, splitting, merging and scanning. */
import { compareBytes, copyBytes, equalBytes } from '#kit/bytes';
import type { IteratorRange } from '#kit/engine';
import type { BackendCursor } from '#kit/engines/engine-backend';

import type { Entry, Page } from './pages';

export const PAGE_BYTES = 2048;

/** A change without a value is a deletion. */
export interface Change {
  key: Uint8Array;
  value: Uint8Array | undefined;
}

/** All column families share one tree, so each key begins with the index of its family. */
export function fullKey(family: number, key: Uint8Array = new Uint8Array(0)): Uint8Array {
  const full = new Uint8Array(key.length + 1);
  full[0] = family;
  full.set(key, 1);
  return full;
}

/** The child in whose range the key lies. */
export function route(children: readonly Page[], key: Uint8Array): number {
  let [low, high] = [0, children.length - 1];
  while (low < high) {
    const middle = (low + high + 1) >> 1;
    if (compareBytes(children[middle]!.key, key) <= 0) low = middle;
    else high = middle - 1;
  }
  return low;
}

function* leavesOf(page: Page, start: Uint8Array, end: Uint8Array, isDescending: boolean): Generator<Page, undefined> {
  if (page.height === 0) return void (yield page);
  const children = page.children.slice(route(page.children, start), route(page.children, end) + 1);
  for (const child of isDescending ? children.reverse() : children) yield* leavesOf(child, start, end, isDescending);
}

/** Cuts items into pieces of about equal size. Each but the last has at least `itemsMin` items. */
export function cut<Item>(items: Item[], sizeOf: (item: Item) => number, itemsMin: number): Item[][] {
  const total = items.reduce((sum, item) => sum + sizeOf(item), 0);
  const goal = total / Math.ceil(total / PAGE_BYTES);
  const pieces: Item[][] = [];
  let size = 0;
  for (const item of items) {
    const last = pieces.at(-1);
    if (last === undefined || (last.length >= itemsMin && (size >= goal || size + sizeOf(item) > PAGE_BYTES))) {
      pieces.push([]);
      size = 0;
    }
    pieces.at(-1)!.push(item);
    size += sizeOf(item);
  }
  return pieces;
}

/** Applies sorted changes to sorted entries. */
export function merge(entries: readonly Entry[], changes: readonly Change[]): Entry[] {
  const merged: Entry[] = [];
  let index = 0;
  for (const { key, value } of changes) {
    while (index < entries.length && compareBytes(entries[index]!.key, key) < 0) merged.push(entries[index++]!);
    if (index < entries.length && equalBytes(entries[index]!.key, key)) index++;
    if (value !== undefined) merged.push({ key, value });
  }
  return merged.concat(entries.slice(index));
}

/** Advances to the next leaf only after a read has succeeded, so a failed read skips no entry. */
export function cursorOf(
  root: Page | undefined,
  family: number,
  range: IteratorRange,
  readLeaf: (leaf: Page) => Promise<Entry[]>,
): BackendCursor {
  const start = fullKey(family, range.start);
  const end = range.end === undefined ? fullKey(family + 1) : fullKey(family, range.end);
  const isDescending = range.isDescending === true;
  const leaves = root && leavesOf(root, start, end, isDescending);
  let leaf = leaves?.next().value;
  let stack: Entry[] = [];
  let isClosed = false;
  return {
    async next() {
      while (stack.length === 0) {
        if (leaf === undefined || isClosed) return undefined;
        const entries = await readLeaf(leaf);
        leaf = leaves!.next().value;
        stack = entries.filter(({ key }) => compareBytes(key, start) >= 0 && compareBytes(key, end) < 0);
        if (!isDescending) stack.reverse();
      }
      const { key, value } = stack.pop()!;
      return { key: copyBytes(key.subarray(1)), value: copyBytes(value) };
    },
    close() {
      isClosed = true;
    },
  };
}
