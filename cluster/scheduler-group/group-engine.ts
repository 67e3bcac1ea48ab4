import { RegionAccess } from '#cluster/store/service/region-access';
import type { Store } from '#cluster/store/store';
import type { Engine, EngineIterator, EngineSnapshot, IteratorRange, WriteBatch } from '#kit/engine';
import type { RaftRequestHeader } from '#kit/wire/raft-command';

/**
 * The replicated state of the scheduler as an engine. Every read and write goes through the log of the group, and
 * belongs to one term: if another leader was elected, it is refused. So an old scheduler changes nothing, and never
 * reads an old state.
 *
 * All methods throw what `RegionAccess` throws.
 */
export class GroupEngine implements Engine {
  private readonly access: RegionAccess;

  /** @param header names the region and the term */
  constructor(
    store: Store,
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

  /** Completes if the store still led the group in this term after the call began. */
  async confirm(): Promise<void> {
    const { reader } = await this.access.snapshot(this.header);
    reader.close();
  }

  snapshot(): EngineSnapshot {
    return new GroupSnapshot(this.access.snapshot(this.header).then(({ reader }) => reader));
  }
}

/** A snapshot that a read through the log is still opening. */
class GroupSnapshot implements EngineSnapshot {
  constructor(private readonly opening: Promise<EngineSnapshot>) {
    // Each use reports the error.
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
