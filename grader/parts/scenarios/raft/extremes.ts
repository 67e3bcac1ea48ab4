/** The inputs of the further cases with a very long log, and with numbers that are equal in their lower 32 bits. */
import { isSameEntry } from '#harness/checkers/raft/node-view';
import { checkSame } from '#harness/scenario/check';
import type { Setting } from '#harness/scenario/settings';
import type { Property } from '#harness/verdict/property';
import type { DescribeSubject } from '#harness/verdict/subject';
import { MAX_BATCH_BYTES } from '#kit/limits';
import { quantity } from '#kit/quantity';
import { MemoryRaftStorage } from '#kit/raft/storage';
import type { Entry } from '#kit/wire/raft';

export const CONGRUENT_NUMBERS: Setting<boolean> = {
  name: 'congruentNumbers',
  meaning:
    'Whether a test has a further case with ids, indexes or terms that are equal modulo 2^32, or with 71 members.',
  default: false,
  values: [false, true],
};

/** The number of repetitions of a failure that takes many inputs each time. It is above 2^12. */
export const SLOW_REPETITIONS_MAX = 4_400;

/** Numbers that differ by a multiple of this are equal in their lower 32 bits. */
export const MODULUS = 2 ** 32;

/** A majority of the larger group has more than 32 members. */
export const GROUP_SIZES = [5, 71] as const;

/** Ascending ids from 1 on. From the fourth on, their order as texts is wrong. */
export function congruentIds(count: number): number[] {
  return Array.from({ length: count }, (_, i) => 1 + i * MODULUS);
}

/** Bytes whose period is a prime, so that a piece at the wrong position differs. */
export function patternedBytes(length: number): Uint8Array {
  const period = 251;
  const bytes = new Uint8Array(length);
  for (let i = 0; i < Math.min(period, length); i++) bytes[i] = i + 1;
  for (let filled = period; filled < length; filled *= 2) bytes.copyWithin(filled, 0, filled);
  return bytes;
}

let largest: Uint8Array | undefined;

/** The data of a large entry. All callers get views of one buffer, so they cost nothing. */
export function largeData(length = MAX_BATCH_BYTES): Uint8Array {
  largest ??= patternedBytes(MAX_BATCH_BYTES);
  return length >= largest.length ? largest : largest.subarray(0, length);
}

/** The storage of a member of the group of nodes 1, 2 and 3, in the term of its last entry. */
export function storageOfLog(entries: readonly Entry[], commit = 0): MemoryRaftStorage {
  const storage = new MemoryRaftStorage();
  storage.setMembers([1, 2, 3]);
  storage.append(entries);
  storage.setHardState({ term: entries.at(-1)!.term, vote: 0, commit });
  return storage;
}

/** Compares two long lists quickly, and shows only the first entry that differs. */
export function checkManyEntries(
  found: readonly Entry[],
  expected: readonly Entry[],
  property: Property,
  what: string,
  about?: DescribeSubject,
): void {
  const at = commonPrefixLength(found, expected);
  checkSame(found[at], expected[at], property, {
    print: (entry) => (entry === undefined ? 'none' : `${entry.index}@${entry.term}`),
    message: (wanted, yours) =>
      `${what}: expected ${quantity(expected.length, 'entry', 'entries')}, with ${wanted} at position ${at}; ` +
      `found ${found.length}, with ${yours} there.`,
    about,
  });
}

/** The number of entries at the beginning of two lists that are equal. */
export function commonPrefixLength(found: readonly Entry[], expected: readonly Entry[]): number {
  const at = expected.findIndex((entry, i) => found[i]?.index !== entry.index || !isSameEntry(found[i], entry));
  return at === -1 ? expected.length : at;
}

/** Timeouts at the ends of their ranges. A group may make no progress with them, so they suit only a single node. */
export const EXTREME_TIMEOUTS = [
  { electionTicks: 2, heartbeatTicks: 1 },
  { electionTicks: 12, heartbeatTicks: 11 },
  { electionTicks: 1_000, heartbeatTicks: 999 },
  { electionTicks: 300, heartbeatTicks: 1 },
] as const;
