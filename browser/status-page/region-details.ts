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
  const { id, leader, term, bytes, stores, joint } = region;
  const size = bytes === null ? '' : `, ${Math.ceil(bytes / 1024).toLocaleString('en')} KiB`;
  const leadership = leader === null ? `No leader since term ${term}. ` : `Store ${leader} leads it in term ${term}. `;

  const followers = stores.filter((store) => store !== leader).map((store) => describeFollower(store, region, silent));
  const followersTitle = leader === null ? 'Replicas' : 'Followers';
  const followersList = followers.length === 0 ? 'none' : followers.join(', ');

  return [
    element('strong', {}, `Region ${id}`),
    ' has the keys ',
    element('code', {}, keyRange(region)),
    `${size}. `,
    leadership,
    `${followersTitle}: ${followersList}.`,
    describeJoint(joint),
  ];
}

function describeFollower(
  store: number,
  { learners, pending, lag, stalled = [], returning = [], unheard = [] }: RegionStatus,
  silent: ReadonlySet<number>,
): string {
  if (silent.has(store)) return `store ${store} (does not answer)`;
  if (unheard.includes(store)) return `store ${store} (has not answered this leader yet)`;
  const entriesBehind = lag.find(({ storeId }) => storeId === store)?.entries ?? 0;
  const notes: string[] = [];
  if (learners.includes(store)) notes.push('learner');
  if (stalled.includes(store)) notes.push('makes no progress');
  else if (pending.includes(store)) notes.push('receives its data');
  else if (returning.includes(store)) notes.push('catching up');
  else if (entriesBehind > 0) notes.push(`${quantity(entriesBehind, 'entry', 'entries')} behind`);
  return notes.length === 0 ? `store ${store}` : `store ${store} (${notes.join(', ')})`;
}

function describeJoint(joint: RegionStatus['joint']): string {
  if (joint === null) return '';
  return ` Joint configuration: from stores ${joint.old.join(', ')} to stores ${joint.new.join(', ')}.`;
}

function shownKey(hex: string): string {
  return printBytes(
    Uint8Array.from(hex.match(/../g) ?? [], (byte) => Number.parseInt(byte, 16)),
    MAX_KEY_BYTES,
  );
}
