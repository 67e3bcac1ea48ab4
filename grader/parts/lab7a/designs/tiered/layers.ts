/** Reading from the memtable and the runs together. In each list of layers, the newest comes first. */
import { EMPTY_BYTES, compareBytes, copyBytes, equalBytes } from '#kit/bytes';
import { columnFamilyEnd, decodeColumnFamilyKey, encodeColumnFamilyKey } from '#kit/codec/column-family-key';
import type { OrderedMap } from '#kit/design/ordered-map';
import type { IteratorRange } from '#kit/engine';
import type { BackendCursor } from '#kit/engines/engine-backend';

import type { Location } from './run';

/** A value in the memtable, or the location of a value in a run. */
export type Stored = Uint8Array | Location;
/** `null` is a tombstone. */
export type Layer = Pick<OrderedMap<Stored | null>, 'get' | 'entries'>;

export function lookUp(layers: readonly Layer[], key: Uint8Array): Stored | undefined {
  for (const layer of layers) {
    const stored = layer.get(key);
    if (stored !== undefined) return stored ?? undefined;
  }
  return undefined;
}

/** Returns a copy of the value. */
export async function readValue(stored: Stored): Promise<Uint8Array> {
  if (!('run' in stored)) return copyBytes(stored);
  return stored.run.verify(stored, copyBytes(await stored.run.read(stored.offset, stored.length)));
}

/** The newest entry of each key in the range, including tombstones. */
export function* mergeLayers(
  layers: readonly Layer[],
  range: IteratorRange = {},
): Generator<[key: Uint8Array, stored: Stored | null], undefined> {
  const direction = range.isDescending === true ? -1 : 1;
  const sources = layers.map((layer) => layer.entries(range));
  const heads = sources.map((source) => source.next().value);
  for (;;) {
    let best: (typeof heads)[number];
    for (const head of heads)
      if (head !== undefined && (best === undefined || direction * compareBytes(head[0], best[0]) < 0)) best = head;
    if (best === undefined) return;
    yield best;
    for (const [i, head] of heads.entries())
      if (head !== undefined && equalBytes(head[0], best[0])) heads[i] = sources[i]!.next().value;
  }
}

export function openCursor(layers: readonly Layer[], cf: string, range: IteratorRange): BackendCursor {
  const entries = mergeLayers(layers, {
    start: encodeColumnFamilyKey(cf, range.start ?? EMPTY_BYTES),
    end: range.end === undefined ? columnFamilyEnd(cf) : encodeColumnFamilyKey(cf, range.end),
    isDescending: range.isDescending,
  });
  let due = entries.next().value;
  return {
    async next() {
      while (due !== undefined) {
        const [key, stored] = due;
        const value = stored === null ? undefined : await readValue(stored);
        due = entries.next().value;
        if (value !== undefined) return { key: decodeColumnFamilyKey(key), value };
      }
      return undefined;
    },
    close() {},
  };
}
