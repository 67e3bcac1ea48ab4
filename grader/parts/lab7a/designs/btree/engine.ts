/** A copy-on-write B+ tree without a log or a cache, like CouchDB's. A compaction copies the tree to the next file. */
import { EMPTY_BYTES, concatBytes, copyBytes } from '#kit/bytes';
import { columnFamilyEnd, decodeColumnFamilyKey, encodeColumnFamilyKey } from '#kit/codec/column-family-key';
import type { EngineOptions, Files } from '#kit/design/files';
import type { KeyValue, WriteBatch } from '#kit/engine';
import type { BackendView, EngineBackend } from '#kit/engines/engine-backend';

import { type Item, TreeFile, bytesBelow } from './tree-file';

export function createEngine(files: Files, { memoryBytes }: EngineOptions): EngineBackend {
  return new TreeEngine(files, memoryBytes / 4);
}

class TreeEngine implements EngineBackend {
  private file!: TreeFile;
  private root = EMPTY_BYTES;
  private isDirty = false;
  private obsolete: TreeFile[] = [];
  private queue: Promise<void> = Promise.resolve();

  constructor(
    private readonly files: Files,
    private readonly bufferBytes: number,
  ) {}

  async open(): Promise<void> {
    await this.files.syncDirectory();
    const names = (await this.files.list()).map(({ name }) => name);
    const newest = String(Math.max(0, ...names.map((name) => Number(name) || 0)));
    for (const name of names) if (name !== newest) await this.files.remove(name);
    if (newest === '0') return this.build('1', []);
    this.file = new TreeFile(this.files, newest, this.bufferBytes);
    this.root = await this.file.recover();
  }

  /** After a failure the queue stays rejected, so all later writes fail. */
  write(batch: WriteBatch, sync: boolean): Promise<void> {
    const changes = batch.map((change) => ({
      key: encodeColumnFamilyKey(change.cf, change.key),
      value: change.type === 'put' ? copyBytes(change.value) : undefined,
    }));
    return (this.queue = this.queue.then(async () => {
      if (this.file.size > 2 * bytesBelow(this.root) + 16_384) {
        const old = this.file;
        await this.build(String(Number(old.name) + 1), old.scan(this.root, EMPTY_BYTES, Uint8Array.of(255)));
        this.obsolete.push(old);
      }
      await this.removeObsolete();
      const root = await this.file.update(this.root, changes);
      if (sync) await this.file.commit(root);
      [this.root, this.isDirty] = [root, !sync];
    }));
  }

  view(): BackendView {
    const { file, root } = this;
    file.readers++;
    return {
      get: async (cf, key) => {
        const start = encodeColumnFamilyKey(cf, key);
        const first = await file.scan(root, start, concatBytes(start, Uint8Array.of(0))).next();
        return first.done ? undefined : copyBytes(first.value.value);
      },
      cursor: (cf, { start = EMPTY_BYTES, end, isDescending }) => {
        const bound = end ? encodeColumnFamilyKey(cf, end) : columnFamilyEnd(cf);
        const items = file.scan(root, encodeColumnFamilyKey(cf, start), bound, isDescending);
        // A generator that has thrown seems to be at its end, so a failure must stay.
        let last: Promise<KeyValue | undefined> = Promise.resolve(undefined);
        const step = async () => {
          const item = await items.next();
          return item.done
            ? undefined
            : { key: decodeColumnFamilyKey(item.value.key), value: copyBytes(item.value.value) };
        };
        return { next: () => (last = last.then(step)), close: () => undefined };
      },
      close: () => void file.readers--,
    };
  }

  async close(): Promise<void> {
    await this.queue;
    if (this.isDirty) await this.file.commit(this.root);
    await this.removeObsolete();
  }

  private async build(name: string, items: AsyncIterable<Item> | Item[]): Promise<void> {
    const file = new TreeFile(this.files, `${name}.new`, this.bufferBytes);
    await this.files.create(file.name);
    const root = await file.load(items);
    await file.commit(root);
    await this.files.rename(file.name, name);
    await this.files.syncDirectory();
    file.name = name;
    [this.file, this.root] = [file, root];
  }

  private async removeObsolete(): Promise<void> {
    const unused = this.obsolete.filter(({ readers }) => readers === 0);
    this.obsolete = this.obsolete.filter((file) => !unused.includes(file));
    for (const { name } of unused) await this.files.remove(name);
  }
}
