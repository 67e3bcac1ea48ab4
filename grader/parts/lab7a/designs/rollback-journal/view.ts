/** A snapshot: the directory of one moment, and a pin that keeps its pages readable. */
import { EMPTY_BYTES, compareBytes, equalBytes } from '#kit/bytes';
import { columnFamilyEnd, decodeColumnFamilyKey, encodeColumnFamilyKey } from '#kit/codec/column-family-key';
import type { KeyValue } from '#kit/engine';
import type { BackendView } from '#kit/engines/engine-backend';

import { type Leaf, decodeLeaf } from './leaf';
import { type Table, leafFor } from './table';

export function createView({ leaves, pager }: Table, onClose: () => void): BackendView {
  const pin = pager.pin();
  const read = async ({ pages }: Leaf) => decodeLeaf(pages, await pager.read(pages, pin));
  return {
    get(cf, key) {
      const wanted = encodeColumnFamilyKey(cf, key);
      const leaf = leafFor(leaves, wanted);
      return leaf && read(leaf).then((entries) => entries.find((entry) => equalBytes(entry.key, wanted))?.value);
    },
    cursor(cf, range) {
      const { isDescending } = range;
      const start = encodeColumnFamilyKey(cf, range.start ?? EMPTY_BYTES);
      const end = range.end === undefined ? columnFamilyEnd(cf) : encodeColumnFamilyKey(cf, range.end);
      const isWithin = ({ key }: KeyValue) => compareBytes(key, start) >= 0 && compareBytes(key, end) < 0;
      const remaining = leaves.entries({ start: leafFor(leaves, start)?.first ?? start, end, isDescending });
      let due = remaining.next().value;
      /** The rest of the current leaf, with the next entry last. */
      let stack: KeyValue[] = [];
      return {
        async next() {
          while (stack.length === 0 && due !== undefined) {
            stack = (await read(due[1])).filter(isWithin);
            if (!isDescending) stack.reverse();
            // Only now move on: after a failed read, the next call tries the same leaf again.
            due = remaining.next().value;
          }
          const entry = stack.pop();
          return entry && { key: decodeColumnFamilyKey(entry.key), value: entry.value };
        },
        close() {},
      };
    },
    close() {
      pager.unpin(pin);
      onClose();
    },
  };
}
