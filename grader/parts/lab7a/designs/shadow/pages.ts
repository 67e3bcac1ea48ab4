/** The bytes of leaves, branches and root slots. A pointer has the checksum of the page that it points to. */
import { checksum } from '#kit/design/checksum';

export interface Entry {
  key: Uint8Array;
  value: Uint8Array;
}

/** A page. Branches stay in memory, and leaves are read at each use. `key` is the smallest key below the page. */
export interface Page {
  key: Uint8Array;
  height: number;
  /** The first sector; -1 for a branch that was not written yet. */
  at: number;
  length: number;
  crc: number;
  /** The first version of the tree that has this page. */
  born: number;
  children: Page[];
}

export interface Slot {
  generation: number;
  root: Page | undefined;
}

export const SLOT_BYTES = 32;
const MAGIC = 0x434f5731;

const viewOf = (bytes: Uint8Array) => new DataView(bytes.buffer, bytes.byteOffset, bytes.byteLength);

export const entryBytes = (entry: Entry) => 8 + entry.key.length + entry.value.length;
export const pointerBytes = (page: Page) => 20 + page.key.length;

export function encodeEntries(entries: readonly Entry[]): Uint8Array {
  const bytes = new Uint8Array(entries.reduce((sum, entry) => sum + entryBytes(entry), 0));
  const view = viewOf(bytes);
  let at = 0;
  for (const { key, value } of entries) {
    view.setUint32(at, key.length);
    view.setUint32(at + 4, value.length);
    bytes.set(key, at + 8);
    bytes.set(value, at + 8 + key.length);
    at += 8 + key.length + value.length;
  }
  return bytes;
}

export function decodeEntries(bytes: Uint8Array): Entry[] {
  const view = viewOf(bytes);
  const entries: Entry[] = [];
  for (let at = 0; at < bytes.length;) {
    const middle = at + 8 + view.getUint32(at);
    const end = middle + view.getUint32(at + 4);
    entries.push({ key: bytes.subarray(at + 8, middle), value: bytes.subarray(middle, end) });
    at = end;
  }
  return entries;
}

export function encodeBranch(children: readonly Page[]): Uint8Array {
  return encodeEntries(
    children.map(({ key, at, length, crc }) => {
      const value = new Uint8Array(12);
      [at, length, crc].forEach((number, index) => viewOf(value).setUint32(4 * index, number));
      return { key, value };
    }),
  );
}

export function decodeBranch(bytes: Uint8Array, height: number): Page[] {
  return decodeEntries(bytes).map(({ key, value }) => {
    const view = viewOf(value);
    const [at, length, crc] = [view.getUint32(0), view.getUint32(4), view.getUint32(8)];
    return { key, height, at, length, crc, born: 0, children: [] };
  });
}

export function encodeSlot({ generation, root }: Slot): Uint8Array {
  const bytes = new Uint8Array(SLOT_BYTES);
  const view = viewOf(bytes);
  view.setFloat64(4, generation);
  [root?.at, root?.length, root?.crc, root?.height].forEach((number, index) =>
    view.setUint32(12 + 4 * index, number ?? 0),
  );
  view.setUint32(0, checksum(bytes.subarray(4), MAGIC));
  return bytes;
}

export function decodeSlot(bytes: Uint8Array): Slot | undefined {
  if (bytes.length < SLOT_BYTES) return undefined;
  const view = viewOf(bytes);
  if (view.getUint32(0) !== checksum(bytes.subarray(4), MAGIC)) return undefined;
  const [at, length, crc, height] = [view.getUint32(12), view.getUint32(16), view.getUint32(20), view.getUint32(24)];
  const root = length === 0 ? undefined : { key: new Uint8Array(0), height, at, length, crc, born: 0, children: [] };
  return { generation: view.getFloat64(4), root };
}
