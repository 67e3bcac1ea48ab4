/** Translates the calls of a case for further mergers, which have many ranges or many changes. */
import { MANY } from '#harness/scenario/padding';
import { EMPTY_BYTES, concatBytes } from '#kit/bytes';
import type { Change } from '#kit/changes/change';
import { encodeBytes } from '#kit/codec/memcomparable';
import type { KeyRange } from '#kit/engine';
import { quantity } from '#kit/quantity';

import { versionOf } from './compare-changes';

export interface MergerPadding {
  /** A sentence for failure messages. */
  readonly what: string;
  /** The range of the whole feed. */
  readonly feed: KeyRange;
  /** The answers that the merger gets before the case begins. */
  readonly answers: readonly (readonly [range: KeyRange, changes: readonly Change[], resolved: bigint])[];
  range(own: KeyRange): KeyRange;
  /** Translates the changes of one answer or one transaction. Ascending keys stay ascending. */
  changes(own: readonly Change[]): Change[];
}

/** Later than all timestamps of the cases. */
const FAR_AHEAD = 2n ** 62n;

/**
 * Other ranges lie before those of the case. They are far ahead, each with its own timestamp and two waiting changes.
 * @param feed the range of the case's feed. Its start becomes the end of the other ranges
 */
export function otherRanges(feed: KeyRange, count: number): MergerPadding {
  const moved = (key: Uint8Array): Uint8Array => concatBytes(Uint8Array.of(0xf0), key);
  const range = ({ start = EMPTY_BYTES, end }: KeyRange): KeyRange => ({
    start: moved(start),
    ...(end && { end: moved(end) }),
  });
  const bound = (i: number): Uint8Array => (i === count ? range(feed).start! : Uint8Array.of(i >> 8, i));
  const answers = Array.from({ length: count }, (_, i) => {
    const [key, resolved] = [bound(i), FAR_AHEAD + BigInt(i)];
    const changes = [-3n, -1n].map((age) => ({
      key,
      value: key,
      startTimestamp: FAR_AHEAD + age - 1n,
      commitTimestamp: FAR_AHEAD + age,
    }));
    return [{ start: key, end: bound(i + 1) }, changes, resolved] as const;
  });
  return {
    what: `This merger also has ${quantity(count, 'range')} far ahead, and the keys of the case begin with 0xf0.`,
    feed: { ...range(feed), start: bound(0) },
    answers,
    range,
    changes: (own) => own.map((change) => ({ ...change, key: moved(change.key) })),
  };
}

/** With more, a merger that compares each change with all waiting ones would time out. */
const COPIES_MAX = 3 * MANY;

/** The transactions also write copies of their keys. The keys are encoded, so no bound lies between two copies. */
export function otherChanges(feed: KeyRange, count: number): MergerPadding {
  const range = ({ start, end }: KeyRange): KeyRange => ({
    ...(start && { start: start.length === 0 ? start : encodeBytes(start) }),
    ...(end && { end: encodeBytes(end) }),
  });
  // The first answer with a change decides the number of its copies, so a repeated change has the same ones.
  const copies = new Map<string, number>();
  let total = 0;
  const withCopies = (change: Change, share: number): Change[] => {
    const version = versionOf(change);
    if (!copies.has(version)) {
      copies.set(version, total < COPIES_MAX && (change.value?.length ?? 0) < MANY ? share : 0);
      total += copies.get(version)!;
    }
    const key = encodeBytes(change.key);
    const keys = Array.from({ length: copies.get(version)! }, (_, i) => concatBytes(key, Uint8Array.of(i >> 8, i)));
    return [key, ...keys].map((each) => ({ ...change, key: each }));
  };
  return {
    what: `This merger gets encoded keys, and each answer has about ${quantity(count, 'copy', 'copies')} of them.`,
    feed: range(feed),
    answers: [],
    range,
    changes: (own) => own.flatMap((change) => withCopies(change, Math.ceil(count / own.length))),
  };
}
