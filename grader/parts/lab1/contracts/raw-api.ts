/** A raw request is compared with what its `Storage` gave it, so it is not blamed for a fault of the storage. */
import type { Call, Clause, Contracts, Values } from '#grader/diagnosis/contracts/contract';
import * as notes from '#grader/diagnosis/contracts/exam-notes';
import { showValue } from '#grader/diagnosis/contracts/values';
import { equalValues, printBoth } from '#harness/checkers/difference';
import { EMPTY_BYTES, compareBytes, copyBytes } from '#kit/bytes';
import { DEFAULT_COLUMN_FAMILY } from '#kit/column-family';
import type { KeyValue, WriteOperation } from '#kit/engine';
import { MAX_KEY_BYTES } from '#kit/limits';
import { nextUserKey } from '#kit/mvcc/keys';
import { printEnds } from '#kit/print-ends';
import type { Storage } from '#kit/storage';
import type * as RawApi from '#labs/lab1/raw-api';

import { type Iteration, ObservedStorage } from './observed-storage';
import { copyOperation, refusalsOf, showOperation, showSlot } from './operations';

const READS_KEY: Clause = {
  broken: 'did not read the requested key from the storage',
  hint: 'Which column family does the request mean, and which bytes does its key have at the moment of the call?',
};

const ANSWERS_VALUE: Clause = {
  broken: "answered with a `value` or `notFound` that differs from the storage's result",
  hint: 'What does a reader return for a missing key, and for an empty value? How does the client tell them apart?',
  exam: {
    rule: 'A get reports `notFound` if the key is missing, and only then. An empty value is a value.',
  },
};

const WRITES_REQUEST: Clause = {
  broken: 'did not pass the requested operation to the storage',
  hint: 'Which column family does the request mean? Which bytes do its key and value have at the moment of the call?',
  exam: {
    rule:
      'A put or a delete writes the requested key in the requested column family, and an empty name means ' +
      'the default one.',
  },
};

const AWAITS_WRITE: Clause = {
  broken: "answered before the storage's `write` had completed",
  hint: 'What may a client assume once it has the response? When does that become true?',
  exam: { ...notes.ANSWERS_AFTER_WRITE, question: 'What is the state of the write when the client gets its answer?' },
};

const ONE_READER: Clause = {
  broken: 'used more than one reader for one request',
  hint: 'Each reader is a snapshot of its own moment. What can be written between two of them?',
  exam: {
    rule: 'A request reads from one reader, because each reader is a snapshot of its own moment.',
  },
};

const READS_RANGE: Clause = {
  broken: 'did not read all of the requested entries',
  hint: 'In which column family and at which key does the scan begin? What are the only two reasons for it to end?',
  exam: {
    rule: 'A scan begins at its start key, and reads until it has `limit` entries or the column family ends.',
  },
};

const ANSWERS_ENTRIES: Clause = {
  broken: 'did not answer with exactly the first `limit` entries that it had read',
  hint: "Which of the iterator's entries belong in the response? In which order, and how many at most?",
  exam: {
    rule: 'A scan returns the first entries from its start key on, in order, and at most `limit` of them.',
    harm: 'A client that pages through a range misses or repeats keys, or gets more data than it asked for.',
  },
};

export const RAW_API: Contracts<typeof RawApi> = {
  rawGet(call, storage, request) {
    const slot = { cf: request.cf || DEFAULT_COLUMN_FAMILY, key: copyBytes(request.key) };
    const given = (): string => describeGiven(request.cf, `the key ${printEnds(slot.key)}`);
    const hasReadEnough = (): boolean =>
      observed.gets.some(({ cf, key }) => equalValues({ cf, key }, slot)) ||
      hasRead(1, entriesFrom(observed.iterations, slot.cf, slot.key));
    const afterError = { notFound: false };
    const observed = new ObservedStorage(call, storage, { given, cf: slot.cf, afterError, hasReadEnough });
    observed.onSuccess((response) => {
      const read = observed.gets.findLast(({ cf, key }) => equalValues({ cf, key }, slot));
      // An iterator can find one key, too.
      if (read === undefined && observed.iterations.length > 0) return;
      const other = observed.gets.at(-1);
      const cannotExist = slot.key.length > MAX_KEY_BYTES && observed.hasOpenedReader;
      const values = (): Values => ({
        'reader.get': printBoth(slot, other && { cf: other.cf, key: other.key }, (each) =>
          each === undefined ? 'not called' : showSlot(each),
        ),
      });
      call.check(read !== undefined || cannotExist, READS_KEY, values, other?.effect);
      const { value, notFound } = response;
      call.expect(ANSWERS_VALUE, {
        value: [read?.value ?? EMPTY_BYTES, value],
        notFound: [read?.value === undefined, notFound],
      });
    });
  },
  rawPut(call, storage, { cf, key, value }) {
    writes(call, storage, copyOperation({ type: 'put', cf, key, value }));
  },
  rawDelete(call, storage, { cf, key }) {
    writes(call, storage, copyOperation({ type: 'delete', cf, key }));
  },
  rawScan(call, storage, { cf: named, startKey, limit }) {
    const [cf, start] = [named || DEFAULT_COLUMN_FAMILY, copyBytes(startKey)];
    const given = (): string => describeGiven(named, `the start key ${printEnds(start)} with the limit ${limit}`);
    const hasReadEnough = (): boolean =>
      observed.iterations.length > 0 && hasRead(limit, entriesFrom(observed.iterations, cf, start));
    const observed = new ObservedStorage(call, storage, { given, cf, afterError: {}, hasReadEnough });
    observed.onSuccess(({ kvs }) => {
      const { iterations, gets } = observed;
      // An unused iterator, or a get before the first iterator, may only test the column family.
      const reads = [
        ...iterations.filter(({ entries, hasEnded }) => entries.length > 0 || hasEnded),
        ...gets.slice(iterations[0]?.getsBefore),
      ];
      const readers = new Set(reads.map(({ reader }) => reader));
      call.check(readers.size <= 1, ONE_READER, () => ({ readers: [1, readers.size] }));
      if (iterations.some(({ range }) => range.isDescending)) return;
      const { entries, isAll } = entriesFrom(iterations, cf, start);
      const last = iterations.at(-1);
      const values = (): Values => ({
        'start of the iterator': [start, iterations[0] && (iterations[0].range.start ?? EMPTY_BYTES)],
        ...(last?.range.end && { 'end of the iterator': [undefined, last.range.end] }),
        'number of entries read': [`${limit}, or all`, entries.length],
      });
      call.check(hasRead(limit, { entries, isAll }), READS_RANGE, values, last?.effect);
      checkEntries(call, entries.slice(0, limit), kvs);
    });
  },
};

function describeGiven(cf: string, rest: string): string {
  return `It got ${rest}, and ${cf === '' ? 'an empty `cf`' : `the column family "${cf}"`}.`;
}

function writes(call: Call<{ error: string }>, storage: Storage, requested: WriteOperation): void {
  const operation = { ...requested, cf: requested.cf || DEFAULT_COLUMN_FAMILY };
  const given = (): string => describeGiven(requested.cf, `the key ${printEnds(requested.key)}`);
  const refusals = refusalsOf([operation]);
  const observed = new ObservedStorage(call, storage, {
    given,
    cf: operation.cf,
    isWrite: true,
    refusals,
    afterError: {},
  });
  const values = (yours: readonly WriteOperation[]): Values => ({
    batch: printBoth([operation], yours, (batch) => showValue(batch.map(showOperation))),
  });
  observed.onWrite = (effect, batch) => {
    // Earlier operations on the same key have no effect.
    const isOfKey = batch.every(({ cf, key }) => equalValues([cf, key], [operation.cf, operation.key]));
    const holds = isOfKey && equalValues(batch.map(copyOperation).at(-1), operation);
    call.check(holds || batch.length === 0, WRITES_REQUEST, () => values(batch), effect);
  };
  observed.onSuccess(() => {
    const last = observed.writes.at(-1);
    call.check(last !== undefined, WRITES_REQUEST, () => values([]));
    call.expect(AWAITS_WRITE, { write: ['completed', last?.isDone ? 'completed' : 'in flight'] }, last?.effect);
  });
}

/**
 * The entries from `start` on that the iterators have returned without a gap.
 * @returns `isAll` says whether they have reached the end of the column family
 */
function entriesFrom(
  iterations: readonly Iteration[],
  cf: string,
  start: Uint8Array,
): { entries: KeyValue[]; isAll: boolean } {
  const entries: KeyValue[] = [];
  let rest = start;
  for (const { range, entries: returned, hasEnded } of iterations.filter((each) => each.cf === cf)) {
    if (compareBytes(range.start ?? EMPTY_BYTES, rest) > 0) continue;
    for (const entry of returned) {
      if (compareBytes(entry.key, rest) < 0) continue;
      entries.push(entry);
      rest = nextUserKey(entry.key);
    }
    if (!hasEnded) continue;
    if (range.end === undefined) return { entries, isAll: true };
    if (compareBytes(range.end, rest) > 0) rest = range.end;
  }
  return { entries, isAll: false };
}

function hasRead(count: number, { entries, isAll }: ReturnType<typeof entriesFrom>): boolean {
  return isAll || entries.length >= count;
}

function checkEntries(call: Call, expected: readonly KeyValue[], yours: readonly KeyValue[]): void {
  call.check(Array.isArray(yours), ANSWERS_ENTRIES, () => ({ kvs: ['a list', yours] }));
  const fields = (entry: KeyValue | undefined): unknown => entry && { key: entry.key, value: entry.value };
  const rows = Array.from({ length: Math.max(expected.length, yours.length) }, (_, i) => {
    return [`kvs[${i}]`, [fields(expected[i]), fields(yours[i])]] as const;
  });
  call.expect(ANSWERS_ENTRIES, { ...Object.fromEntries(rows), 'kvs.length': [expected.length, yours.length] });
}
