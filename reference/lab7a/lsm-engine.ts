/**
 * A log-structured merge tree (O'Neil et al., 1996), in the manner of LevelDB.
 *
 * A batch goes to the write-ahead log, and then into the memtable. A full memtable is frozen and
 * flushed to a table, and its logs are removed. Compactions merge tables, and drop old values. The
 * manifest lists the tables. A read asks the memtables, and then the tables from the newest to the
 * oldest.
 *
 * One rule orders all calls of `Files`: data are durable before anything refers to them, and
 * nothing is removed before its replacement is durable.
 */
import { encodeColumnFamilyKey } from '#kit/codec/column-family-key';
import type { EngineOptions, Files } from '#kit/design/files';
import type { WriteBatch } from '#kit/engine';
import type { BackendView, EngineBackend } from '#kit/engines/engine-backend';

import { Background } from './background';
import { type Budget, divideMemory } from './budget';
import { Decoder, Encoder } from './encoding';
import { GroupCommit } from './group-commit';
import { LsmView } from './lsm-view';
import { Memtable } from './memtable';
import { type FileNames, recover } from './recovery';
import { TableSet } from './table-set';
import { WriteAheadLog } from './write-ahead-log';

/** The write path of the tree: the log and the memtables. */
export class LsmEngine implements EngineBackend {
  private readonly budget: Budget;
  private readonly background: Background;
  private readonly groupCommit: GroupCommit;
  private names!: FileNames;
  private tables!: TableSet;
  private memtable: Memtable;
  /** The names of the logs that have the entries of `memtable`. */
  private logNames: readonly string[];
  /** The log that takes new batches. The first batch after a recovery or a freeze creates it. */
  private log: WriteAheadLog | undefined;
  /** The memtable before `memtable`, until it is a table. */
  private frozen: Memtable | undefined;
  private flushing: Promise<void> | undefined;
  private isOpen: boolean;

  constructor(
    private readonly files: Files,
    { memoryBytes }: EngineOptions,
  ) {
    this.budget = divideMemory(memoryBytes);
    this.background = new Background();
    this.groupCommit = new GroupCommit(
      (batches, sync) => this.commit(batches, sync),
      this.budget.memtableBytes,
    );
    this.memtable = new Memtable();
    this.logNames = [];
    this.isOpen = false;
  }

  async open(): Promise<void> {
    const { manifest, memtable, logs, names } = await recover(this.files);
    this.tables = new TableSet(this.files, names, this.budget, this.background);
    await this.tables.open(manifest);
    this.names = names;
    this.memtable = memtable;
    this.logNames = logs;
    this.isOpen = true;
  }

  write(batch: WriteBatch, sync: boolean): Promise<void> {
    return this.groupCommit.submit(encodeBatch(batch), sync);
  }

  view(): BackendView {
    const memtables = this.frozen === undefined ? [this.memtable] : [this.memtable, this.frozen];
    return new LsmView(memtables, this.tables, this.budget.readAheadBytes);
  }

  /** Flushes the memtable. Then there is no log, and no damage can be mistaken for a torn write. */
  async close(): Promise<void> {
    if (!this.isOpen) return;
    if (!this.background.hasFailed && this.logNames.length > 0) {
      await this.background.track(this.freeze());
    }
    await this.background.idle();
    // A failed flush loses nothing, because the log stays. The caller must know only if the log is
    // not durable.
    if (this.log?.isSynced === false) this.background.throwIfFailed();
  }

  private async commit(batches: readonly Uint8Array[], sync: boolean): Promise<void> {
    try {
      this.background.throwIfFailed();
      if (this.memtable.bytes >= this.budget.memtableBytes) await this.freeze();
      if (batches.some((batch) => batch.length > 0)) {
        await (this.log ?? (await this.createLog())).append(batches);
      }
      if (sync) await this.log?.sync();
    } catch (error) {
      this.background.fail(error);
      throw error;
    }
    // There is no `await` in this loop, so no snapshot sees a part of a batch.
    for (const batch of batches) {
      for (const entry of new Decoder(batch).entries()) this.memtable.add(entry);
    }
  }

  private async createLog(): Promise<WriteAheadLog> {
    const name = this.names.next('log');
    this.log = await WriteAheadLog.create(this.files, name);
    this.logNames = [...this.logNames, name];
    return this.log;
  }

  /** Ends the log, starts to flush the memtable, and continues with an empty one. */
  private async freeze(): Promise<void> {
    await this.flushing;
    this.background.throwIfFailed();
    // No batch of the next log may survive a crash without all batches of this one.
    await this.log?.sync();
    const full = this.memtable;
    this.flushing = this.background.track(this.flush(full, this.logNames, this.names.nextNumber));
    this.frozen = full;
    this.memtable = new Memtable();
    this.logNames = [];
    this.log = undefined;
    // After a recovery or a large batch, one memtable can fill the share of both.
    if (full.bytes >= 2 * this.budget.memtableBytes) await this.flushing;
  }

  private async flush(
    memtable: Memtable,
    logNames: readonly string[],
    firstLog: number,
  ): Promise<void> {
    await this.tables.flush(memtable, firstLog);
    this.frozen = undefined;
    for (const name of logNames) await this.files.remove(name);
  }
}

/**
 * Copies a batch into its form in the log. It throws for an unknown column family, before anything
 * has changed.
 */
function encodeBatch(batch: WriteBatch): Uint8Array {
  const entries = batch.map((operation) => ({
    key: encodeColumnFamilyKey(operation.cf, operation.key),
    value: operation.type === 'put' ? operation.value : undefined,
  }));
  const encoder = new Encoder(
    entries.reduce((sum, { key, value }) => sum + key.length + (value?.length ?? 0) + 8, 0),
  );
  for (const entry of entries) encoder.entry(entry);
  return encoder.bytes;
}
