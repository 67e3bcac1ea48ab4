import { gradedTest, testCase } from '#grader/catalogue/define-test';
import { awkwardEntries, awkwardUserKeys } from '#grader/parts/scenarios/awkward-data';
import { extremeChanges, manyChanges } from '#grader/parts/scenarios/mvcc/extreme-data';
import { EXTREME_KEYS } from '#grader/parts/scenarios/settings';
import { percolator } from '#grader/parts/scenarios/references';
import type { ScenarioContext } from '#harness/scenario/context';
import { PADDING, paddingUpTo } from '#harness/scenario/padding';
import { bytesOf } from '#kit/bytes';
import type { WriteBatch, WriteOperation } from '#kit/engine';
import { MAX_TIMESTAMP, lockKey } from '#kit/mvcc/keys';
import type { Lock } from '#kit/mvcc/lock';
import type { MvccTransaction } from '#kit/mvcc/mvcc-transaction';
import { type Write, WriteKind } from '#kit/mvcc/write';
import { MvccRegion } from '#grader/parts/scenarios/mvcc/mvcc-region';
import { PREWRITE_KEYS } from '#grader/parts/scenarios/mvcc/real-sizes';
import {
  committed,
  committedPut,
  lockedBy,
  removedValue,
  storedValue,
  unlocked,
} from '#grader/parts/scenarios/mvcc/records';
import { DATA_SETTINGS, RunData } from '#grader/parts/scenarios/mvcc/settings';
import { printEnds } from '#kit/print-ends';
import { quantity } from '#kit/quantity';

import { expectBatch } from './expect-batch';
import { writesEveryKey } from './extreme-cases';
import { VARIED_FIELDS, optionalFields } from './locks';
import { type MvccFunctions, ScriptedTransaction } from './scripted-transaction';

/**
 * A call of the solution: its name in messages, and the operation that it must add (column family, key and value in
 * hexadecimal). An operation without a value is a delete.
 */
type Call = readonly [
  name: string,
  call: (functions: MvccFunctions, transaction: MvccTransaction) => void,
  cf: string,
  key: string,
  value?: string,
];

/** The encodings of the keys "k", "abcdefgh" and "", in hexadecimal. */
const K = '6b00000000000000f8';
const EIGHT_BYTES = '6162636465666768ff0000000000000000f7';
const EMPTY = '0000000000000000f7';

/** The start timestamp of the transaction, and the same with all bits inverted. */
const START = 0x0102030405060708n;
const INVERTED = 'fefdfcfbfaf9f8f7';

const CALLS: readonly Call[] = [
  [
    'putLock "k"',
    (functions, transaction) =>
      functions.putLock(transaction, bytesOf('k'), {
        primary: bytesOf('pk'),
        startTimestamp: START,
        ttlMs: 3000,
        kind: WriteKind.Put,
      }),
    'lock',
    K,
    `706b 01 0102030405060708 0000000000000bb8`,
  ],
  [
    'deleteLock "abcdefgh"',
    (functions, transaction) => functions.deleteLock(transaction, bytesOf('abcdefgh')),
    'lock',
    EIGHT_BYTES,
  ],
  [
    'putValue "k"="v"',
    (functions, transaction) => functions.putValue(transaction, bytesOf('k'), bytesOf('v')),
    'default',
    `${K} ${INVERTED}`,
    '76',
  ],
  [
    'putValue ""=""',
    (functions, transaction) => functions.putValue(transaction, bytesOf(''), bytesOf('')),
    'default',
    `${EMPTY} ${INVERTED}`,
    '',
  ],
  [
    'deleteValue "abcdefgh"',
    (functions, transaction) => functions.deleteValue(transaction, bytesOf('abcdefgh')),
    'default',
    `${EIGHT_BYTES} ${INVERTED}`,
  ],
  [
    'putWrite "k"',
    (functions, transaction) =>
      functions.putWrite(transaction, bytesOf('k'), MAX_TIMESTAMP - 1n, {
        kind: WriteKind.Delete,
        startTimestamp: START,
      }),
    'write',
    `${K} 0000000000000001`,
    '02 0102030405060708',
  ],
  [
    'putWrite "" of a rollback',
    (functions, transaction) =>
      functions.putWrite(transaction, bytesOf(''), START, { kind: WriteKind.Rollback, startTimestamp: START }),
    'write',
    `${EMPTY} ${INVERTED}`,
    '03 0102030405060708',
  ],
];

export const bytesOnDisk = gradedTest('lab4a', 'bytes-on-disk', {
  title: 'Each writing function adds one operation to the batch. The operation has exactly the documented bytes',
  points: 3,
  settings: [...DATA_SETTINGS, VARIED_FIELDS, EXTREME_KEYS, paddingUpTo(PREWRITE_KEYS)],
  recordsName: true,
  references: percolator('figure 4'),
  docsAnchor: 'records-on-disk',
  casesAreParts: false,
  async cases(context) {
    const region = await MvccRegion.start(context);
    return [
      testCase('A function adds exactly the documented bytes', (_, call) => writesBytes(region, call), { each: CALLS }),
      testCase('A function writes any bytes, and changes no earlier operation', () => writesAnyBytes(context, region)),
      testCase('The functions write extreme keys', () => writesEveryKey(context, extremeChanges(context)), {
        onlyWith: EXTREME_KEYS,
        isPart: true,
      }),
      testCase('A batch can hold thousands of keys', () => writesEveryKey(context, manyChanges(context)), {
        onlyWith: PADDING,
        isPart: true,
      }),
      testCase('A record or lock of another transaction keeps its start timestamp', () => writesForAnother(region), {
        onlyWith: VARIED_FIELDS,
      }),
    ];
  },
});

function writesBytes(region: MvccRegion, [name, call, cf, key, value]: Call): void {
  const scripted = new ScriptedTransaction(region, START);
  call(scripted.functions, scripted.transaction);
  const expected: WriteOperation =
    value === undefined
      ? { type: 'delete', cf, key: fromHex(key) }
      : { type: 'put', cf, key: fromHex(key), value: fromHex(value) };
  expectBatch(
    scripted.transaction.batch,
    [expected],
    'records on disk',
    `${name} in transaction ${START}, with an empty batch`,
  );
  scripted.end();
}

function writesAnyBytes(context: ScenarioContext, region: MvccRegion): void {
  const data = new RunData(context);
  const start = data.timestamp(START);
  const added: { call: string; batch: WriteBatch; expected: WriteOperation }[] = [];
  for (const [i, entry] of awkwardEntries().entries()) {
    const [key, value] = [data.key(entry.key), data.value(entry.value)];
    const { lock, write, commit } = fieldsToWrite(context, key, start, i);
    const scripted = new ScriptedTransaction(region, start);
    const { functions, transaction } = scripted;
    const expectAdded = (name: string, expected: WriteOperation): void => {
      const call = `${name} ${printEnds(key)} in transaction ${start}`;
      const batch = transaction.batch.splice(0);
      expectBatch(batch, [expected], 'records on disk', `${call}, with an empty batch`);
      added.push({ call, batch, expected });
    };
    functions.putValue(transaction, key, value.slice());
    expectAdded('putValue', storedValue(key, value, start));
    functions.putLock(transaction, key, lock);
    expectAdded('putLock', lockedBy(key, lock.startTimestamp, lock));
    functions.putWrite(transaction, key, commit, write);
    expectAdded('putWrite', committed(key, write.kind, write.startTimestamp, commit));
    functions.deleteValue(transaction, key);
    expectAdded('deleteValue', removedValue(key, start));
    functions.deleteLock(transaction, key);
    expectAdded('deleteLock', unlocked(key));
    scripted.end();
  }
  // A batch is written only when its request ends, and other requests run until then.
  for (const { call, batch, expected } of added) {
    const when = `${call} added the right operation, but a later call has changed it`;
    expectBatch(batch, [expected], 'batch of a request', when);
  }
}

/** The lock and the record for the key at `position`. With `VARIED_FIELDS`, each field cycles through its values. */
function fieldsToWrite(
  context: ScenarioContext,
  key: Uint8Array,
  start: bigint,
  position: number,
): { lock: Lock; write: Write; commit: bigint } {
  const { Put, Delete, Lock: LockOnly, Rollback } = WriteKind;
  const data = new RunData(context);
  const lock = { primary: key, startTimestamp: start, ttlMs: data.ttlMs(), kind: Put };
  if (!context.setting(VARIED_FIELDS)) return { lock, write: { kind: Rollback, startTimestamp: start }, commit: start };
  const primary = position % 16 < 8 ? key : data.key(awkwardUserKeys().at(-1 - position)!);
  const kind = [Put, Delete, LockOnly, Rollback][position % 4]!;
  const varied = {
    ...lock,
    primary,
    ttlMs: data.ttlMs(1 + (position % 5)),
    kind: [Put, Delete, LockOnly][position % 3]!,
  };
  return {
    lock: { ...varied, ...optionalFields(key, varied, position) },
    write: { kind, startTimestamp: start },
    commit: kind === Rollback ? start : start + 3n,
  };
}

/** In a cluster, a transaction writes only its own locks and records. So a mistake here does no harm. */
function writesForAnother(region: MvccRegion): void {
  const scripted = new ScriptedTransaction(region, 7n);
  const { functions, transaction } = scripted;
  const [key, kind] = [bytesOf('k'), WriteKind.Delete];
  functions.putWrite(transaction, key, 9n, { kind, startTimestamp: 8n });
  functions.putLock(transaction, key, { primary: key, startTimestamp: 10n, ttlMs: 3000, kind });
  const expected = [committed(key, kind, 8n, 9n), lockedBy(key, 10n, { kind })];
  const when = 'putWrite and putLock in transaction 7, with a record and a lock of other transactions';
  const isHarmful = (): boolean => false;
  expectBatch(transaction.batch, expected, 'records on disk', when, isHarmful);
  scripted.end();
}

export const onlyTheBatch = gradedTest('lab4a', 'only-the-batch', {
  title: 'A reading function does not see the batch. A writing function keeps the earlier operations in the batch',
  points: 1,
  seeds: 1,
  recordsName: true,
  references: '',
  docsAnchor: 'the-batch',
  async run(context) {
    const region = await MvccRegion.start(context, [...committedPut('k', 'v', 3n, 5n), lockedBy('k', 7n)]);
    const scripted = new ScriptedTransaction(region, 7n);
    const { functions, transaction } = scripted;
    const [k, other] = [bytesOf('k'), bytesOf('other')];
    const lock = { primary: k, startTimestamp: 7n, ttlMs: 3000, kind: WriteKind.Put };
    functions.deleteLock(transaction, k);
    functions.putWrite(transaction, k, 8n, { kind: WriteKind.Put, startTimestamp: 7n });
    functions.putValue(transaction, k, bytesOf('new'));
    functions.putLock(transaction, other, lock);
    const batch = [...transaction.batch];
    // The batch is not written yet, so each read must find the records with which the region has started.
    await scripted.expectLock('k', lock);
    await scripted.expectLock('other', undefined);
    await scripted.expectValue('k', 'v', 'batch of a request');
    await scripted.expectCurrentWrite('k', undefined);
    await scripted.expectMostRecentWrite('k', { kind: WriteKind.Put, startTimestamp: 3n, commitTimestamp: 5n });
    expectBatch(transaction.batch, batch, 'batch of a request', 'Functions that read were called');
    functions.deleteValue(transaction, k);
    const all: WriteOperation[] = [...batch, { type: 'delete', cf: 'default', key: fromHex(`${K} fffffffffffffff8`) }];
    expectBatch(
      transaction.batch,
      all,
      'batch of a request',
      `The batch had ${quantity(batch.length, 'operation')}, and deleteValue "k" was called`,
    );
    // The delete must be in the batch, because the disk may have an older lock of the key.
    functions.deleteLock(transaction, other);
    all.push({ type: 'delete', cf: 'lock', key: lockKey(other) });
    expectBatch(
      transaction.batch,
      all,
      'batch of a request',
      'The batch had a put of the lock of "other", and deleteLock "other" was called',
    );
    scripted.end();
  },
});

function fromHex(digits: string): Uint8Array {
  return Uint8Array.from(digits.replace(/ /g, '').match(/../g) ?? [], (byte) => parseInt(byte, 16));
}
