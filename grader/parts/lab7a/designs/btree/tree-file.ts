/** A copy-on-write B+ tree in a file that only grows. The first sector points to the root. Pointers have checksums. */
import { EMPTY_BYTES, compareBytes, copyBytes, equalBytes } from '#kit/bytes';
import { checksum } from '#kit/design/checksum';
import { type Files, SECTOR_BYTES } from '#kit/design/files';
import { TypeKVError } from '#kit/errors';

/** In a branch, the key is the smallest key of a child, and the value is the pointer to it. */
export type Item = { key: Uint8Array; value: Uint8Array };
export type Change = { key: Uint8Array; value: Uint8Array | undefined };
type Node = { height: number; items: Item[] };

const NODE_BYTES = 768;
const HEADER_BYTES = 20;
const pack = (...numbers: number[]) => new Uint8Array(Uint32Array.from(numbers).buffer);
const unpack = (bytes: Uint8Array) => new Uint32Array(copyBytes(bytes).buffer);
const sizeOf = (items: Item[]) => items.reduce((sum, { key, value }) => sum + 8 + key.length + value.length, 1);
const isValidHeader = (bytes: Uint8Array) =>
  bytes.length === HEADER_BYTES && checksum(bytes.subarray(0, 16)) === unpack(bytes)[4];
/** A pointer has the offset, length and checksum of a node, and the bytes of its whole subtree. */
export const bytesBelow = (pointer: Uint8Array): number => unpack(pointer)[3]!;

export class TreeFile {
  /** The end of the nodes, with those that are not written yet. */
  size = SECTOR_BYTES;
  readers = 0;
  private pending: Uint8Array[] = [];
  private pendingBytes = 0;

  constructor(
    private readonly files: Files,
    public name: string,
    private readonly bufferBytes: number,
  ) {}

  async recover(): Promise<Uint8Array> {
    const both = await this.files.read(this.name, 0, 2 * HEADER_BYTES);
    const [first, second] = [both.subarray(0, HEADER_BYTES), both.subarray(HEADER_BYTES)];
    const header = [first, second].find(isValidHeader);
    if (header === undefined) throw this.damaged();
    // The next commit can tear the first copy, so the second must not be older.
    if (!equalBytes(header, second)) await this.files.write(this.name, HEADER_BYTES, header);
    // If only the process has ended, the header may not be durable yet.
    await this.files.sync(this.name);
    // The root is the last node that matters.
    this.size = unpack(header)[0]! + unpack(header)[1]!;
    return header.subarray(0, 16);
  }

  /** A crash cannot tear the header, which lies in one sector. But a failed write can, so there are two copies. */
  async commit(root: Uint8Array): Promise<void> {
    await this.files.sync(this.name);
    for (const at of [0, HEADER_BYTES]) await this.files.write(this.name, at, pack(...unpack(root), checksum(root)));
    await this.files.sync(this.name);
  }

  /** The items in `[start, end)`. */
  async *scan(pointer: Uint8Array, start: Uint8Array, end: Uint8Array, isDescending = false): AsyncGenerator<Item> {
    const { height, items } = await this.read(pointer);
    const wanted = items.filter(({ key }, i) => {
      if (compareBytes(key, end) >= 0) return false;
      return height === 0 ? compareBytes(key, start) >= 0 : !items[i + 1] || compareBytes(items[i + 1]!.key, start) > 0;
    });
    for (const item of isDescending ? wanted.reverse() : wanted) {
      if (height === 0) yield item;
      else yield* this.scan(item.value, start, end, isDescending);
    }
  }

  /** Applies changes in their order, and returns the new root. */
  async update(root: Uint8Array, changes: Change[]): Promise<Uint8Array> {
    return this.finish(await this.change(root, changes));
  }

  /** Builds a dense tree from sorted items, with one unfinished node per level in memory. */
  async load(items: AsyncIterable<Item> | Item[]): Promise<Uint8Array> {
    const levels: Item[][] = [[]];
    const raise = async (height: number) =>
      (levels[height + 1] ??= []).push(await this.append({ height, items: levels[height]!.splice(0) }));
    for await (const item of items) {
      levels[0]!.push(item);
      for (let h = 0; levels[h]!.length >= 2 && sizeOf(levels[h]!) >= NODE_BYTES; h++) await raise(h);
    }
    for (let h = 0; h < levels.length - 1; h++) if (levels[h]!.length > 0) await raise(h);
    return this.finish({ height: levels.length - 1, items: levels.at(-1)! });
  }

  private async finish(top: Node): Promise<Uint8Array> {
    let pointers = await this.split(top);
    for (let height = top.height + 1; pointers.length > 1; height++)
      pointers = await this.split({ height, items: pointers });
    const root = pointers[0] ?? (await this.append({ height: 0, items: [] }));
    await this.flush();
    return root.value;
  }

  private async change(pointer: Uint8Array, changes: Change[]): Promise<Node> {
    const { height, items } = await this.read(pointer);
    let result: Item[] = height === 0 ? items : [];
    if (height === 0) {
      for (const { key, value } of changes) {
        result = result.filter((item) => compareBytes(item.key, key) !== 0);
        if (value) result.push({ key, value });
      }
      return { height, items: result.sort((left, right) => compareBytes(left.key, right.key)) };
    }
    for (const [i, item] of items.entries()) {
      const next = items[i + 1];
      const own = changes.filter(
        ({ key }) => (i === 0 || compareBytes(key, item.key) >= 0) && (!next || compareBytes(key, next.key) < 0),
      );
      result = result.concat(own.length === 0 ? [item] : await this.split(await this.change(item.value, own)));
    }
    return { height, items: result };
  }

  /** Stores the items as nodes of similar size. An empty node disappears; small ones stay until the next compaction. */
  private async split({ height, items }: Node): Promise<Item[]> {
    const count = Math.max(2, Math.ceil(items.length / Math.ceil(sizeOf(items) / (1.5 * NODE_BYTES))));
    const pointers: Item[] = [];
    for (let i = 0; i < items.length; i += count)
      pointers.push(await this.append({ height, items: items.slice(i, i + count) }));
    return pointers;
  }

  private async append({ height, items }: Node): Promise<Item> {
    const bytes = new Uint8Array(sizeOf(items));
    const view = new DataView(bytes.buffer);
    bytes[0] = height;
    let at = 1;
    for (const piece of items.flatMap(({ key, value }) => [key, value])) {
      view.setUint32(at, piece.length);
      bytes.set(piece, at + 4);
      at += 4 + piece.length;
    }
    const below = height === 0 ? 0 : items.reduce((sum, { value }) => sum + bytesBelow(value), 0);
    const pointer = pack(this.size, bytes.length, checksum(bytes), below + bytes.length);
    this.pending.push(bytes);
    this.pendingBytes += bytes.length;
    this.size += bytes.length;
    if (this.pendingBytes >= this.bufferBytes) await this.flush();
    return { key: copyBytes(items[0]?.key ?? EMPTY_BYTES), value: pointer };
  }

  private async flush(): Promise<void> {
    const bytes = new Uint8Array(this.pendingBytes);
    let at = 0;
    for (const node of this.pending) {
      bytes.set(node, at);
      at += node.length;
    }
    [this.pending, this.pendingBytes] = [[], 0];
    if (bytes.length > 0) await this.files.write(this.name, this.size - bytes.length, bytes);
  }

  private async read(pointer: Uint8Array): Promise<Node> {
    const [offset, length, sum] = unpack(pointer);
    const bytes = await this.files.read(this.name, offset!, length!);
    if (checksum(bytes) !== sum) throw this.damaged();
    const view = new DataView(bytes.buffer, bytes.byteOffset);
    let at = 1;
    const piece = () => bytes.subarray(at + 4, (at += 4 + view.getUint32(at)));
    const items: Item[] = [];
    while (at < bytes.length) items.push({ key: piece(), value: piece() });
    return { height: bytes[0]!, items };
  }

  private damaged(): TypeKVError {
    return new TypeKVError('DiskError', `${this.name} is damaged`);
  }
}
