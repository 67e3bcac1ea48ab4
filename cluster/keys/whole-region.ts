import { EMPTY_BYTES } from '#kit/bytes';
import type { Region } from '#kit/wire/meta';

/**
 * The single region of lab2: it covers all keys and has one peer per store. The stores have the ids 1 to `stores`, and
 * each peer has the id of its store.
 */
export function wholeRegion(stores: number): Region {
  const peers = Array.from({ length: stores }, (_, i) => ({ id: i + 1, storeId: i + 1 }));
  return { id: 1, startKey: EMPTY_BYTES, endKey: EMPTY_BYTES, regionEpoch: { confVer: 1, version: 1 }, peers };
}
