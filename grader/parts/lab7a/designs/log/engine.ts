/**
 * A log with an index, like Bitcask. The log is a series of segments. The index has all keys, and the place of each
 * value. To free space, the live values of the oldest segment are appended again, and the segment is removed.
 */
import { EMPTY_BYTES, bytesOf, concatBytes, copyBytes } from '#kit/bytes';
import { columnFamilyEnd, decodeColumnFamilyKey, encodeColumnFamilyKey } from '#kit/codec/column-family-key';
import { checksum } from '#kit/design/checksum';
import type { EngineOptions, Files } from '#kit/design/files';
import { OrderedMap } from '#kit/design/ordered-map';
import type { WriteBatch } from '#kit/engine';
import type { BackendView, EngineBackend } from '#kit/engines/engine-backend';
import { TypeKVError } from '#kit/errors';

type Change = { key: Uint8Array; value?: Uint8Array };
type Place = { name: string; offset: number; length: number; sum: number };
type Segment = { name: string; size: number };

const words = (...numbers: number[]) => new Uint8Array(Uint32Array.from(numbers).buffer);
const wordAt = (bytes: Uint8Array, at: number) => new Uint32Array(copyBytes(bytes.subarray(at, at + 4)).buffer)[0]!;
const damaged = (name: string) => new TypeKVError('DiskError', `segment ${name} is damaged`);

/** A record is a checksum, a length, and changes. A change is two lengths, a key and a value. */
function encode(name: string, changes: Change[]): Uint8Array {
  const pieces = changes.map(({ key, value }) =>
    concatBytes(words(key.length, value ? value.length + 1 : 0), key, value ?? EMPTY_BYTES),
  );
  const record = new Uint8Array(pieces.reduce((sum, piece) => sum + piece.length, 8));
  let at = 8;
  for (const piece of pieces) {
    record.set(piece, at);
    at += piece.length;
  }
  record.set(words(record.length), 4);
  record.set(words(checksum(record.subarray(4), checksum(bytesOf(name)))));
  return record;
}

/** Visits the changes of all valid records, each with the offset of its value. Returns where these records end. */
function parse(name: string, bytes: Uint8Array, visit: (change: Change, offset: number) => void): number {
  let at = 0;
  while (at + 8 <= bytes.length) {
    const end = at + wordAt(bytes, at + 4);
    if (end < at + 8 || end > bytes.length) break;
    if (checksum(bytes.subarray(at + 4, end), checksum(bytesOf(name))) !== wordAt(bytes, at)) break;
    for (at += 8; at < end;) {
      const [offset, length] = [at + 8 + wordAt(bytes, at), wordAt(bytes, at + 4) - 1];
      const value = length < 0 ? undefined : bytes.subarray(offset, offset + length);
      visit({ key: copyBytes(bytes.subarray(at + 8, offset)), value }, offset);
      at = offset + Math.max(0, length);
    }
  }
  return at;
}

export function createEngine(files: Files, { memoryBytes }: EngineOptions): EngineBackend {
  return new LogEngine(files, Math.max(512, memoryBytes / 3));
}

class LogEngine implements EngineBackend {
  private index = OrderedMap.empty<Place>();
  private liveBytes = 0;
  private segments: Segment[] = [];
  /** A recovered segment takes no more records. */
  private head: Segment | undefined;
  /** Cleaned segments, the oldest first, and the views that were open at the time. */
  private readonly retired: { name: string; readers: object[] }[] = [];
  private readonly views = new Set<object>();
  private queue: Promise<void> = Promise.resolve();
  private isOpen = false;

  constructor(
    private readonly files: Files,
    private readonly segmentBytes: number,
  ) {}

  async open(): Promise<void> {
    [this.index, this.liveBytes] = [OrderedMap.empty(), 0];
    await this.files.syncDirectory();
    this.segments = (await this.files.list()).map((file) => ({ ...file })).sort((a, b) => +a.name - +b.name);
    for (const segment of this.segments) {
      const end = this.apply(segment.name, 0, await this.files.read(segment.name, 0, segment.size));
      if (segment === this.segments.at(-1)) {
        if (end < segment.size) await this.files.truncate(segment.name, (segment.size = end));
        await this.files.sync(segment.name);
      } else if (end < segment.size) throw damaged(segment.name);
    }
    this.isOpen = true;
  }

  /** After a failure the queue stays rejected, so all later writes fail. */
  write(batch: WriteBatch, sync: boolean): Promise<void> {
    const changes = batch.map((change) => ({
      key: encodeColumnFamilyKey(change.cf, change.key),
      value: change.type === 'put' ? copyBytes(change.value) : undefined,
    }));
    return (this.queue = this.queue.then(async () => {
      await this.clean();
      await this.append(changes, sync);
    }));
  }

  view(): BackendView {
    const { index } = this;
    const view: BackendView = {
      get: (cf, key) => {
        const place = index.get(encodeColumnFamilyKey(cf, key));
        return place && this.read(place);
      },
      cursor: (cf, { start = EMPTY_BYTES, end, isDescending }) => {
        const bound = end ? encodeColumnFamilyKey(cf, end) : columnFamilyEnd(cf);
        const entries = index.entries({ start: encodeColumnFamilyKey(cf, start), end: bound, isDescending });
        let due = entries.next().value;
        const next = async () => {
          const entry = due && { key: decodeColumnFamilyKey(due[0]), value: await this.read(due[1]) };
          // Advance only after the read, so that a failed read skips no entry.
          due = entries.next().value;
          return entry;
        };
        return { next, close: () => undefined };
      },
      close: () => void this.views.delete(view),
    };
    this.views.add(view);
    return view;
  }

  /** Ends with an empty segment: then damage cannot look like a torn write. */
  async close(): Promise<void> {
    if (!this.isOpen) return;
    await this.queue;
    await this.removeRetired();
    if (this.segments.at(-1)?.size) await this.beginSegment();
  }

  private async read({ name, offset, length, sum }: Place): Promise<Uint8Array> {
    const value = await this.files.read(name, offset, length);
    if (checksum(value) !== sum) throw damaged(name);
    return copyBytes(value);
  }

  private apply(name: string, base: number, records: Uint8Array): number {
    return parse(name, records, ({ key, value }, offset) => {
      const old = this.index.get(key);
      if (old) this.liveBytes -= 16 + key.length + old.length;
      if (value) this.liveBytes += 16 + key.length + value.length;
      const place = value && { name, offset: base + offset, length: value.length, sum: checksum(value) };
      this.index = place ? this.index.set(key, place) : this.index.delete(key);
    });
  }

  private async beginSegment(): Promise<Segment> {
    if (this.head) await this.files.sync(this.head.name);
    const segment = { name: String(Number(this.segments.at(-1)?.name ?? 0) + 1), size: 0 };
    await this.files.create(segment.name);
    await this.files.syncDirectory();
    this.segments.push(segment);
    return (this.head = segment);
  }

  private async append(changes: Change[], sync: boolean): Promise<void> {
    const head = this.head && this.head.size < this.segmentBytes ? this.head : await this.beginSegment();
    const record = encode(head.name, changes);
    await this.files.write(head.name, head.size, record);
    if (sync) await this.files.sync(head.name);
    head.size += this.apply(head.name, head.size, record);
  }

  private async clean(): Promise<void> {
    const usedBytes = () => this.segments.reduce((sum, { size }) => sum + size + 16, 0);
    for (let left = this.segments.length; left > 1 && usedBytes() > 2 * (this.liveBytes + this.segmentBytes); left--) {
      const { name, size } = this.segments[0]!;
      const live: Change[] = [];
      const end = parse(name, await this.files.read(name, 0, size), (change, offset) => {
        const place = this.index.get(change.key);
        if (place?.name === name && place.offset === offset) live.push(change);
      });
      if (end < size) throw damaged(name);
      await this.append(live, true);
      this.segments.shift();
      this.retired.push({ name, readers: [...this.views] });
      await this.removeRetired();
    }
    await this.removeRetired();
  }

  /** Cleaning drops deletions, so no older segment may come back: the removals are durable in their order. */
  private async removeRetired(): Promise<void> {
    while (this.retired[0]?.readers.every((view) => !this.views.has(view))) {
      await this.files.remove(this.retired.shift()!.name);
      await this.files.syncDirectory();
    }
  }
}
