import { confirmCommand } from '#cluster/store/confirm-command';
import { RegionAccess } from '#cluster/store/service/kv-service';
import type { Store } from '#cluster/store/store';
import type { Engine, EngineIterator, EngineSnapshot, IteratorRange, WriteBatch } from '#kit/engine';
import { RegionRefusal } from '#kit/store/region-errors';
import type { RaftRequestHeader } from '#kit/wire/raft-command';

/**
 * An `Engine` on top of the scheduler's Raft group. Every read and write goes through Raft and is tied to one term, so
 * it is refused once another leader is elected. A deposed scheduler therefore cannot write, and cannot read stale
 * state.
 *
 * All methods throw the errors of `RegionAccess`.
 */
export class GroupEngine implements Engine {
  private readonly access: RegionAccess;

  /** @param header names the region and the term */
  constructor(
    private readonly store: Store,
    private readonly header: RaftRequestHeader,
  ) {
    this.access = new RegionAccess(store);
  }

  open(): Promise<void> {
    return Promise.resolve();
  }

  close(): Promise<void> {
    return Promise.resolve();
  }

  write(batch: WriteBatch): Promise<void> {
    return this.access.write(this.header, batch);
  }

  /** Confirms with a linearizable read that this store still leads the group in this term. Rejects if it does not. */
  async confirm(): Promise<void> {
    const { reader, response } = await this.store.execute(confirmCommand(this.header));
    reader?.close();
    if (response.header?.error !== undefined) throw new RegionRefusal(response.header.error);
  }

  snapshot(): EngineSnapshot {
    return new GroupSnapshot(this.access.snapshot(this.header).then(({ reader }) => reader));
  }
}

/** Wraps the promise of a snapshot, because `Engine.snapshot` is synchronous and a read through Raft is not. */
class GroupSnapshot implements EngineSnapshot {
  constructor(private readonly opening: Promise<EngineSnapshot>) {
    // Avoid an unhandled rejection. `get` and `iterator` report the error to their callers.
    opening.catch(() => undefined);
  }

  async get(cf: string, key: Uint8Array): Promise<Uint8Array | undefined> {
    return (await this.opening).get(cf, key);
  }

  iterator(cf: string, range?: IteratorRange): EngineIterator {
    const iterator = this.opening.then((snapshot) => snapshot.iterator(cf, range));
    iterator.catch(() => undefined);
    return {
      next: async () => (await iterator).next(),
      close: () => void iterator.then((opened) => opened.close()).catch(() => undefined),
    };
  }

  close(): void {
    this.opening.then((snapshot) => snapshot.close()).catch(() => undefined);
  }
}
