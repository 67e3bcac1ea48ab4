/** The disk has one record per key. Chosen slots are applied at once and not kept, so there is nothing to compact. */
import { bytesOf, textOf } from '#kit/bytes';
import type { Engine, WriteOperation } from '#kit/engine';
import type { KeyState, Vote } from './messages';

const FAMILY = 'default';

/** The state of a key, and the state of the acceptor in its open slot. */
export interface KeyRecord {
  readonly state: KeyState;
  readonly promised: number;
  readonly vote: Vote | null;
}

export class Storage {
  private readonly records = new Map<string, KeyRecord>();
  /** The keys whose records have changed since their last write began. */
  private readonly dirty = new Set<string>();
  private readonly callbacks: (() => void)[] = [];
  private isFlushing = false;

  constructor(private readonly engine: Engine) {}

  async load(): Promise<void> {
    const snapshot = this.engine.snapshot();
    try {
      const iterator = snapshot.iterator(FAMILY);
      for (let item = await iterator.next(); item; item = await iterator.next()) {
        this.records.set(JSON.parse(textOf(item.key)) as string, JSON.parse(textOf(item.value)) as KeyRecord);
      }
    } finally {
      snapshot.close();
    }
  }

  get(key: string): KeyRecord | undefined {
    return this.records.get(key);
  }

  set(key: string, record: KeyRecord): void {
    this.records.set(key, record);
    this.dirty.add(key);
    void this.flush();
  }

  /** Calls `callback`, after the current event, when all changes so far are durable. */
  whenDurable(callback: () => void): void {
    this.callbacks.push(callback);
    void this.flush();
  }

  /** Writes one batch at a time. If a write fails, nobody handles the rejection, and the server crashes. */
  private async flush(): Promise<void> {
    if (this.isFlushing) return;
    this.isFlushing = true;
    // Let the current event finish, so that its changes share one sync.
    await Promise.resolve();
    while (this.dirty.size > 0 || this.callbacks.length > 0) {
      const callbacks = this.callbacks.splice(0);
      const batch = [...this.dirty].map((key) => this.encode(key));
      this.dirty.clear();
      if (batch.length > 0) await this.engine.write(batch, { sync: true });
      for (const callback of callbacks) callback();
    }
    this.isFlushing = false;
  }

  private encode(key: string): WriteOperation {
    const value = bytesOf(JSON.stringify(this.records.get(key)));
    return { type: 'put', cf: FAMILY, key: bytesOf(JSON.stringify(key)), value };
  }
}
