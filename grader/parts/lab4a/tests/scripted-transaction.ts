import type { ReadFault } from '#grader/parts/scenarios/store/read-fault';
import { type Data, dataBytes } from '#grader/parts/scenarios/store/simulated-raw-client';
import { indented } from '#grader/parts/scenarios/describe';
import { printFields, sameFields } from '#grader/parts/scenarios/transactions/compare-responses';
import { compareValues } from '#harness/checkers/compare';
import { check } from '#harness/scenario/check';
import { printObject } from '#harness/scenario/print-object';
import type { Property } from '#harness/verdict/property';
import type { MethodTexts } from '#harness/scenario/traced-calls';
import { printBytes } from '#kit/bytes';
import { describeLock, describeWrite } from '#kit/mvcc/describe-mvcc';
import type { Lock } from '#kit/mvcc/lock';
import type { MvccTransaction } from '#kit/mvcc/mvcc-transaction';
import { type CommittedWrite, decodeWrite } from '#kit/mvcc/write';
import { describeBatch } from '#kit/store/describe-record';
import { printTimestamp } from '#kit/timestamp';
import { type MvccRegion, describeRecordsOf } from '#grader/parts/scenarios/mvcc/mvcc-region';
import { paddedHistory } from '#grader/parts/scenarios/mvcc/padded-history';
import {
  type EntryRun,
  type PaddedData,
  cursorsOf,
  paddedReader,
  wholeTree,
} from '#grader/parts/scenarios/mvcc/padded-reader';
import { SMALL_CASE_MAX, keysOn } from '#grader/parts/scenarios/mvcc/situations';
import type { ScenarioContext } from '#harness/scenario/context';
import { MANY, hasPadding, padding } from '#harness/scenario/padding';
import type { MemTree } from '#kit/engines/mem-tree';
import { decodeVersionKey, versionRange } from '#kit/mvcc/keys';
import type { Modules } from '#harness/simulation/modules';
import { type CallNote, returns } from '#harness/trace/facts';
import { printEnds } from '#kit/print-ends';

import { hidesConflict, hidesLock, isWrongOutcome, isWrongValue } from './harm';

/** The functions of lab4a, with the transaction as their first argument. */
export type MvccFunctions = Modules['#labs/lab4a/mvcc'];

/** The number of padded transactions in each run, so that they take turns through the layouts of padding. */
const TRANSACTIONS = new WeakMap<ScenarioContext, number>();

/**
 * One transaction on a fresh snapshot of a region. The test calls the functions of a solution with it. If the run has
 * padding, the reader shows many more records of each key: see `paddedHistory`.
 */
export class ScriptedTransaction {
  readonly functions: MvccFunctions;
  readonly transaction: MvccTransaction;
  /** Each checks that a result is still the same. */
  private readonly rechecks: (() => void)[] = [];
  private readonly padding: readonly EntryRun[];

  /**
   * @param fault makes reads of the transaction fail. Default: all succeed
   * @param offDisk the records of a case with thousands of calls. The disk and the report would be too slow for it
   */
  constructor(
    private readonly region: MvccRegion,
    startTimestamp: bigint,
    private readonly fault?: ReadFault,
    private readonly offDisk?: PaddedData,
  ) {
    const transaction = region.transaction(startTimestamp);
    const { context, store } = region;
    this.padding = offDisk ? [] : paddingOf(context, store.disk.tree, startTimestamp);
    const data = offDisk ?? { disk: store.disk.tree, runs: this.padding };
    const reader =
      data.runs.length === 0 ? transaction.reader : paddedReader(context.simulation, transaction.reader, data);
    this.transaction = { ...transaction, reader: fault?.wrap(reader) ?? reader };
    const notes = region.subject(`transaction ${printTimestamp(startTimestamp)}`, 'transaction');
    const state = (): { batch: string } => ({
      batch: this.transaction.batch.length === 0 ? '' : describeBatch(this.transaction.batch),
    });
    const functions = region.load('#labs/lab4a/mvcc');
    this.functions = offDisk ? functions : notes.traced({ ...functions }, CALLS, state);
  }

  async expectLock(key: Data, expected: Lock | undefined): Promise<void> {
    const found = await this.functions.getLock(this.transaction, dataBytes(key));
    this.expect('getLock', key, 'locks', LOCKS, expected, found);
  }

  /** @param property the property that a wrong value violates */
  async expectValue(key: Data, expected: Data | undefined, property: Property = 'visible version'): Promise<void> {
    const found = await this.functions.getValue(this.transaction, dataBytes(key));
    this.expect('getValue', key, property, VALUES, expected === undefined ? undefined : dataBytes(expected), found);
  }

  async expectCurrentWrite(key: Data, expected: CommittedWrite | undefined): Promise<void> {
    const found = await this.functions.currentWrite(this.transaction, dataBytes(key));
    this.expect('currentWrite', key, 'record of the transaction', OWN_WRITES, expected, found);
  }

  async expectMostRecentWrite(key: Data, expected: CommittedWrite | undefined): Promise<void> {
    const found = await this.functions.mostRecentWrite(this.transaction, dataBytes(key));
    this.expect('mostRecentWrite', key, 'newest record', NEWEST_WRITES, this.newest(key, expected), found);
  }

  /** The newest record of the key: the one on the disk, or one of the padding. */
  private newest(key: Data, onDisk: CommittedWrite | undefined): CommittedWrite | undefined {
    let newest = onDisk;
    for (const cursor of cursorsOf(this.padding, 'write', versionRange(dataBytes(key), {}))) {
      const record = cursor.next()!;
      const commitTimestamp = decodeVersionKey(record.key).timestamp;
      if (commitTimestamp > (newest?.commitTimestamp ?? 0n)) newest = { ...decodeWrite(record.value), commitTimestamp };
    }
    return newest;
  }

  private expect<Result>(
    name: string,
    key: Data,
    property: Property,
    { fields, print, isHarmful }: ResultType<Result>,
    expected: Result | undefined,
    found: Result | undefined,
  ): void {
    const select = (result: Result | undefined): object => (result ? fields(result) : { result });
    const texts = (): [string, string] => printFields(expected, found, select, print);
    const { batch, startTimestamp } = this.transaction;
    // A function that sees the batch of its own request breaks the contract, but its result is not out of date.
    const isUnsafe = (): boolean => batch.length === 0 && isHarmful(expected, found, startTimestamp);
    const checkResult = (remark: string): void =>
      check(
        sameFields(expected, found, select),
        property,
        () => {
          const tree = this.offDisk ? wholeTree(this.offDisk) : this.region.store.disk.tree;
          const records = describeRecordsOf(tree, dataBytes(key)).join('\n') || 'nothing';
          const call =
            `${name} ${printEnds(dataBytes(key))} in transaction ` + printTimestamp(this.transaction.startTimestamp);
          const when = this.fault === undefined ? '' : `, ${this.fault.describe()}`;
          const orError = this.fault?.failed === undefined ? '' : 'the error of the disk, or ';
          return (
            `${call}${when}: expected ${orError}${texts().join(', found ')}.${remark} ` +
            `${this.padding.length > 0 ? 'Besides padding, the' : 'The'} region has of this key:\n${indented(records)}`
          );
        },
        () => ({ key: printEnds(dataBytes(key)), comparison: compareValues(...texts(), name), unsafe: isUnsafe() }),
      );
    checkResult('');
    this.rechecks.push(() => checkResult(' The result was right at first, but a later call has changed it.'));
  }

  /** Checks that no call has changed the result of an earlier one, and closes the snapshot. */
  end(): void {
    for (const recheck of this.rechecks) recheck();
    this.transaction.reader.close();
  }
}

function paddingOf(context: ScenarioContext, disk: MemTree, timestamp: bigint): EntryRun[] {
  if (!hasPadding(context) || disk.size > SMALL_CASE_MAX) return [];
  const count = padding(context, 'other records of a key', MANY);
  const turn = TRANSACTIONS.get(context) ?? 0;
  TRANSACTIONS.set(context, turn + 1);
  return keysOn(disk).flatMap((key, i) => paddedHistory(disk, key, { timestamp, count, turn: turn + i }));
}

/** The fields of a result that the page promises, how a message shows the result, and which mistakes do harm. */
interface ResultType<Result> {
  readonly fields: (result: Result) => object;
  readonly print: (result: Result | undefined) => string;
  readonly isHarmful: (expected: Result | undefined, found: Result | undefined, start: bigint) => boolean;
}

const LOCKS: ResultType<Lock> = {
  fields: ({ kind, startTimestamp, primary, ttlMs, asyncCommit, origin }) => ({
    kind,
    startTimestamp,
    primary,
    ttlMs,
    asyncCommit,
    origin,
  }),
  print: printLock,
  isHarmful: hidesLock,
};

const OWN_WRITES: ResultType<CommittedWrite> = {
  fields: ({ kind, startTimestamp, commitTimestamp }) => ({ kind, startTimestamp, commitTimestamp }),
  print: printWrite,
  isHarmful: isWrongOutcome,
};

const NEWEST_WRITES: ResultType<CommittedWrite> = { ...OWN_WRITES, isHarmful: hidesConflict };

const VALUES: ResultType<Uint8Array> = { fields: (value) => value, print: printFoundValue, isHarmful: isWrongValue };

/** These functions format a solution's results. They accept any value. */
function printLock(lock: Lock | undefined): string {
  return printFound(lock, describeLock);
}

function printWrite(write: CommittedWrite | undefined): string {
  return printFound(write, (found) => `the write at ${printTimestamp(found.commitTimestamp)}, ${describeWrite(found)}`);
}

function printFoundValue(value: Uint8Array | undefined): string {
  return printFound(value, printBytes);
}

function printFound<Found>(found: Found | undefined, describe: (found: Found) => string): string {
  if (found === undefined) return 'nothing';
  try {
    return describe(found);
  } catch {
    return printObject(found);
  }
}

function reads(method: string, key: Uint8Array): CallNote {
  return { what: `${method} ${printEnds(key)}`, request: { keys: [printEnds(key)], isRead: true } };
}

function changes(method: string, key: Uint8Array, ...more: string[]): CallNote {
  return { what: `${method} ${[printEnds(key), ...more].join(', ')}`, request: { keys: [printEnds(key)] } };
}

const CALLS: MethodTexts<MvccFunctions> = {
  getLock: { call: (_, key) => reads('getLock', key), result: (lock) => returns(printLock(lock)) },
  putLock: { call: (_, key, lock) => changes('putLock', key, printLock(lock)) },
  deleteLock: { call: (_, key) => changes('deleteLock', key) },
  getValue: { call: (_, key) => reads('getValue', key), result: (value) => returns(printFoundValue(value)) },
  putValue: { call: (_, key, value) => changes('putValue', key, printBytes(value)) },
  deleteValue: { call: (_, key) => changes('deleteValue', key) },
  putWrite: {
    call: (_, key, commitTimestamp, write) =>
      changes('putWrite', key, `at ${printTimestamp(commitTimestamp)}`, describeWrite(write)),
  },
  currentWrite: {
    call: (_, key) => reads('currentWrite', key),
    result: (write) => returns(printWrite(write)),
  },
  mostRecentWrite: {
    call: (_, key) => reads('mostRecentWrite', key),
    result: (write) => returns(printWrite(write)),
  },
};
