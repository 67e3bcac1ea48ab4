import { bytesOf, textOf } from '#kit/bytes';
import type { Engine, WriteOperation } from '#kit/engine';

const FAMILY = 'default';

export type RecordName = ['promised'] | ['applied'] | ['vote', number] | ['data', string] | ['session', number];
export type StoredRecord = readonly [name: RecordName, value: unknown];

export async function readRecords(engine: Engine): Promise<StoredRecord[]> {
  const view = engine.snapshot();
  const records: StoredRecord[] = [];
  try {
    const iterator = view.iterator(FAMILY);
    for (let entry = await iterator.next(); entry !== undefined; entry = await iterator.next())
      records.push([JSON.parse(textOf(entry.key)) as RecordName, JSON.parse(textOf(entry.value))]);
  } finally {
    view.close();
  }
  return records;
}

/**
 * Writes records of JSON in their order, and those of one event in one batch. It syncs only if somebody waits for that.
 */
export class RecordDisk {
  private readonly batch: WriteOperation[] = [];
  private readonly callbacks: (() => void)[] = [];
  private isWriting = false;
  private hasUnsynced = false;

  constructor(private readonly engine: Engine) {}

  put(name: RecordName, value: unknown): void {
    this.batch.push({ type: 'put', cf: FAMILY, key: encode(name), value: encode(value) });
    this.startWriting();
  }

  delete(name: RecordName): void {
    this.batch.push({ type: 'delete', cf: FAMILY, key: encode(name) });
    this.startWriting();
  }

  /** Calls `callback` when all changes so far survive a crash. */
  afterSync(callback: () => void): void {
    this.callbacks.push(callback);
    this.startWriting();
  }

  /** Nothing handles a failed write: the server crashes, and starts again from its disk. */
  private startWriting(): void {
    if (this.isWriting) return;
    this.isWriting = true;
    void Promise.resolve().then(() => this.writeAll());
  }

  private async writeAll(): Promise<void> {
    while (this.batch.length > 0 || this.callbacks.length > 0) {
      const batch = this.batch.splice(0);
      const callbacks = this.callbacks.splice(0);
      const sync = callbacks.length > 0;
      if (batch.length > 0 || this.hasUnsynced) await this.engine.write(batch, { sync });
      this.hasUnsynced = !sync;
      for (const callback of callbacks) callback();
    }
    this.isWriting = false;
  }
}

function encode(value: unknown): Uint8Array {
  return bytesOf(JSON.stringify(value));
}
