/** The sizes that a store meets, and the writes that the tests of lab1 and lab2b put among padding. */
import { storeConfigWithDefaults } from '#cluster/store/store-config';
import { above, among, paddingUpTo } from '#harness/scenario/padding';
import { EMPTY_BYTES, bytesOf, concatBytes } from '#kit/bytes';
import { DATA_COLUMN_FAMILIES } from '#kit/column-family';
import type { WriteOperation } from '#kit/engine';

const { logEntriesLimit } = storeConfigWithDefaults({ clusterId: 1, storeId: 1, regions: [] });

/** A follower that lags more than this gets a snapshot. Otherwise one ready can bring all the entries that it lacks. */
export const READY_PADDING = paddingUpTo(above(logEntriesLimit));

/** A log can grow to twice its limit, and a compaction or a snapshot discards all of it. */
export const LOG_PADDING = paddingUpTo(above(2 * logEntriesLimit));

/** The keys of the items that matter begin with the name of their place. The names are in ascending order. */
export const PLACES = ['ahead', 'midway', 'trailing'] as const;
export type PlaceName = (typeof PLACES)[number];

/** Has the items that matter three times: side by side before and behind the fillers, and far apart between them. */
export function inAllPlaces<Item>(itemsAt: (place: PlaceName) => readonly Item[], fillers: readonly Item[]): Item[] {
  return [...itemsAt('ahead'), ...among(itemsAt('midway'), fillers, 'around'), ...itemsAt('trailing')];
}

/** Puts of different keys, which take turns through the column families. The keys begin with "f". */
export function fillerPuts(count: number): WriteOperation[] {
  return Array.from({ length: count }, (_, i) => {
    const key = Uint8Array.of(0x66, i >> 8, i & 0xff);
    return { type: 'put', cf: DATA_COLUMN_FAMILIES[i % DATA_COLUMN_FAMILIES.length]!, key, value: key.slice(1) };
  });
}

export function deleteOf({ cf, key }: WriteOperation): WriteOperation {
  return { type: 'delete', cf, key };
}

const DELETE = undefined;

/** Each row has the value of one key before the test, and then its changes. Only the last change may count. */
const HISTORIES = [
  ['old', 'new', DELETE],
  ['old', DELETE, 'new'],
  ['old', 'new', 'old'],
  ['old', 'new', 'other', 'new'],
  ['old', DELETE, 'new', DELETE],
  ['old', DELETE, ''],
  [DELETE, 'new', DELETE, 'new'],
];

/** The keys of a place differ only in a byte that is not valid in a text. */
function changesOf(place: PlaceName, step: number): WriteOperation[] {
  const cf = 'default';
  return HISTORIES.flatMap((history, i): WriteOperation[] => {
    if (step >= history.length) return [];
    const [key, value] = [concatBytes(bytesOf(place), Uint8Array.of(0x80 + i)), history[step]];
    return [value === DELETE ? { type: 'delete', cf, key } : { type: 'put', cf, key, value: bytesOf(value) }];
  });
}

/** The data that must be stored before the `rewrites`. */
export function rewrittenData(): WriteOperation[] {
  return PLACES.flatMap((place) => changesOf(place, 0));
}

/** Three steps that change the same keys. The last one also changes one of them in another column family. */
export function rewrites(place: PlaceName): [WriteOperation[], WriteOperation[], WriteOperation[]] {
  const { key } = changesOf(place, 0)[0]!;
  const inOtherFamily: WriteOperation = { type: 'put', cf: 'lock', key, value: EMPTY_BYTES };
  return [changesOf(place, 1), changesOf(place, 2), [...changesOf(place, 3), inOtherFamily]];
}
