/** JSON records on the engine, with group commit. The changes of one event reach the disk together or not at all. */
import { bytesOf, textOf } from '#kit/bytes';
import type { Engine, WriteOperation } from '#kit/engine';

const FAMILY = 'default';

export class Disk {
  private changes: WriteOperation[] = [];
  private waiting: (() => void)[] = [];
  private isFlushing = false;

  constructor(private readonly engine: Engine) {}

  async readAll(): Promise<Map<string, unknown>> {
    const records = new Map<string, unknown>();
    const snapshot = this.engine.snapshot();
    try {
      const iterator = snapshot.iterator(FAMILY);
      for (let entry = await iterator.next(); entry !== undefined; entry = await iterator.next()) {
        records.set(textOf(entry.key), JSON.parse(textOf(entry.value)));
      }
    } finally {
      snapshot.close();
    }
    return records;
  }

  put(key: string, value: unknown): void {
    this.change({ type: 'put', cf: FAMILY, key: bytesOf(key), value: bytesOf(JSON.stringify(value)) });
  }

  delete(key: string): void {
    this.change({ type: 'delete', cf: FAMILY, key: bytesOf(key) });
  }

  /** Calls `callback` when all changes up to now survive a crash. */
  whenSynced(callback: () => void): void {
    if (this.isFlushing) this.waiting.push(callback);
    else callback();
  }

  private change(operation: WriteOperation): void {
    this.changes.push(operation);
    if (this.isFlushing) return;
    this.isFlushing = true;
    // A DiskError stays unhandled, and crashes the server.
    void this.flush();
  }

  private async flush(): Promise<void> {
    // Lets the current event make its other changes.
    await Promise.resolve();
    while (this.changes.length > 0 || this.waiting.length > 0) {
      const batch = this.changes.splice(0);
      const callbacks = this.waiting.splice(0);
      if (batch.length > 0) await this.engine.write(batch, { sync: true });
      for (const callback of callbacks) callback();
    }
    this.isFlushing = false;
  }
}
