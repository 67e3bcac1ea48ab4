/** Snapshots. The index is immutable, so a snapshot just has to keep the store from reusing its blocks. */
import { EMPTY_BYTES } from '#kit/bytes';
import { columnFamilyEnd, decodeColumnFamilyKey, encodeColumnFamilyKey } from '#kit/codec/column-family-key';
import type { BackendView } from '#kit/engines/engine-backend';

import { type Slot, readValue } from './blocks';
import type { Store } from './store';

export function openView(store: Store): BackendView {
  const { index, version } = store;
  store.pin(version);

  /** A read has its own pin, because the view can be closed while it is in flight. */
  function read(slot: Slot): Promise<Uint8Array> {
    store.pin(version);
    return readValue(store.files, slot).finally(() => store.unpin(version));
  }

  return {
    get(cf, key) {
      const slot = index.get(encodeColumnFamilyKey(cf, key));
      return slot && read(slot);
    },

    cursor(cf, range) {
      const start = encodeColumnFamilyKey(cf, range.start ?? EMPTY_BYTES);
      const end = range.end === undefined ? columnFamilyEnd(cf) : encodeColumnFamilyKey(cf, range.end);
      const slots = index.entries({ start, end, isDescending: range.isDescending });
      /** Stays set if its read fails, so that the next call tries it again. */
      let due: Slot | undefined;
      return {
        async next() {
          due ??= slots.next().value?.[1];
          if (due === undefined) return undefined;
          const entry = { key: decodeColumnFamilyKey(due.key), value: await read(due) };
          due = undefined;
          return entry;
        },
        close() {},
      };
    },

    close: () => store.unpin(version),
  };
}
