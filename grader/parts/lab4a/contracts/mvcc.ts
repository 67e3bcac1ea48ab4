import { blame } from '#grader/diagnosis/contracts/breach';
import type { Call, Clause, Contracts, Values } from '#grader/diagnosis/contracts/contract';
import { lockIn, recordsIn, valueIn } from '#grader/parts/scenarios/mvcc/read-records';
import { describeKey, showLock, showRecord, showWrite } from '#grader/parts/scenarios/mvcc/show-keys';
import { equalValues, printBoth } from '#harness/checkers/difference';
import { attempt } from '#harness/trace/attempt';
import { printBytes } from '#kit/bytes';
import type { WriteOperation } from '#kit/engine';
import type { MemTree } from '#kit/engines/mem-tree';
import { describeMvccKey } from '#kit/mvcc/describe-mvcc';
import { decodeUserKey, decodeVersionKey, lockKey, versionKey } from '#kit/mvcc/keys';
import { decodeLock, encodeLock } from '#kit/mvcc/lock';
import type { MvccTransaction } from '#kit/mvcc/mvcc-transaction';
import { type CommittedWrite, decodeWrite, encodeWrite } from '#kit/mvcc/write';
import { printEnds } from '#kit/print-ends';
import { printTimestamp } from '#kit/timestamp';
import type * as Mvcc from '#labs/lab4a/mvcc';

import { type ReadEntry, checkReads } from './observed-reads';
import { showRow } from './show-comparison';

const RETURNS_LOCK: Clause = {
  broken: 'did not return the lock that the key has in the snapshot',
  hint: 'Under which key is a lock stored? Does it matter who holds the lock, or what the batch contains?',
};

const RETURNS_VISIBLE: Clause = {
  broken: 'did not return the value that is visible at the start timestamp',
  hint: "Which records are versions? Which version can this transaction see? Where is that version's value?",
  exam: {
    rule:
      'A read sees the newest put or delete that was committed at or before its start. It skips records of the kinds ' +
      '`Rollback` and `Lock`.',
    harm: 'The transaction sees a later write or a deleted value, or misses a value, so its snapshot is inconsistent.',
    question: 'Does it return a value, and which record decides that?',
  },
};

const RETURNS_OWN: Clause = {
  broken: "did not return the transaction's own record",
  hint: "Which field of a record names its transaction? At which timestamps can this transaction's record be?",
  exam: {
    rule:
      'A transaction’s record is the one with its start timestamp, wherever it is among the records of other ' +
      'transactions.',
    harm:
      'With a wrong record or none, a committed transaction is rolled back, or an aborted one is reported as ' +
      'committed.',
    question: 'What does it return?',
  },
};

const RETURNS_NEWEST: Clause = {
  broken: 'did not return the newest record of the key',
  hint: 'Which stored keys belong to this user key? Does the kind or the timestamp of a record matter here?',
  exam: {
    rule: 'The newest record counts, of any kind, and even if it is later than the transaction’s start.',
    question: 'What does it return?',
  },
};

const STAYS_IN_KEY: Clause = {
  broken: 'took its result from an entry of another key',
  hint: "What does your iterator return before and after this key's entries?",
};

const KEEPS_RESULTS: Clause = {
  broken: 'changed the result of an earlier call, and returned the same object again',
  hint: 'A request can read several keys before it uses the results. What does it then find in the first result?',
};
const PASSES_ERRORS: Clause = {
  broken: 'returned a result, although reading from the disk had failed',
  hint: 'If the disk fails, what does the function know about the key? What will its caller conclude?',
};

const APPENDS_ONE: Clause = {
  broken: 'did not append exactly one operation to the batch',
  hint: 'A batch takes effect in order. Where does the new operation go, and what happens to the earlier ones?',
};

const KEEPS_OPERATIONS: Clause = {
  broken: 'changed an operation that was already in the batch',
  hint: 'The batch is written when the request ends. Until then, do two of its operations share an object or a buffer?',
};

const WRITES_FORMAT: Clause = {
  broken: 'added a wrong operation to the batch',
  hint: 'Which column family, stored key and value does the table in "Records on disk" give for this function?',
  exam: {
    rule:
      'A value is stored at its transaction’s start timestamp, a record at its commit timestamp, and a lock at the ' +
      'key alone.',
  },
};

export const MVCC: Contracts<typeof Mvcc> = {
  getLock(call, transaction, key) {
    returns(call, transaction, key, RETURNS_LOCK, (tree) => lockIn(tree, key), showLock);
  },
  getValue(call, transaction, key) {
    const visible = (tree: MemTree): Uint8Array | undefined => valueIn(tree, key, transaction.startTimestamp);
    returns(call, transaction, key, RETURNS_VISIBLE, visible, printBytes);
  },
  currentWrite(call, transaction, key) {
    const own = (tree: MemTree): CommittedWrite | undefined =>
      recordsIn(tree, key).find(({ startTimestamp }) => startTimestamp === transaction.startTimestamp);
    returns(call, transaction, key, RETURNS_OWN, own, showRecord);
  },
  mostRecentWrite(call, transaction, key) {
    returns(call, transaction, key, RETURNS_NEWEST, (tree) => recordsIn(tree, key)[0], showRecord);
  },
  putLock(call, transaction, key, lock) {
    appends(call, transaction, key, { type: 'put', cf: 'lock', key: lockKey(key), value: encodeLock(lock) });
  },
  deleteLock(call, transaction, key) {
    appends(call, transaction, key, { type: 'delete', cf: 'lock', key: lockKey(key) });
  },
  putValue(call, transaction, key, value) {
    const stored = versionKey(key, transaction.startTimestamp);
    appends(call, transaction, key, { type: 'put', cf: 'default', key: stored, value });
  },
  deleteValue(call, transaction, key) {
    const stored = versionKey(key, transaction.startTimestamp);
    appends(call, transaction, key, { type: 'delete', cf: 'default', key: stored });
  },
  putWrite(call, transaction, key, commitTimestamp, write) {
    const stored = versionKey(key, commitTimestamp);
    appends(call, transaction, key, { type: 'put', cf: 'write', key: stored, value: encodeWrite(write) });
  },
};

export function describeCall({ startTimestamp }: MvccTransaction, key: Uint8Array): string {
  return `It got ${printEnds(key)} in transaction ${printTimestamp(startTimestamp)}.`;
}

/** For each object that a call has returned: what it had to be then. */
const asReturned = new WeakMap<object, object>();

function returns<Found extends object>(
  call: Call<Found | undefined>,
  transaction: MvccTransaction,
  key: Uint8Array,
  clause: Clause,
  expectedIn: (tree: MemTree) => Found | undefined,
  show: (found: Found) => string,
): void {
  const given = (): string => describeCall(transaction, key);
  const reads = checkReads(call, transaction, given, (result, { tree }) => {
    const expected = expectedIn(tree);
    call.given(() => `${given()} ${describeKey(tree, key)}`);
    const foreign = result && !isSame(expected, result) ? foreignSource(tree, key, reads.entries, result) : undefined;
    call.check(foreign === undefined, STAYS_IN_KEY, () => ({ entry: showForeign(key, foreign!) }));
    call.check(isSame(expected, result), clause, () => ({ result: showRow([expected, result], show) }));
    if (!expected || !result) return;
    const earlier = (asReturned.get(result) ?? expected) as Found;
    call.check(isSame(earlier, result), KEEPS_RESULTS, () => ({ 'earlier result': showRow([earlier, result], show) }));
    asReturned.set(result, expected);
  });
  const snapshot = reads.data;
  call.onReturn((result) => {
    // After a failed read, a function may read again.
    if (snapshot !== undefined && reads.diskError && isSame(expectedIn(snapshot.tree), result)) return;
    const values = { ending: ['throws DiskError', 'returns'] } as const;
    if (reads.diskError) blame(call, { clause: PASSES_ERRORS, given: given(), values });
  });
  call.onThrow((error) => {
    if (error === reads.diskError) reads.checkIteratorsClosed(() => `${given()} A read failed with \`DiskError\`.`);
  });
}

/** The entry of another key from which the result comes, unless the call has also read such an entry of `key`. */
function foreignSource(
  tree: MemTree,
  key: Uint8Array,
  entries: readonly ReadEntry[],
  result: object,
): ReadEntry | undefined {
  const sources = entries.filter((entry) => resultsFrom(tree, key, entry).some((each) => isSame(each, result)));
  return sources.some((entry) => equalValues(decodeUserKey(entry.key), key)) ? undefined : sources.at(-1);
}

/** What a function can return if it takes `entry` for an entry of `key`. */
function resultsFrom(tree: MemTree, key: Uint8Array, entry: ReadEntry): object[] {
  if (entry.cf === 'lock') return [decodeLock(entry.value)];
  if (entry.cf !== 'write') return [entry.value];
  const { userKey, timestamp } = decodeVersionKey(entry.key);
  const write = decodeWrite(entry.value);
  const values = [key, userKey].flatMap((each) => tree.get('default', versionKey(each, write.startTimestamp)) ?? []);
  return [{ ...write, commitTimestamp: timestamp }, ...values];
}

function showForeign(key: Uint8Array, entry: ReadEntry): Values[string] {
  const [own, other] = printBoth(key, decodeUserKey(entry.key), printEnds);
  return [`one of ${own}, or none`, `(${showStoredValue(entry.cf, entry.value)}) of ${other}`];
}

/** A result may have more fields, and a record need not have its `origin`, which no caller reads. */
function isSame(expected: object | undefined, yours: object | undefined): boolean {
  if (!expected || !yours || expected instanceof Uint8Array) return equalValues(expected, yours);
  const fields = Object.entries(expected).filter(([name]) => name !== 'origin' || !('commitTimestamp' in expected));
  return fields.every(([name, value]) => equalValues(value, Reflect.get(yours, name)));
}

/** For each operation that a call has added: what it was then. */
const asAdded = new WeakMap<WriteOperation, WriteOperation>();

/** A request adds at most this many operations for one key, so the last call of the same function is among them. */
const OPERATIONS_PER_KEY = 3;

/** Only the end of a long batch is compared, so that a call does not get slower with each operation before it. */
const COMPARED_MAX = 32;

function appends(call: Call, transaction: MvccTransaction, key: Uint8Array, expected: WriteOperation): void {
  const { length } = transaction.batch;
  const from = Math.max(0, length - COMPARED_MAX);
  const earlier = transaction.batch.slice(from);
  call.given(() => describeCall(transaction, key));
  call.onReturn(() => {
    const { batch } = transaction;
    const kept = earlier.filter((operation, i) => equalValues(operation, batch[from + i])).length;
    call.expect(APPENDS_ONE, {
      'operations in the batch': [length + 1, batch.length, length],
      'earlier operations in place': [length, from + kept, length],
    });
    for (const operation of earlier.slice(-OPERATIONS_PER_KEY))
      checkOperation(call, KEEPS_OPERATIONS, asAdded.get(operation) ?? operation, operation);
    const yours = batch.at(-1) ?? expected;
    if (checkOperation(call, WRITES_FORMAT, expected, yours)) asAdded.set(yours, expected);
  });
}

/** @returns whether the two operations are equal */
function checkOperation(call: Call, clause: Clause, expected: WriteOperation, yours: WriteOperation): boolean {
  const [expectedValue, value] = [expected, yours].map((each) => (each.type === 'put' ? each.value : undefined));
  const { type, cf } = expected;
  const holds = equalValues([type, cf, expected.key, expectedValue], [yours.type, yours.cf, yours.key, value]);
  call.check(holds, clause, () => ({
    type: [type, yours.type],
    'column family': [cf, yours.cf],
    'stored key': showRow([expected.key, yours.key], (stored) => showStoredKey(cf, stored)),
    value: showValues(cf, expectedValue, value),
  }));
  return holds;
}

/** Two locks are compared by their fields, so that the table names the field that differs. */
function showValues(cf: string, expected: Uint8Array | undefined, yours: Uint8Array | undefined): Values[string] {
  const [wanted, found] = [expected, yours].map((bytes) =>
    cf === 'lock' ? attempt(() => decodeLock(bytes!)) : undefined,
  );
  if (wanted !== undefined && found !== undefined && !equalValues(wanted, found))
    return showRow([wanted, found], showLock);
  return showRow([expected, yours], (bytes) => showStoredValue(cf, bytes));
}

/** `lock of "k"`, `write of "k" at 7`, `value of "k" by transaction 5`. */
export function showStoredKey(cf: string, key: Uint8Array): string {
  return describeMvccKey(cf, key) ?? `the bytes ${printEnds(key)}`;
}

/** @throws TypeKVError `InvalidArgument` if the bytes do not have the format of the column family */
export function showStoredValue(cf: string, bytes: Uint8Array): string {
  if (cf === 'lock') return showLock(decodeLock(bytes));
  return cf === 'write' ? showWrite(decodeWrite(bytes)) : printBytes(bytes);
}
