import { paper } from '#grader/parts/scenarios/references';
import { checkSame } from '#harness/scenario/check';
import type { Property } from '#harness/verdict/property';
import { describeHardState } from '#harness/trace/describe-ready';
import type { DescribeSubject } from '#harness/verdict/subject';
import { bytesOf } from '#kit/bytes';
import { makeEntry } from '#kit/raft/message';
import type { Ready } from '#kit/raft/ready';
import type { Entry, HardState } from '#kit/wire/raft';

import { areSameEntries, printPositions } from './read-log';

export const READY = 'ready';

/** A ready may stop after this many committed entries, or before their data exceed the bytes. */
export const COMMITTED_PER_READY_MIN = 64;
export const COMMITTED_BYTES_PER_READY_MIN = 1_000_000;

/** Shared by the tests of `ready` and `advance` on one node. */
export const READY_TEST = {
  points: 1,
  seeds: 1,
  recordsName: true,
  references: paper('figure 2'),
  docsAnchor: 'ready',
} as const;

/** Entries of one term, from index `from` to `to`. */
export function entries(term: number, from: number, to: number): Entry[] {
  return Array.from({ length: to - from + 1 }, (_, i) =>
    makeEntry(term, from + i, bytesOf(`${from + i} of term ${term}`)),
  );
}

export function toPersist(readies: readonly Ready[]): Entry[] {
  return readies.flatMap((ready) => ready.entries);
}

export function toApply(readies: readonly Ready[]): Entry[] {
  return readies.flatMap((ready) => ready.committedEntries);
}

/** Checks which entries are handed out, and that they have all of their fields. */
export function expectEntries(
  actual: readonly Entry[],
  expected: readonly Entry[],
  what: string,
  property: Property = READY,
  about?: DescribeSubject,
): void {
  if (areSameEntries(actual, expected)) return;
  checkSame(actual, expected, property, {
    print: printPositions,
    message: (wanted, found) => `${what}: expected entries ${wanted}, found ${found}.`,
    about,
  });
}

export function expectHardState(actual: HardState | undefined, expected: HardState | undefined, when: string): void {
  checkSame(actual, expected, READY, {
    print: describeHardState,
    message: (wanted, found) => `${when}. Expected the ready to have the hard state ${wanted}, found ${found}.`,
  });
}
