import type { Engine, EngineSnapshot, IteratorRange, WriteBatch } from '#kit/engine';
import { CheckedEngine } from '#kit/engines/checked-engine';
import type { BackendCursor, BackendView, EngineBackend, MaybePromise } from '#kit/engines/engine-backend';
import { TypeKVError } from '#kit/errors';

import { MemoryTable } from './memory-table';
import { TableCursor } from './table-cursor';
import { type Forecast, TableReader, type TableState } from './table-reader';

/** The default capacity of the table. */
const TABLE_BYTES = 48 * 1024 * 1024;

/**
 * An engine with a `MemoryTable` in front of its disk. An iterator of LevelDB costs a round trip to another thread, and
 * transactions open several for each key. Writes go through to the disk, so the table never has to be saved.
 */
export class TableEngine extends CheckedEngine {
  readonly table: Pick<MemoryTable, 'memoryBytes'>;

  constructor(disk: Engine, capacityBytes = TABLE_BYTES) {
    const table = new MemoryTable(capacityBytes);
    super(new TableBackend(disk, table));
    this.table = table;
  }
}

class TableBackend implements EngineBackend {
  private epoch: Epoch | undefined;

  constructor(
    private readonly disk: Engine,
    private readonly table: MemoryTable,
  ) {}

  open(): Promise<void> {
    return this.disk.open();
  }

  async write(batch: WriteBatch, sync: boolean): Promise<void> {
    const cached = batch.filter(({ cf }) => this.table.familyOf(cf) !== undefined);
    let isWritten = false;
    this.endEpoch();
    try {
      if (cached.length > 0) this.table.beginWrite(cached);
      await this.disk.write(batch, { sync });
      isWritten = true;
    } finally {
      if (cached.length > 0) this.table.endWrite(isWritten);
      this.endEpoch();
    }
  }

  private endEpoch(): void {
    const { epoch } = this;
    this.epoch = undefined;
    epoch?.end();
  }

  view(): BackendView {
    if (this.epoch?.hasFailed === true) this.endEpoch();
    return new TableView((this.epoch ??= new Epoch(this.table, this.disk)));
  }

  close(): Promise<void> {
    return this.disk.close();
  }
}

/**
 * The state that snapshots see while no write begins or ends. They share one snapshot of the disk, and most of them
 * never need it. So it is opened at the first miss, or at the end of the epoch if a snapshot is still open.
 */
class Epoch implements TableState {
  readonly version: number;
  /** After a failed read, the snapshot of the disk may keep failing. So new snapshots must not share it. */
  hasFailed = false;
  private views = 0;
  private snapshot: EngineSnapshot | undefined;

  constructor(
    readonly table: MemoryTable,
    private readonly engine: Engine,
  ) {
    this.version = table.stableVersion;
  }

  disk(): EngineSnapshot {
    if (this.views === 0) throw new TypeKVError('ReaderClosed', 'the snapshot was closed: open a new one');
    return (this.snapshot ??= watchFailures(this.engine.snapshot(), () => (this.hasFailed = true)));
  }

  end(): void {
    if (this.views > 0) this.disk();
  }

  retain(): void {
    this.views++;
  }

  release(): void {
    if (--this.views > 0) return;
    this.snapshot?.close();
    this.snapshot = undefined;
  }
}

function watchFailures(snapshot: EngineSnapshot, failed: () => void): EngineSnapshot {
  const fail = (error: unknown): never => {
    failed();
    throw error;
  };
  return {
    get: (cf, key) => snapshot.get(cf, key).catch(fail),
    iterator: (cf, range) => {
      const entries = snapshot.iterator(cf, range);
      return { next: () => entries.next().catch(fail), close: () => entries.close() };
    },
    close: () => snapshot.close(),
  };
}

class TableView implements BackendView {
  private readonly readers: Record<string, TableReader | undefined> = {};
  private readonly forecast: Forecast = { entries: 0, records: 0, oldRecords: 0 };

  constructor(private readonly epoch: Epoch) {
    epoch.retain();
  }

  get(cf: string, key: Uint8Array): MaybePromise<Uint8Array | undefined> {
    const reader = this.readerOf(cf);
    return reader === undefined ? this.epoch.disk().get(cf, key) : reader.get(key);
  }

  cursor(cf: string, range: IteratorRange): BackendCursor {
    this.forecast.entries = range.expected ?? this.forecast.entries;
    const reader = this.readerOf(cf);
    return reader === undefined ? this.epoch.disk().iterator(cf, range) : new TableCursor(reader, range);
  }

  close(): void {
    this.epoch.release();
  }

  private readerOf(cf: string): TableReader | undefined {
    const family = this.epoch.table.familyOf(cf);
    return family && (this.readers[cf] ??= new TableReader(this.epoch, cf, family, this.forecast));
  }
}
