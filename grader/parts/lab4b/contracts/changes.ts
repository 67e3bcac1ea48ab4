/** Compares what a batch changes with what was promised. */
import { type Breach, blame } from '#grader/diagnosis/contracts/breach';
import type { Call, Clause, Values } from '#grader/diagnosis/contracts/contract';
import { showStoredKey, showStoredValue } from '#grader/parts/lab4a/contracts/mvcc';
import { checkReads } from '#grader/parts/lab4a/contracts/observed-reads';
import { showRow, showSafely } from '#grader/parts/lab4a/contracts/show-comparison';
import { isGarbage } from '#grader/parts/scenarios/mvcc/compare-records';
import { lockIn, recordsIn } from '#grader/parts/scenarios/mvcc/read-records';
import { describeKey } from '#grader/parts/scenarios/mvcc/show-keys';
import { printResponses, sameResponse } from '#grader/parts/scenarios/transactions/compare-responses';
import { type EntryCheck, type WriteRule, isExcused } from '#grader/parts/scenarios/transactions/write-rules';
import { equalValues } from '#harness/checkers/difference';
import type { Overlooked } from '#harness/verdict/detail';
import { keyId } from '#kit/bytes';
import type { WriteBatch, WriteOperation } from '#kit/engine';
import type { MemTree } from '#kit/engines/mem-tree';
import { decodeUserKey, lockKey, versionKey } from '#kit/mvcc/keys';
import type { Lock } from '#kit/mvcc/lock';
import type { MvccTransaction } from '#kit/mvcc/mvcc-transaction';
import { type CommittedWrite, WriteKind } from '#kit/mvcc/write';
import type { CommitResponse, KeyError } from '#kit/wire/kvrpc';

import { PASSES_READ_ERRORS } from './requests';

const WRITES_ONLY_CHANGES: Clause = {
  broken: 'added an operation to the batch that does not change the stored data',
  hint: 'A request can arrive twice. What does the region have already, and what is left to write?',
};

export const FAILS_WITHOUT_WRITES: Clause = {
  broken: 'wrote something although the request failed',
  hint: 'What does the batch contain at the moment when a key fails, and what happens to it afterwards?',
  exam: {
    rule: 'If one key of a request fails, the request writes nothing for any key.',
    harm:
      'A part of the transaction is locked, committed or rolled back, although the client is told that the request ' +
      'failed.',
  },
};

const KEEPS_BATCH: Clause = {
  broken: 'removed an earlier operation from the batch',
  hint: 'A request calls this function for several keys. Who else has added to the batch?',
};

/** The verdict on an entry that must exist afterwards, or must not exist, and the clause that says so. */
export type Promised = readonly [clause: Clause, verdict: EntryCheck];

export function underClauses(checks: readonly EntryCheck[], clauses: Partial<Record<WriteRule, Clause>>): Promised[] {
  return checks.map((check) => [clauses[check.rule]!, check]);
}

/** What a transaction has on a key: its lock, its record, or neither. */
export interface Progress {
  readonly key: Uint8Array;
  readonly lock: Lock | undefined;
  readonly record: CommittedWrite | undefined;
}

/**
 * @returns `undefined` if nothing is promised for the state of a key: it has both the lock and a record of the
 *   transaction, garbage that the test checks, or another transaction's commit at the same timestamp
 */
export function progressOn(
  { tree, overlooked }: Change,
  keys: readonly Uint8Array[],
  start: bigint,
): Progress[] | undefined {
  const progress = keys.flatMap((key) => {
    const [held, records] = [lockIn(tree, key), recordsIn(tree, key)];
    const lock = held?.startTimestamp === start ? held : undefined;
    const record = records.find(({ startTimestamp }) => startTimestamp === start);
    const isPut = (lock ?? record)?.kind === WriteKind.Put;
    const hasStrayValue = !isPut && !overlooked.includes('garbage') && tree.get('default', versionKey(key, start));
    const isTaken = records.some((other) => other !== record && other.commitTimestamp === start);
    return (lock && record) || hasStrayValue || isTaken ? [] : [{ key, lock, record }];
  });
  return progress.length === keys.length ? progress : undefined;
}

export function isCommitted({ record }: Progress): boolean {
  return record !== undefined && record.kind !== WriteKind.Rollback;
}

/** A batch, the data to which it applies, and what the function got. */
export interface Change {
  readonly tree: MemTree;
  readonly batch: WriteBatch;
  readonly overlooked: Overlooked;
  given(): string;
}

type Entry = Pick<WriteOperation, 'cf' | 'key'>;

/**
 * @param checkPromises gets the data after the batch
 * @param othersStay is broken if the batch changes an entry that is not promised
 */
export function findWrongChange(
  { tree, batch, overlooked, given }: Change,
  checkPromises: (after: MemTree) => readonly Promised[],
  othersStay: Clause,
): Breach | undefined {
  const yours = tree.apply(batch);
  const promised = checkPromises(yours);
  const idOf = ({ cf, key }: Entry): string => `${cf} ${keyId(key)}`;
  const promisedIds = new Set(promised.map(([, check]) => idOf(check)));
  const isSame = (one: MemTree, other: MemTree, { cf, key }: Entry): boolean =>
    equalValues(one.shared(cf, key), other.shared(cf, key));
  const isOverlooked = (entry: Entry): boolean =>
    entry.cf === 'default' &&
    overlooked.includes('garbage') &&
    !isSame(tree, yours, entry) &&
    isGarbage(entry.key, [tree, yours]);
  const checks = promised.filter(([, check]) => !isExcused(check, yours, overlooked));
  const others = batch.filter((entry) => !promisedIds.has(idOf(entry)) && !isOverlooked(entry));
  const broken = checks.find(([, check]) => !check.isRight);
  const wrong = broken?.[1] ?? others.find((entry) => !isSame(tree, yours, entry));
  if (wrong !== undefined) {
    const userKey = decodeUserKey(wrong.key);
    const entries = [...checks.map(([, check]) => check), ...others].filter((each) => isOfKey(each, lockKey(userKey)));
    const rows = entries.map((entry) => [showStoredKey(entry.cf, entry.key), showEntry(entry, tree, yours)] as const);
    const clause = broken?.[0] ?? othersStay;
    return { clause, given: `${given()} ${describeKey(tree, userKey)}`, values: Object.fromEntries(rows) };
  }
  if (overlooked.includes('needless writes')) return undefined;
  // Beside real changes, a batch may delete an entry that does not exist.
  const needless = batch.find((each) => (each.type === 'put' || promised.length === 0) && isSame(tree, yours, each));
  return (
    needless && {
      clause: WRITES_ONLY_CHANGES,
      given: `${given()} ${describeKey(tree, decodeUserKey(needless.key))}`,
      values: { [showStoredKey(needless.cf, needless.key)]: ['not in the batch', `a ${needless.type} in the batch`] },
    }
  );
}

/** An entry without a verdict must be as it was before. */
function showEntry(entry: Entry | EntryCheck, before: MemTree, yours: MemTree): Values[string] {
  const { cf, key } = entry;
  const show = (bytes: Uint8Array): string => showStoredValue(cf, bytes);
  const old = before.shared(cf, key);
  if (!('print' in entry)) return showRow([old, yours.shared(cf, key), old], show);
  const [expected, found] = entry.print().map((text) => (text === 'nothing' ? undefined : text));
  return [expected, found, showSafely(old, show)];
}

function isOfKey({ key }: Entry, encoded: Uint8Array): boolean {
  // This runs for many pairs of operations of a batch, and `every` of a typed array is several times slower.
  for (let i = 0; i < encoded.length; i++) if (encoded[i] !== key[i]) return false;
  return true;
}

/**
 * Compares a response that has only the field `error`.
 * @param key the key that decides about the response
 */
export function findWrongError(
  { tree, overlooked, given }: Change,
  key: Uint8Array | undefined,
  clause: Clause,
  [expected, response]: readonly [CommitResponse, CommitResponse],
  name: 'kvCommit' | 'kvBatchRollback' = 'kvCommit',
): Breach | undefined {
  if (sameResponse(name, expected, response, overlooked)) return undefined;
  return {
    clause,
    given: key ? `${given()} ${describeKey(tree, key)}` : given(),
    values: { result: printResponses(name, expected, response) },
  };
}

/** For each batch, the calls in flight that add to it. A request may handle its keys at the same time. */
const writers = new WeakMap<WriteBatch, Set<{ isAlone: boolean }>>();

/** For a function that ends a transaction on one key: judges the operations that it has added to the batch. */
export function checkKeyEnding(
  call: Call<KeyError | undefined>,
  transaction: MvccTransaction,
  key: Uint8Array,
  given: () => string,
  judge: (change: Change, response: CommitResponse) => Breach | undefined,
): void {
  const [{ length }, encoded] = [transaction.batch, lockKey(key)];
  const copy = call.affords(length) ? [...transaction.batch] : undefined;
  const others = writers.get(transaction.batch) ?? new Set();
  const writer = { isAlone: others.size === 0 };
  for (const other of others) other.isAlone = false;
  writers.set(transaction.batch, others.add(writer));
  call.onReturn(() => others.delete(writer));
  const reads = checkReads(call, transaction, given, (error, { tree }) => {
    const { batch } = transaction;
    const isKept = copy?.every((operation, i) => operation === batch[i]) ?? batch.length >= length;
    const own = writer.isAlone && isKept ? batch.slice(length) : batch.filter((each) => isOfKey(each, encoded));
    const breach = judge({ tree, batch: own, overlooked: call.overlooked, given }, { error });
    if (breach === undefined && isKept) return;
    const earlier = copy ?? batch.slice(0, length);
    // If a request names a key twice, the second call has nothing left to add. This search can only excuse a breach,
    // so it comes last: a request can have thousands of keys.
    if (earlier.some((operation) => isOfKey(operation, encoded))) return;
    blame(call, breach);
    const present = new Set(batch);
    const kept = earlier.filter((operation) => present.has(operation));
    call.given(given);
    if (writer.isAlone && !error) call.expect(KEEPS_BATCH, { 'earlier operations': [length, kept.length] });
  });
  call.onReturn((error) => {
    if (reads.unreadData === undefined) return;
    const batch = transaction.batch.filter((each) => isOfKey(each, encoded));
    const breach = judge({ tree: reads.unreadData.tree, batch, overlooked: call.overlooked, given }, { error });
    blame(call, breach && { ...breach, clause: PASSES_READ_ERRORS });
  });
}
