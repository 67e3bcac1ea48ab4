/** Named JSON records on the engine. The changes of one event are written atomically, and events in their order. */
import { bytesOf, textOf } from '#kit/bytes';
import type { Engine, WriteOperation } from '#kit/engine';

const cf = 'default';

export class Disk {
  private batch: WriteOperation[] = [];
  private waiting: (() => void)[] = [];
  private isWriting = false;

  constructor(private readonly engine: Engine) {}

  async read<Value>(name: string): Promise<Value | undefined> {
    const snapshot = this.engine.snapshot();
    const bytes = await snapshot.get(cf, bytesOf(name)).finally(() => snapshot.close());
    return bytes === undefined ? undefined : (JSON.parse(textOf(bytes)) as Value);
  }

  put(name: string, value: unknown): void {
    this.add({ type: 'put', cf, key: bytesOf(name), value: bytesOf(JSON.stringify(value)) });
  }

  delete(name: string): void {
    this.add({ type: 'delete', cf, key: bytesOf(name) });
  }

  /** Calls `callback` as soon as all changes so far survive a crash. */
  whenSynced(callback: () => void): void {
    if (this.isWriting) this.waiting.push(callback);
    else callback();
  }

  private add(operation: WriteOperation): void {
    this.batch.push(operation);
    // If a write fails, nobody handles the rejection: no callback runs any more, and the server crashes.
    if (!this.isWriting) void this.writeAll();
  }

  private async writeAll(): Promise<void> {
    this.isWriting = true;
    await Promise.resolve(); // Lets the current event make the rest of its changes.
    while (this.batch.length > 0 || this.waiting.length > 0) {
      const batch = this.batch.splice(0);
      const callbacks = this.waiting.splice(0);
      if (batch.length > 0) await this.engine.write(batch, { sync: true });
      for (const callback of callbacks) callback();
    }
    this.isWriting = false;
  }
}
