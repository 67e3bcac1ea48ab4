import type { RegionStatus } from '#server/supervisor/cluster-status';
import { element } from '#browser/report/element';
import { printBytes } from '#kit/bytes';
import { quantity } from '#kit/quantity';

/** The maximum number of bytes of a key that are shown. Longer keys are truncated. */
const MAX_KEY_BYTES = 60;

export function keyRange({ startKey, endKey }: RegionStatus): string {
  return (
    `from ${startKey === '' ? 'the first' : shownKey(startKey)} to ` +
    `${endKey === '' ? 'the last' : shownKey(endKey)}`
  );
}

/** The first key of a region, and the key at which the next region begins. */
export function rangeEnds({ startKey, endKey }: RegionStatus): [string, string] {
  return [startKey === '' ? 'first' : shownKey(startKey), endKey === '' ? 'last' : shownKey(endKey)];
}

/** The selected region in a sentence or two. @param silent the stores that do not answer now */
export function describeRegion(region: RegionStatus, silent: ReadonlySet<number>): (Node | string)[] {
  const { id, leader, term, bytes, stores, pending, learners, joint, lag } = region;
  const followers = stores
    .filter((store) => store !== leader)
    .map((store) => {
      if (silent.has(store)) return `store ${store} (does not answer)`;
      const entries = lag.find(({ storeId }) => storeId === store)?.entries ?? 0;
      const notes = [
        ...(learners.includes(store) ? ['learner'] : []),
        ...(pending.includes(store)
          ? ['receives its data']
          : entries > 0
            ? [`${quantity(entries, 'entry', 'entries')} behind`]
            : []),
      ];
      return notes.length === 0 ? `store ${store}` : `store ${store} (${notes.join(', ')})`;
    });
  return [
    element('strong', {}, `Region ${id}`),
    ' has the keys ',
    element('code', {}, keyRange(region)),
    bytes === null ? '. ' : `, ${Math.ceil(bytes / 1024).toLocaleString('en')} KiB. `,
    leader === null ? `No leader since term ${term}. ` : `Store ${leader} leads it in term ${term}. `,
    `${leader === null ? 'Replicas' : 'Followers'}: ${followers.join(', ') || 'none'}.`,
    joint === null
      ? ''
      : ` Joint configuration: from stores ${joint.old.join(', ')} to stores ${joint.new.join(', ')}.`,
  ];
}

function shownKey(hex: string): string {
  return printBytes(
    Uint8Array.from(hex.match(/../g) ?? [], (byte) => Number.parseInt(byte, 16)),
    MAX_KEY_BYTES,
  );
}
