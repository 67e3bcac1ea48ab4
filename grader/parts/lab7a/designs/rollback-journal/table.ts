/** The sorted table: a directory of leaves in memory, which `load` rebuilds from the pages. */
import { EMPTY_BYTES, compareBytes, concatBytes, keyId } from '#kit/bytes';
import { OrderedMap } from '#kit/design/ordered-map';
import type { KeyValue } from '#kit/engine';

import { damaged } from './codec';
import { CAPACITY, KIND, type Leaf, decodeLeaf, encodeLeaf, linkOf, sizeOf, split } from './leaf';
import { FIRST_PAGE, seal, sumOf } from './page-file';
import type { Pager } from './pager';

/** A put, or a delete if there is no value. The key includes the column family. */
export type Change = { readonly key: Uint8Array; readonly value?: Uint8Array };

const LEAVES_PER_MOVE = 64;

function successor(key: Uint8Array): Uint8Array {
  return concatBytes(key, Uint8Array.of(0));
}

/** The only leaf that can contain `key`. */
export function leafFor(leaves: OrderedMap<Leaf>, key: Uint8Array): Leaf | undefined {
  return leaves.entries({ end: successor(key), isDescending: true }).next().value?.[1];
}

export class Table {
  leaves = OrderedMap.empty<Leaf>();
  /** The unused pages within the file, descending. */
  #free: number[] = [];

  constructor(readonly pager: Pager) {}

  async load(): Promise<void> {
    let digest = 0;
    for (let page = this.pager.header.pageCount - 1; page >= FIRST_PAGE; page--) {
      const images = new Map(await this.pager.read([page]));
      const { kind, next: second } = linkOf(images.get(page)!);
      if (kind === KIND.free) this.#free.push(page);
      if (kind !== KIND.first) continue;
      for (let next = second; next !== 0 && !images.has(next); next = linkOf(images.get(next)!).next)
        images.set(next, (await this.pager.read([next])).get(next)!);
      for (const image of images.values()) digest ^= sumOf(image);
      const pages = [...images.keys()];
      const first = decodeLeaf(pages, images)[0]!.key;
      this.leaves = this.leaves.set(first, { first, pages });
    }
    if (digest >>> 0 !== this.pager.header.digest) throw damaged('the table');
  }

  async apply(changes: readonly Change[]): Promise<void> {
    const leftmost = this.leaves.entries().next().value?.[1] ?? { first: EMPTY_BYTES, pages: [] };
    const edits = new Map<Leaf, Change[]>();
    for (const change of changes) {
      const leaf = leafFor(this.leaves, change.key) ?? leftmost;
      if (!edits.has(leaf)) edits.set(leaf, []);
      edits.get(leaf)!.push(change);
    }
    if (edits.size > 0) await this.#rewrite(edits);
    // While a third of the file is free, move leaves from its end into the holes.
    while (3 * this.#free.length > this.pager.header.pageCount) {
      const used = this.pager.header.pageCount - this.#free.length;
      const far = [...this.leaves.entries()].filter(([, leaf]) => leaf.pages.some((page) => page >= used));
      await this.#rewrite(new Map(far.slice(0, LEAVES_PER_MOVE).map(([, leaf]) => [leaf, []])));
    }
  }

  /** Changes some leaves in one transaction. */
  async #rewrite(edits: ReadonlyMap<Leaf, readonly Change[]>): Promise<void> {
    let { leaves } = this;
    let { pageCount, digest } = this.pager.header;
    const before = new Map<number, Uint8Array>();
    const taken = new Set<Leaf>();
    /** Takes a leaf out of the table, and returns its entries with the changes applied. */
    const take = async (leaf: Leaf): Promise<KeyValue[]> => {
      const images = await this.pager.read(leaf.pages);
      for (const [page, image] of images) before.set(page, image);
      taken.add(leaf);
      leaves = leaves.delete(leaf.first);
      const entries = new Map(decodeLeaf(leaf.pages, images).map((entry) => [keyId(entry.key), entry]));
      for (const { key, value } of edits.get(leaf) ?? [])
        if (value === undefined) entries.delete(keyId(key));
        else entries.set(keyId(key), { key, value });
      return [...entries.values()].sort((left, right) => compareBytes(left.key, right.key));
    };

    const parts: KeyValue[][] = [];
    for (const leaf of [...edits.keys()].sort((left, right) => compareBytes(left.first, right.first))) {
      if (taken.has(leaf)) continue;
      let entries = await take(leaf);
      // A leaf that is nearly empty absorbs its neighbours.
      for (const [, next] of this.leaves.entries({ start: successor(leaf.first) })) {
        if (entries.length === 0 || sizeOf(entries) >= CAPACITY / 3 || next.pages.length > 1) break;
        entries = entries.concat(await take(next));
      }
      for (const part of split(entries)) parts.push(part);
    }
    for (const image of before.values()) digest ^= sumOf(image);

    // The new leaves get the lowest pages, so that the end of the file becomes free.
    const free = [...this.#free, ...before.keys()].sort((left, right) => right - left);
    const after = new Map<number, Uint8Array>();
    for (const part of parts) {
      const pages = Array.from({ length: Math.ceil(sizeOf(part) / CAPACITY) }, () => free.pop() ?? pageCount++);
      for (const [page, image] of encodeLeaf(part, pages)) after.set(page, image);
      leaves = leaves.set(part[0]!.key, { first: part[0]!.key, pages });
    }
    for (const image of after.values()) digest ^= sumOf(image);
    const holes = free.filter((page, index) => page !== pageCount - 1 - index);
    pageCount -= free.length - holes.length;
    for (const page of holes) if (before.has(page)) after.set(page, seal(page, EMPTY_BYTES));
    // A rollback must also make the pages free again that were free before.
    for (const page of this.#free) if (after.has(page)) before.set(page, seal(page, EMPTY_BYTES));

    await this.pager.commit(before, after, { pageCount, digest: digest >>> 0 }, () => {
      this.leaves = leaves;
      this.#free = holes;
    });
  }
}
