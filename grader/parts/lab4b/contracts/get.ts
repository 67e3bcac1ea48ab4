import { type Clause, type Contracts, underCourseRule } from '#grader/diagnosis/contracts/contract';
import { describeKey } from '#grader/parts/scenarios/mvcc/show-keys';
import { StoredKey } from '#grader/parts/scenarios/mvcc/stored-key';
import { type Read, isStopped, namesLock, objectToGet } from '#grader/parts/scenarios/transactions/read-rules';
import { printEnds } from '#kit/print-ends';
import { printTimestamp } from '#kit/timestamp';
import type { KeyError } from '#kit/wire/kvrpc';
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

/** Whether the error reports the lock that stops the read, but with wrong fields. */
export function misdescribesLock(read: Read, yours: KeyError | undefined): boolean {
  return isStopped(read) && Boolean(yours?.locked) && !namesLock(read, yours);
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

export const GET: Contracts<typeof Get> = {
  kvGet(call, store, { key, version }) {
    const given = (): string => `It reads ${printEnds(key)} at ${printTimestamp(version)}.`;
    checkRequest(call, store, {
      given,
      maySkipStore: false,
      closesIterators: false,
      judge({ response, data: { tree } }) {
        const read = { tree, key, version };
        const objection = objectToGet(read, response, call.overlooked);
        if (objection === undefined) return undefined;
        const passesLock = new StoredKey(tree, key).hasShortcut(version) && !response?.error;
        const reportsLock = misdescribesLock(read, response?.error)
          ? DESCRIBES_LOCK
          : underCourseRule(REPORTS_LOCK, 'everyLockStops', passesLock);
        return {
          clause: isStopped(read) ? reportsLock : response?.error ? IGNORES_LATER_LOCK : RETURNS_VALUE,
          given: `${given()} ${describeKey(tree, key)}`,
          values: { response: objection },
        };
      },
    });
  },
};
