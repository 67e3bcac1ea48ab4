/**
 * A copy-on-write B+ tree in one file that reuses its free sectors, like LMDB's and bbolt's (shadow paging). Sectors 0
 * and 1 are root slots, which commits use in turn. A commit writes pages to free sectors, syncs, writes the other slot,
 * and syncs again.
 */
import { compareBytes, copyBytes, equalBytes, keyId } from '#kit/bytes';
import { columnFamilyIndex } from '#kit/column-family-index';
import { checksum } from '#kit/design/checksum';
import { type Files, SECTOR_BYTES } from '#kit/design/files';
import type { WriteBatch } from '#kit/engine';
import type { BackendView, EngineBackend } from '#kit/engines/engine-backend';
import { TypeKVError } from '#kit/errors';

import { type Entry, type Page, SLOT_BYTES, decodeBranch, decodeEntries, decodeSlot } from './pages';
import { encodeBranch, encodeEntries, encodeSlot, entryBytes, pointerBytes } from './pages';
import { type Extent, Space } from './space';
import { type Change, PAGE_BYTES, cursorOf, cut, fullKey, merge, route } from './tree';

const FILE = 'tree';
const DRAFT = 'tree.new';

interface Waiting {
  changes: Change[];
  sync: boolean;
  resolve(): void;
  reject(error: unknown): void;
}

const sectorsOf = (length: number) => Math.ceil(length / SECTOR_BYTES);

class ShadowTree implements EngineBackend {
  readonly #files: Files;
  #space = new Space(2, []);
  #root: Page | undefined;
  /** Counts the groups of batches since `open`. */
  #version = 0;
  #durableVersion = 0;
  /** Counts the writes of slots. The valid slot with the greater generation has the root. */
  #generation = 0;
  #fileSectors = 0;
  #isOpen = false;
  #failure: Error | undefined;
  #queue: Waiting[] = [];
  #isWriting = false;
  /** Pages that have a place, but are not written yet. */
  #outbox: { at: number; bytes: Uint8Array }[] = [];

  constructor(files: Files) {
    this.#files = files;
  }

  async open(): Promise<void> {
    const files = this.#files;
    const found = await files.list();
    let size = found.find(({ name }) => name === FILE)?.size;
    if (size === undefined) {
      if (!found.some(({ name }) => name === DRAFT)) await files.create(DRAFT);
      const head = new Uint8Array((size = 2 * SECTOR_BYTES));
      for (const generation of [0, 1]) head.set(encodeSlot({ generation, root: undefined }), generation * SECTOR_BYTES);
      await files.write(DRAFT, 0, head);
      await files.sync(DRAFT);
      await files.rename(DRAFT, FILE);
    }
    await files.syncDirectory();
    const head = await files.read(FILE, 0, 2 * SECTOR_BYTES);
    const [slot] = [0, SECTOR_BYTES]
      .flatMap((offset) => decodeSlot(head.subarray(offset, offset + SLOT_BYTES)) ?? [])
      .sort((left, right) => right.generation - left.generation);
    if (slot === undefined) throw new TypeKVError('DiskError', 'both root slots are damaged');
    const used: Extent[] = [];
    if (slot.root !== undefined) await this.#load(slot.root, used);
    this.#root = slot.root;
    this.#generation = slot.generation;
    this.#fileSectors = sectorsOf(size);
    this.#space = new Space(2, used);
    this.#space.pin(0);
    // The slot that was read may be only in the cache, and the other slot is about to be overwritten.
    await files.sync(FILE);
    await this.#writeSlot(this.#root);
    this.#isOpen = true;
  }

  /** Reads all branches, and collects the sectors that the tree uses. */
  async #load(page: Page, used: Extent[]): Promise<void> {
    used.push({ at: page.at, sectors: sectorsOf(page.length) });
    if (page.height === 0) return;
    page.children = decodeBranch(await this.#read(page), page.height - 1);
    page.key = page.children[0]!.key;
    for (const child of page.children) await this.#load(child, used);
  }

  async #read(page: Page): Promise<Uint8Array> {
    const bytes = await this.#files.read(FILE, page.at * SECTOR_BYTES, page.length);
    if (checksum(bytes) !== page.crc) throw new TypeKVError('DiskError', `the page at sector ${page.at} is damaged`);
    return bytes;
  }

  async write(batch: WriteBatch, sync: boolean): Promise<void> {
    const changes = batch.map((operation) => ({
      key: fullKey(columnFamilyIndex(operation.cf), operation.key),
      value: operation.type === 'put' ? copyBytes(operation.value) : undefined,
    }));
    return new Promise((resolve, reject) => {
      this.#queue.push({ changes, sync, resolve, reject });
      if (!this.#isWriting) void this.#drain();
    });
  }

  /** Commits the waiting batches as groups. After a failure, all later groups fail. */
  async #drain(): Promise<void> {
    this.#isWriting = true;
    while (this.#queue.length > 0) {
      const group = this.#queue.splice(0);
      try {
        if (this.#failure !== undefined) throw this.#failure;
        await this.#apply(
          group.flatMap(({ changes }) => changes),
          group.some(({ sync }) => sync),
        );
        for (const waiting of group) waiting.resolve();
      } catch (error) {
        this.#failure = error as Error;
        for (const waiting of group) waiting.reject(error);
      }
    }
    this.#isWriting = false;
  }

  async #apply(all: Change[], sync: boolean): Promise<void> {
    const changes = [...new Map(all.map((change) => [keyId(change.key), change])).values()];
    changes.sort((left, right) => compareBytes(left.key, right.key));
    this.#space.reclaim();
    let root = this.#root;
    if (changes.length > 0) {
      let level = await this.#rewrite(root === undefined ? [] : [root], changes);
      while (level.length > 1) level = this.#branches(level);
      root = level[0];
      while (root !== undefined && root.children.length === 1) {
        this.#retire(root);
        root = root.children[0];
      }
    }
    const version = this.#version + 1;
    if (sync) await this.#commit(root, version);
    else await this.#flush();
    this.#root = root;
    this.#version = version;
    if (sync) await this.#shrink();
  }

  /** Applies the changes to pages that are siblings, and returns the pages that replace them. */
  async #rewrite(pages: readonly Page[], changes: readonly Change[]): Promise<Page[]> {
    if (pages.length === 0) return this.#leaves(merge([], changes));
    const shares = new Map<number, Change[]>();
    for (const change of changes) {
      const index = route(pages, change.key);
      if (!shares.has(index)) shares.set(index, []);
      shares.get(index)!.push(change);
    }
    const result: Page[] = [];
    let entries: Entry[] = [];
    let children: Page[] = [];
    const pending = () =>
      entries.reduce((sum, entry) => sum + entryBytes(entry), 0) +
      children.reduce((sum, child) => sum + pointerBytes(child), 0);
    const emit = () => {
      for (const page of [...this.#leaves(entries), ...this.#branches(children)]) result.push(page);
      entries = [];
      children = [];
    };
    for (const [index, page] of pages.entries()) {
      const share = shares.get(index) ?? [];
      const size = pending();
      // A page that has become small is merged with its right neighbor.
      const isTaken = size > 0 && size < PAGE_BYTES / 2 && page.length <= PAGE_BYTES;
      if (share.length === 0 && !isTaken) {
        if (size > 0) emit();
        result.push(page);
        continue;
      }
      if (page.height === 0) entries = entries.concat(merge(decodeEntries(await this.#read(page)), share));
      else children = children.concat(await this.#rewrite(page.children, share));
      this.#retire(page);
    }
    emit();
    return result;
  }

  #retire({ at, length, born }: Page): void {
    if (at >= 0) this.#space.retire({ at, sectors: sectorsOf(length), born, died: this.#version + 1 });
  }

  #leaves(entries: Entry[]): Page[] {
    return cut(entries, entryBytes, 1).map((piece) => {
      const key = copyBytes(piece[0]!.key);
      const page = { key, height: 0, at: -1, length: 0, crc: 0, born: this.#version + 1, children: [] };
      this.#place(page, encodeEntries(piece));
      return page;
    });
  }

  #branches(pages: Page[]): Page[] {
    return cut(pages, pointerBytes, 2).map((children) => {
      const { key, height } = children[0]!;
      return { key, height: height + 1, at: -1, length: 0, crc: 0, born: this.#version + 1, children };
    });
  }

  #place(page: Page, bytes: Uint8Array): void {
    page.at = this.#space.allocate(sectorsOf(bytes.length));
    page.length = bytes.length;
    page.crc = checksum(bytes);
    this.#outbox.push({ at: page.at, bytes });
  }

  #placeBranches(page: Page): void {
    if (page.at >= 0) return;
    for (const child of page.children) this.#placeBranches(child);
    this.#place(page, encodeBranch(page.children));
  }

  async #flush(): Promise<void> {
    this.#fileSectors = Math.max(this.#fileSectors, this.#space.end);
    const writes = this.#outbox.splice(0).map(({ at, bytes }) => this.#files.write(FILE, at * SECTOR_BYTES, bytes));
    for (const result of await Promise.allSettled(writes)) if (result.status === 'rejected') throw result.reason;
  }

  async #commit(root: Page | undefined, version: number): Promise<void> {
    if (root !== undefined) this.#placeBranches(root);
    await this.#flush();
    await this.#files.sync(FILE);
    await this.#writeSlot(root);
    this.#space.pin(version);
    this.#space.unpin(this.#durableVersion);
    this.#durableVersion = version;
  }

  async #writeSlot(root: Page | undefined): Promise<void> {
    const generation = ++this.#generation;
    await this.#files.write(FILE, (generation % 2) * SECTOR_BYTES, encodeSlot({ generation, root }));
    await this.#files.sync(FILE);
  }

  /** Cuts off the free end of the file. */
  async #shrink(): Promise<void> {
    this.#space.reclaim();
    if (this.#fileSectors <= this.#space.end * 1.25) return;
    this.#fileSectors = this.#space.end;
    await this.#files.truncate(FILE, this.#fileSectors * SECTOR_BYTES);
  }

  view(): BackendView {
    const [root, version, space] = [this.#root, this.#version, this.#space];
    space.pin(version);
    // A read has a pin of its own, because the view can be closed while the read is in flight.
    const readLeaf = async (leaf: Page) => {
      space.pin(version);
      try {
        return decodeEntries(await this.#read(leaf));
      } finally {
        space.unpin(version);
      }
    };
    return {
      get: async (cf, key) => {
        const full = fullKey(columnFamilyIndex(cf), key);
        let page = root;
        if (page === undefined) return undefined;
        while (page.height > 0) page = page.children[route(page.children, full)]!;
        const entry = (await readLeaf(page)).find((other) => equalBytes(other.key, full));
        return entry && copyBytes(entry.value);
      },
      cursor: (cf, range) => cursorOf(root, columnFamilyIndex(cf), range, readLeaf),
      close: () => space.unpin(version),
    };
  }

  async close(): Promise<void> {
    if (!this.#isOpen) return;
    if (this.#failure !== undefined) throw this.#failure;
    if (this.#version !== this.#durableVersion) await this.#commit(this.#root, this.#version);
    // Both slots name the same root, so damage of one slot does not bring an older tree back.
    await this.#writeSlot(this.#root);
  }
}

export function createEngine(files: Files): EngineBackend {
  return new ShadowTree(files);
}
