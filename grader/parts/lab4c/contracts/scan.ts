import { type Clause, type Contracts, type Values, underCourseRule } from '#grader/diagnosis/contracts/contract';
import { showSafely } from '#grader/parts/lab4a/contracts/show-comparison';
import { DESCRIBES_LOCK, IGNORES_LATER_LOCK, REPORTS_LOCK, misdescribesLock } from '#grader/parts/lab4b/contracts/get';
import { checkRequest } from '#grader/parts/lab4b/contracts/requests';
import { lockIn, recordsIn } from '#grader/parts/scenarios/mvcc/read-records';
import { describeKey } from '#grader/parts/scenarios/mvcc/show-keys';
import { StoredKey } from '#grader/parts/scenarios/mvcc/stored-key';
import { describePair } from '#grader/parts/scenarios/transactions/describe-responses';
import {
  type Read,
  describeDueKey,
  findWrongPair,
  isStopped,
  isTrueOf,
  printReadApart,
} from '#grader/parts/scenarios/transactions/read-rules';
import type { PeekedReader } from '#harness/simulation/disk/peek';
import { compareBytes } from '#kit/bytes';
import { printEnds } from '#kit/print-ends';
import { printTimestamp } from '#kit/timestamp';
import type { KvPair } from '#kit/wire/kvrpc';
import type * as Scan from '#labs/lab4c/scan';

const HAS_PAIRS: Clause = {
  broken: 'answered without a list of pairs',
  hint: 'What does the response contain if the scan finds no key? Does every path return it?',
};

const HAS_ALL_KEYS: Clause = {
  broken: "skipped a key, although `kvGet` finds a value or reports a lock at the scan's timestamp",
  hint: 'Where does the scan begin, where does it continue after a key, and which keys count toward the limit?',
  exam: {
    rule: 'Up to its limit, a scan returns each key for which a get would return a value or report a lock.',
    harm: 'The transaction misses a key of its snapshot, or a lock whose transaction may still commit into it.',
  },
};

const HAS_NO_OTHERS: Clause = {
  broken: 'returned a key twice, or returned a key that does not belong in `pairs`',
  hint: 'Would `kvGet` find this key at the timestamp? Is it in the range, and have you returned it already?',
  exam: {
    rule: 'A scan returns each key once, in order, and skips a key that has no visible value at its timestamp.',
    harm: 'The transaction sees a key that is deleted, rolled back or not yet written, or sees one twice.',
    question: 'Does the result have the described key?',
  },
};

const KEEPS_LIMIT: Clause = {
  broken: "returned more pairs than the request's `limit` allows",
  hint: 'Which pairs count toward the limit, and when do you check the limit?',
};

const HAS_KEYS: Clause = {
  broken: 'returned a pair whose field `key` is missing or wrong',
  hint: 'Does each pair have its key, even a pair with an error? Is that a user key or a stored key?',
};

const HAS_VALUES: Clause = {
  broken: 'returned a wrong value for a key',
  hint: 'What would `kvGet` return for this key at the timestamp of the request?',
};

export const SCAN: Contracts<typeof Scan> = {
  kvScan(call, store, { startKey, limit, version }) {
    const given = (): string => `It scans from ${printEnds(startKey)} at ${printTimestamp(version)}, limit ${limit}.`;
    checkRequest(call, store, {
      given,
      maySkipStore: limit === 0,
      closesIterators: true,
      judge({ response, data }) {
        if (!Array.isArray(response?.pairs))
          return { clause: HAS_PAIRS, given: given(), values: { pairs: ['a list', response?.pairs] } };
        const yours = response.pairs;
        const wrong = findWrongPair(data, { startKey, limit, version }, yours, call.overlooked);
        if (wrong === undefined) return undefined;
        const { position, due } = wrong;
        const found = yours[position];
        if (due && found && isTrueOf(due, found, call.overlooked) && !isOfOtherKey(data, found)) {
          const values = { [`pairs[${position}].key`]: [due.key, found.key] } as const;
          return { clause: HAS_KEYS, given: `${given()} ${describeKey(data.tree, due.key)}`, values };
        }
        const isOverLimit = position >= limit;
        const [clause, { key }] = clauseFor(due, found, isOverLimit);
        const countsOtherwise = isOverLimit && (limit === 0 || yours.filter(({ error }) => !error).length <= limit);
        const passesLock =
          clause !== DESCRIBES_LOCK &&
          due?.key === key &&
          isStopped(due) &&
          new StoredKey(data.tree, key).hasShortcut(version);
        return {
          clause: underCourseRule(clause, passesLock ? 'everyLockStops' : 'scanLimit', passesLock || countsOtherwise),
          given: `${given()} ${describeKey(data.tree, key)}`,
          values: showPairs(yours, position, due),
        };
      },
    });
  },
};

/** Shows the wrong pair, and the right one before it. */
function showPairs(yours: readonly KvPair[], position: number, due: Read | undefined): Values {
  const [previous, found] = [position - 1, position].map((i) => showSafely(yours[i], describePair));
  const expected = due && describeDueKey(due);
  const row = due && found ? printReadApart(due, yours[position], [expected!, found]) : ([expected, found] as const);
  return {
    ...(position > 0 && { [`pairs[${position - 1}]`]: [previous, previous] as const }),
    [`pairs[${position}]`]: row,
  };
}

/** Two keys of the region can have the same value. An error names its key, so it cannot be that of another. */
function isOfOtherKey({ tree }: PeekedReader, { key, error }: KvPair): boolean {
  return !error && ArrayBuffer.isView(key) && (lockIn(tree, key) !== undefined || recordsIn(tree, key).length > 0);
}

/** Returns the clause for a wrong or missing pair, and the key that it is about. */
function clauseFor(
  expected: Read | undefined,
  yours: KvPair | undefined,
  isOverLimit: boolean,
): [Clause, Pick<KvPair, 'key'>] {
  if (expected === undefined)
    return [isOverLimit ? KEEPS_LIMIT : yours!.error ? IGNORES_LATER_LOCK : HAS_NO_OTHERS, yours!];
  const order = yours === undefined ? -1 : compareBytes(expected.key, yours.key);
  if (order > 0) return [HAS_NO_OTHERS, yours!];
  if (order < 0) return [HAS_ALL_KEYS, expected];
  if (misdescribesLock(expected, yours!.error)) return [DESCRIBES_LOCK, expected];
  return [isStopped(expected) ? REPORTS_LOCK : yours!.error ? IGNORES_LATER_LOCK : HAS_VALUES, expected];
}
