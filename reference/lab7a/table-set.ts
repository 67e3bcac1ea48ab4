import type { Files } from '#kit/design/files';

import type { Background } from './background';
import { BlockCache } from './block-cache';
import type { Budget } from './budget';
import { countTablesToMerge } from './compaction-policy';
import { type Manifest, writeManifest } from './manifest';
import type { Memtable } from './memtable';
import { MergeIterator, type Source, wholeRange } from './merge';
import type { FileNames } from './recovery';
import { Table } from './table';
import { TableWriter } from './table-writer';

/**
 * With so many tables, a flush waits for the compaction: a write stall. Otherwise reads and space
 * would grow without limit.
 */
const TABLES_TO_STALL = 12;

/** The tables of the engine. One flush and one compaction can change them concurrently. */
export class TableSet {
  /** The tables of the durable manifest, the newest first. The array is replaced, never changed. */
  current: readonly Table[];
  private readonly cache: BlockCache;
  private firstLog: number;
  private compaction: Promise<void> | undefined;
  private lastInstall: Promise<void>;

  constructor(
    private readonly files: Files,
    private readonly names: FileNames,
    private readonly budget: Budget,
    private readonly background: Background,
  ) {
    this.current = [];
    this.cache = new BlockCache(budget.cacheBytes);
    this.firstLog = 0;
    this.lastInstall = Promise.resolve();
  }

  /** Opens the tables of a manifest. */
  async open(manifest: Manifest): Promise<void> {
    this.firstLog = manifest.firstLog;
    for (const info of manifest.tables) {
      this.current = [...this.current, await Table.open(this.files, this.cache, info)];
    }
  }

  /** Makes `memtable` the newest table. Afterwards no log before `firstLog` is needed. */
  async flush(memtable: Memtable, firstLog: number): Promise<void> {
    if (this.current.length >= TABLES_TO_STALL) await this.compaction;
    const table = await this.writeTable([memtable.scan(wholeRange(), memtable.sequence)], true);
    await this.install((tables) => [table, ...tables], firstLog);
    if (this.compaction === undefined && this.pickInputs().length > 0) {
      this.compaction = this.background.track(this.compact());
    }
  }

  /** Returns the current tables, and keeps their files until `release`. */
  acquire(): readonly Table[] {
    for (const table of this.current) table.references++;
    return this.current;
  }

  /** Gives up one reference to each table. */
  release(tables: readonly Table[]): void {
    for (const table of tables) {
      if (--table.references === 0) void this.background.track(this.files.remove(table.info.name));
    }
  }

  private async compact(): Promise<void> {
    for (let inputs = this.pickInputs(); inputs.length > 0; inputs = this.pickInputs()) {
      await this.merge(inputs);
    }
    this.compaction = undefined;
  }

  private pickInputs(): readonly Table[] {
    return this.current.slice(0, countTablesToMerge(this.current.map(({ info }) => info)));
  }

  private async merge(inputs: readonly Table[]): Promise<void> {
    // A tombstone is needed as long as an older table can have its key.
    const keepsTombstones = inputs.at(-1) !== this.current.at(-1);
    const sources = inputs.map((table) => table.scan(wholeRange(), this.budget.readAheadBytes));
    const merged = await this.writeTable(sources, keepsTombstones);
    // Flushes may have added newer tables meanwhile, so the result takes the place of its inputs.
    await this.install((tables) => {
      const start = tables.indexOf(inputs[0]!);
      return [...tables.slice(0, start), merged, ...tables.slice(start + inputs.length)];
    });
    this.release(inputs);
  }

  private async writeTable(sources: readonly Source[], keepsTombstones: boolean): Promise<Table> {
    const writer = new TableWriter(this.files, this.names.next('table'), this.budget);
    const info = await writer.write(new MergeIterator(sources, false), keepsTombstones);
    return Table.open(this.files, this.cache, info);
  }

  /**
   * Changes the manifest, after all earlier changes. If one of them has failed, this one fails,
   * too.
   */
  private install(
    change: (tables: readonly Table[]) => readonly Table[],
    firstLog?: number,
  ): Promise<void> {
    this.lastInstall = this.lastInstall.then(async () => {
      const tables = change(this.current);
      this.firstLog = firstLog ?? this.firstLog;
      await writeManifest(this.files, {
        firstLog: this.firstLog,
        tables: tables.map(({ info }) => info),
      });
      this.current = tables;
    });
    return this.lastInstall;
  }
}
