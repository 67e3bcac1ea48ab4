/**
 * Raft's durable state on the disk of a node, as a sequence of records.
 *
 * The disk has no batches, so everything that must be atomic is one record. A record with a snapshot is a
 * **checkpoint**: it also has the hard state and all entries after the snapshot. A start ignores the records before the
 * last checkpoint, so a crash during their deletion does no harm.
 */
import type { Disk } from '#kit/node';
import type { Ready } from '#kit/raft/ready';
import { MemoryRaftStorage, type RaftStorage } from '#kit/raft/storage';
import type { HardState } from '#kit/wire/raft';

import { PREFIX, type PlainEntry, type PlainSnapshot, decodeEntry, decodeSnapshot, encodeEntry } from './plain-data';

export interface LogRecord {
  readonly hardState: HardState | undefined;
  readonly entries: readonly PlainEntry[];
  readonly snapshot?: PlainSnapshot;
}

/** The caller waits for each write before it begins the next one. */
export class DiskLog {
  /** The keys of all records on the disk, oldest first. */
  private readonly keys: string[] = [];
  /** The records from the last checkpoint on. */
  private records: LogRecord[] = [];

  /** @param stored all that the disk has */
  constructor(
    private readonly disk: Disk,
    stored: readonly [string, LogRecord][],
  ) {
    for (const [key, record] of stored) if (key.startsWith(PREFIX)) this.remember(key, record);
  }

  get snapshot(): PlainSnapshot | undefined {
    return this.records[0]?.snapshot;
  }

  /** The state that the records describe. It has no members, because they never change. */
  replay(): RaftStorage {
    const storage = new MemoryRaftStorage();
    for (const { hardState, entries, snapshot } of this.records) {
      if (snapshot !== undefined) storage.reset(snapshot.index, snapshot.term, []);
      if (hardState !== undefined) storage.setHardState(hardState);
      storage.append(entries.map(encodeEntry));
    }
    return storage;
  }

  /** A snapshot from the leader replaces the whole log. */
  persist({ hardState, entries, snapshot }: Ready): Promise<void> {
    const record = { hardState: hardState && { ...hardState }, entries: entries.map(decodeEntry) };
    if (snapshot === undefined) return this.append(record);
    record.hardState ??= this.replay().hardState();
    return this.checkpoint({ ...record, snapshot: decodeSnapshot(snapshot) });
  }

  /** The entries after the node's own snapshot stay, because the leader may have counted them. */
  compact(snapshot: PlainSnapshot): Promise<void> {
    const storage = this.replay();
    const entries = storage.entries().filter(({ index }) => index > snapshot.index);
    return this.checkpoint({ hardState: storage.hardState(), entries: entries.map(decodeEntry), snapshot });
  }

  private async checkpoint(record: LogRecord): Promise<void> {
    await this.append(record);
    const obsolete = this.keys.splice(0, this.keys.length - 1);
    await Promise.all(obsolete.map((key) => this.disk.delete(key)));
  }

  private append(record: LogRecord): Promise<void> {
    const number = Number(this.keys.at(-1)?.slice(PREFIX.length) ?? 0) + 1;
    // The zeros keep the keys in the order of the writes.
    const key = PREFIX + String(number).padStart(6, '0');
    this.remember(key, record);
    return this.disk.put(key, record);
  }

  private remember(key: string, record: LogRecord): void {
    if (record.snapshot !== undefined) this.records = [];
    this.records.push(record);
    this.keys.push(key);
  }
}
