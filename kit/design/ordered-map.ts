/** An ordered map for the memory of a storage engine in lab7a. */
import { compareBytes } from '#kit/bytes';
import type { IteratorRange } from '#kit/engine';
import { type PersistentTree, emptyPersistentTree } from '#kit/engines/persistent-tree';

/**
 * An immutable map whose keys are bytes, in the order of `compareBytes`. A change returns a new map, and takes
 * O(log n) time. The old map stays as it was, so a reference to a map is a snapshot.
 *
 * The map copies neither keys nor values. Do not modify a key that you gave to it, or got from it.
 */
export class OrderedMap<Value> {
  readonly #tree: PersistentTree<Value>;

  private constructor(tree: PersistentTree<Value>) {
    this.#tree = tree;
  }

  static empty<Value>(): OrderedMap<Value> {
    return new OrderedMap(emptyPersistentTree<Value>());
  }

  /** The number of entries. */
  get size(): number {
    return this.#tree.length;
  }

  get(key: Uint8Array): Value | undefined {
    return this.#tree.get(key);
  }

  /** Returns a map in which `key` has this value. */
  set(key: Uint8Array, value: Value): OrderedMap<Value> {
    const found = this.#tree.find(key);
    return new OrderedMap(found.valid ? found.update(value) : this.#tree.insert(key, value));
  }

  /** Returns a map without `key`. */
  delete(key: Uint8Array): OrderedMap<Value> {
    return new OrderedMap(this.#tree.find(key).remove());
  }

  /** The entries with `start <= key < end`, ascending unless `isDescending`. Do not modify the bounds meanwhile. */
  *entries({ start, end, isDescending }: IteratorRange = {}): Generator<[key: Uint8Array, value: Value], undefined> {
    const tree = this.#tree;
    if (isDescending === true) {
      const at = end === undefined ? tree.end : tree.lt(end);
      for (; at.valid && (start === undefined || compareBytes(at.key!, start) >= 0); at.prev())
        yield [at.key!, at.value as Value];
    } else {
      const at = start === undefined ? tree.begin : tree.ge(start);
      for (; at.valid && (end === undefined || compareBytes(at.key!, end) < 0); at.next())
        yield [at.key!, at.value as Value];
    }
  }
}
