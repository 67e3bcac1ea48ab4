import memdown from 'memdown';

import { assert } from '#kit/assert';
import { compareBytes } from '#kit/bytes';

/**
 * The persistent ordered map inside memdown 6.1.1: each change returns a new tree that shares nodes with the old one,
 * which stays unchanged.
 *
 * This is the only place that uses memdown's internals. Its public interface has no snapshots, does not copy buffers,
 * rejects empty keys, and takes a turn of the event loop for every call. We use only the members that are declared
 * here. The tests beside this file check each of them, and package.json pins the version.
 */
export interface PersistentTree<Value = Uint8Array> {
  /** The number of entries. */
  readonly length: number;
  /** An iterator at the smallest key; invalid if the tree is empty. */
  readonly begin: TreeIterator<Value>;
  /** An iterator at the greatest key; invalid if the tree is empty. */
  readonly end: TreeIterator<Value>;
  get(key: Uint8Array): Value | undefined;
  /** An iterator at `key`; invalid if the key does not exist. */
  find(key: Uint8Array): TreeIterator<Value>;
  /** An iterator at the smallest key that is not less than `key`; invalid if there is none. */
  ge(key: Uint8Array): TreeIterator<Value>;
  /** An iterator at the greatest key that is less than `key`; invalid if there is none. */
  lt(key: Uint8Array): TreeIterator<Value>;
  /** Returns a tree with this entry added. `key` must not exist yet, or the tree gets a duplicate entry. */
  insert(key: Uint8Array, value: Value): PersistentTree<Value>;
}

/** Points to one entry in one version of the tree. */
export interface TreeIterator<Value = Uint8Array> {
  readonly valid: boolean;
  readonly key: Uint8Array | undefined;
  readonly value: Value | undefined;
  next(): void;
  prev(): void;
  /** Returns a tree in which this entry has another value. */
  update(value: Value): PersistentTree<Value>;
  /** Returns a tree without this entry; the same tree if the iterator is invalid. */
  remove(): PersistentTree<Value>;
}

type TreeConstructor<Value> = new (
  compare: (left: Uint8Array, right: Uint8Array) => number,
  root: null,
) => PersistentTree<Value>;

/**
 * An empty tree that orders keys as unsigned bytes. It uses memdown's tree constructor with our comparator, because
 * memdown's generic comparator is several times slower.
 */
export function emptyPersistentTree<Value = Uint8Array>(): PersistentTree<Value> {
  const { _store } = new memdown() as unknown as { readonly _store?: { readonly constructor: unknown } };
  assert(typeof _store?.constructor === 'function', 'memdown no longer keeps its tree in _store');
  return new (_store.constructor as TreeConstructor<Value>)(compareBytes, null);
}
