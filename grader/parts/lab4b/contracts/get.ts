import { type Clause, type Contracts, underCourseRule } from '#grader/diagnosis/contracts/contract';
import { describeKey } from '#grader/parts/lab4a/contracts/show-keys';
import { lockIn, valueIn } from '#grader/parts/lab4a/contracts/stored-keys';
import { StoredKey } from '#grader/parts/scenarios/mvcc/stored-key';
import {
  errorFields,
  printResponses,
  sameFields,
  sameResponse,
} from '#grader/parts/scenarios/transactions/compare-responses';
import { EMPTY_BYTES } from '#kit/bytes';
import type { MemTree } from '#kit/engines/mem-tree';
import { locked } from '#kit/mvcc/key-errors';
import { printEnds } from '#kit/print-ends';
import { printTimestamp } from '#kit/timestamp';
import type { GetResponse, KeyError } from '#kit/wire/kvrpc';
import type * as Get from '#labs/lab4b/get';

import { checkRequest } from './requests';

export const REPORTS_LOCK: Clause = {
  broken: "did not report a lock that started at or before the read's timestamp",
  hint: "At which timestamps can the lock's transaction still commit? What must the client learn about the lock?",
  exam: {
    rule:
      'A lock that started at or before the read’s timestamp stops the read, because its transaction may commit into ' +
      'that snapshot.',
    harm: 'The reader misses a write that belongs to its snapshot, and a second read gives another result.',
    question: 'Does the reader get an error for this key?',
  },
};

export const DESCRIBES_LOCK: Clause = {
  broken: 'reported a lock, but with a wrong or missing field',
  hint: 'The client needs these fields to resolve the lock. How does your error differ from `locked(key, lock)`?',
};

/** Whether both errors report a lock, and their fields differ. */
export function misdescribesLock(expected: KeyError | undefined, yours: KeyError | undefined): boolean {
  return Boolean(expected?.locked && yours?.locked) && !sameFields(expected!, yours!, errorFields);
}

export const IGNORES_LATER_LOCK: Clause = {
  broken: "reported an error, although no lock started at or before the read's timestamp",
  hint: 'Can the holder of the lock commit at a timestamp that this read sees?',
  exam: {
    rule:
      'A transaction that started after the read’s timestamp cannot commit into its snapshot, so its lock is ' +
      'ignored.',
    harm: 'Readers wait for writers that cannot affect them.',
    question: 'Does the reader get an error for this key?',
  },
};

const RETURNS_VALUE: Clause = {
  broken: "did not answer with the version that is visible at the read's timestamp",
  hint: 'At which timestamp does the request read? How does the response tell a missing key from an empty value?',
};

/** What a read of one key sees. */
export function readIn(tree: MemTree, key: Uint8Array, version: bigint): GetResponse {
  const lock = lockIn(tree, key);
  const error = lock !== undefined && lock.startTimestamp <= version ? locked(key, lock) : undefined;
  const value = error === undefined ? valueIn(tree, key, version) : EMPTY_BYTES;
  return { error, value: value ?? EMPTY_BYTES, notFound: value === undefined };
}

export const GET: Contracts<typeof Get> = {
  kvGet(call, store, { key, version }) {
    const given = (): string => `It reads ${printEnds(key)} at ${printTimestamp(version)}.`;
    checkRequest(call, store, {
      given,
      maySkipStore: false,
      closesIterators: false,
      judge({ response, data: { tree } }) {
        const expected = readIn(tree, key, version);
        if (sameResponse('kvGet', expected, response, call.overlooked)) return undefined;
        const passesLock = new StoredKey(tree, key).hasShortcut(version) && !response?.error;
        const reportsLock = misdescribesLock(expected.error, response?.error)
          ? DESCRIBES_LOCK
          : underCourseRule(REPORTS_LOCK, 'everyLockStops', passesLock);
        return {
          clause: expected.error ? reportsLock : response?.error ? IGNORES_LATER_LOCK : RETURNS_VALUE,
          given: `${given()} ${describeKey(tree, key)}`,
          values: { response: printResponses('kvGet', expected, response) },
        };
      },
    });
  },
};
