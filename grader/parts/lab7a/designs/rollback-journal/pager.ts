/** Transactions and snapshots for pages that are overwritten in place. The caller runs one change at a time. */
import type { Files } from '#kit/design/files';
import { TypeKVError } from '#kit/errors';

import { damaged } from './codec';
import { type Saved, journalName, readJournal, writeJournal } from './journal';
import { type Header, type Images, PAGES, PAGE_BYTES, createPageFile, isIntact, readHeader } from './page-file';
import { readPages, writeHeader, writePages } from './page-file';

/** A snapshot of the pages: it knows where to find those that have been overwritten since it began. */
export type Pin = Map<number, Saved>;

export class Pager {
  readonly #pins = new Set<Pin>();
  /** The pages that the unfinished transaction overwrites. After a failure, it stays unfinished. */
  #pending: ReadonlyMap<number, Saved> = new Map();
  /** The journals of finished transactions. Only snapshots need them. */
  readonly #spent = new Set<string>();

  private constructor(
    private readonly files: Files,
    public header: Header,
  ) {}

  /** Rolls back an unfinished transaction, and makes the result durable. */
  static async open(files: Files): Promise<Pager> {
    const listed = await files.list();
    const names = listed.map(({ name }) => name);
    if (!names.includes(PAGES)) await createPageFile(files, names);
    await files.syncDirectory();
    const { header: found, copy } = await readHeader(files);
    const hot = listed.find(({ name }) => name === journalName(found.generation));
    if (hot !== undefined) await writePages(files, await readJournal(files, found.generation, hot.size));
    await files.sync(PAGES);
    // A new generation disarms the journal. The copy that we rely on is overwritten last, when the other one is safe.
    const header = { ...found, generation: found.generation + 1 };
    for (const target of [1 - copy, copy]) {
      await writeHeader(files, target, header);
      await files.sync(PAGES);
    }
    await files.truncate(PAGES, header.pageCount * PAGE_BYTES);
    for (const name of names) if (name.startsWith('journal-')) await files.remove(name);
    return new Pager(files, header);
  }

  get hasSpentJournals(): boolean {
    return this.#spent.size > 0;
  }

  pin(): Pin {
    const pin = new Map(this.#pending);
    this.#pins.add(pin);
    return pin;
  }

  unpin(pin: Pin): void {
    this.#pins.delete(pin);
  }

  /** Reads and checks pages, as they are for `pin`. The writer needs no pin. */
  async read(pages: readonly number[], pin?: Pin): Promise<Images> {
    const inPlace = pages.filter((page) => !pin?.has(page));
    const images = new Map(await readPages(this.files, inPlace));
    for (const page of pages) {
      // Ask again: a transaction may have overwritten the page during our read.
      const saved = pin?.get(page);
      if (saved !== undefined) images.set(page, await this.files.read(saved.name, saved.offset, PAGE_BYTES));
      if (!isIntact(page, images.get(page)!)) throw damaged(`page ${page}`);
    }
    // Nobody tells a closed snapshot about overwritten pages.
    if (pin !== undefined && !this.#pins.has(pin)) throw new TypeKVError('ReaderClosed', 'the snapshot was closed');
    return images;
  }

  /** Replaces the pages `before` with `after`, atomically and durably. Calls `publish` when readers must switch. */
  async commit(before: Images, after: Images, next: Omit<Header, 'generation'>, publish: () => void): Promise<void> {
    const { generation, pageCount } = this.header;
    this.#pending = await writeJournal(this.files, generation, before);
    for (const pin of this.#pins) for (const [page, saved] of this.#pending) if (!pin.has(page)) pin.set(page, saved);
    await writePages(this.files, after);
    await this.files.sync(PAGES);
    // The commit point is the first copy of this header that reaches the disk.
    const header = { ...next, generation: generation + 1 };
    for (const copy of [0, 1]) await writeHeader(this.files, copy, header);
    await this.files.sync(PAGES);
    this.header = header;
    this.#pending = new Map();
    this.#spent.add(journalName(generation));
    publish();
    if (header.pageCount < pageCount) await this.files.truncate(PAGES, header.pageCount * PAGE_BYTES);
    await this.sweep();
  }

  /** Removes the spent journals that no snapshot needs. */
  async sweep(): Promise<void> {
    const needed = new Set<string>();
    for (const pin of this.#pins) for (const { name } of pin.values()) needed.add(name);
    for (const name of this.#spent) {
      if (needed.has(name)) continue;
      await this.files.remove(name);
      this.#spent.delete(name);
    }
  }
}
