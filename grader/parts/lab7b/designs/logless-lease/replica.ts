/** All that a server keeps on disk: one record, which is overwritten. So the disk is as large as the state. */
import { bytesOf, textOf } from '#kit/bytes';
import type { Engine } from '#kit/engine';
import type { Stamp } from './messages';
import type { State } from './state';

export interface Durable {
  readonly term: number;
  readonly votedFor: number | null;
  readonly stamp: Stamp;
  readonly state: State;
}

const FAMILY = 'default';
const KEY = 'replica';

export class Replica {
  /** Changes are counted: those made, and those known to be on disk. */
  private made = 0;
  private synced = 0;
  private isWriting = false;
  private readonly waiting: { readonly change: number; readonly callback: () => void }[] = [];

  private constructor(
    private readonly engine: Engine,
    private record: Durable,
  ) {}

  static async load(engine: Engine): Promise<Replica> {
    const snapshot = engine.snapshot();
    try {
      const bytes = await snapshot.get(FAMILY, bytesOf(KEY));
      if (bytes !== undefined) return new Replica(engine, JSON.parse(textOf(bytes)) as Durable);
      const state = { values: [], receipts: [] };
      return new Replica(engine, { term: 0, votedFor: null, stamp: { term: 0, version: 0 }, state });
    } finally {
      snapshot.close();
    }
  }

  /** The record with all changes, including those that are not on disk yet. */
  get current(): Durable {
    return this.record;
  }

  update(change: Partial<Durable>): void {
    this.record = { ...this.record, ...change };
    this.made++;
    // A DiskError stays unhandled, and crashes the server.
    if (!this.isWriting) void this.write();
  }

  /** Calls `callback` when all changes up to now survive a crash. */
  whenSynced(callback: () => void): void {
    if (this.synced === this.made) callback();
    else this.waiting.push({ change: this.made, callback });
  }

  /** One write at a time, because concurrent writes take effect in any order. */
  private async write(): Promise<void> {
    this.isWriting = true;
    while (this.synced < this.made) {
      const change = this.made;
      const value = bytesOf(JSON.stringify(this.record));
      await this.engine.write([{ type: 'put', cf: FAMILY, key: bytesOf(KEY), value }], { sync: true });
      this.synced = change;
      while (this.waiting[0] !== undefined && this.waiting[0].change <= this.synced) this.waiting.shift()!.callback();
    }
    this.isWriting = false;
  }
}
