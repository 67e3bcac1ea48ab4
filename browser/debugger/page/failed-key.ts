import type { Explained, KeyState, StoreState } from '#cli/debug/messages';

/** A box has room for only a few versions. So the key that explains the failure comes first in each store. */
export function withFailedKeyFirst(stores: readonly StoreState[], explained: Explained | undefined): StoreState[] {
  const failed = explained?.view.symptom.story?.versionedKey;
  const rank = ({ key }: KeyState): number => (key === failed ? 0 : 1);
  return stores.map((store) => ({ ...store, keys: store.keys.toSorted((left, right) => rank(left) - rank(right)) }));
}
