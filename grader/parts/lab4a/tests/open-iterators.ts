import { gradedTest, testCase } from '#grader/catalogue/define-test';
import { check } from '#harness/scenario/check';
import { leak } from '#harness/simulation/disk/simulated-engine';
import type { ScenarioContext } from '#harness/scenario/context';
import { bytesOf } from '#kit/bytes';
import type { EngineIterator, KeyRange } from '#kit/engine';
import { TypeKVError } from '#kit/errors';
import { WriteKind } from '#kit/mvcc/write';
import { printTimestamp } from '#kit/timestamp';
import { MvccRegion } from '#grader/parts/scenarios/mvcc/mvcc-region';
import { committed, committedPut, lockedBy, rolledBack } from '#grader/parts/scenarios/mvcc/records';
import { CLUSTER_INPUTS } from '#grader/parts/scenarios/settings';
import { ReadFault } from '#grader/parts/scenarios/store/read-fault';
import { quantity } from '#kit/quantity';

import { ScriptedTransaction } from './scripted-transaction';

export const openIterators = gradedTest('lab4a', 'open-iterators', {
  title: "Every function closes its iterators, and leaves the request's reader open",
  points: 1,
  settings: [CLUSTER_INPUTS],
  recordsName: true,
  references: '',
  docsAnchor: 'iterators',
  casesAreParts: false,
  async cases(context) {
    const region = await MvccRegion.start(context, [
      ...committedPut('put', 'v', 3n, 5n),
      committed('delete', WriteKind.Delete, 3n, 5n),
      rolledBack('rollback', 3n),
    ]);
    return [
      testCase('A reading function closes its iterators, and leaves the reader open', () => readSucceeds(region)),
      testCase('A function passes a disk error on, and closes its iterators', () => readFails(context, region)),
      testCase('Whichever read fails, a function throws the error or returns the right result', failsEachRead, {
        each: READS,
        onlyWith: CLUSTER_INPUTS,
        isPart: true,
      }),
    ];
  },
});

async function readSucceeds(region: MvccRegion): Promise<void> {
  const scripted = new ScriptedTransaction(region, 3n);
  const late = new ScriptedTransaction(region, 9n);
  for (const { functions, transaction } of [scripted, late]) {
    for (const name of ['getLock', 'getValue', 'currentWrite', 'mostRecentWrite'] as const) {
      for (const key of ['put', 'delete', 'rollback', 'missing']) {
        await functions[name](transaction, bytesOf(key));
        const { snapshots } = region.store.openHandles();
        const call = `${name} "${key}" in transaction ${printTimestamp(transaction.startTimestamp)}`;
        expectIteratorsClosed(region, call);
        check(
          snapshots === 2,
          'open iterators',
          () =>
            `${call}: expected that it leaves the readers of 2 requests open, ` +
            `found ${quantity(snapshots, 'open reader')}.`,
        );
      }
    }
  }
  scripted.end();
  late.end();
}

async function readFails({ simulation }: ScenarioContext, region: MvccRegion): Promise<void> {
  const error = new TypeKVError('DiskError', 'injected by the test');
  const { functions, transaction } = new ScriptedTransaction(region, 9n);
  const { reader } = transaction;
  const fail = (): Promise<never> => {
    simulation.note(region.store.actor, 'fault', () => ({ what: `a read of the disk fails with ${String(error)}` }));
    return Promise.reject(error);
  };
  const iterator = (cf: string, range?: KeyRange): EngineIterator => {
    const opened = reader.iterator(cf, range);
    return { next: fail, close: () => opened.close() };
  };
  const failing = {
    ...transaction,
    reader: { get: fail, iterator, close: () => reader.close() },
  };
  for (const name of ['getLock', 'getValue', 'currentWrite', 'mostRecentWrite'] as const) {
    let hasReturned = false;
    const outcome = await functions[name](failing, bytesOf('put')).then(
      () => {
        hasReturned = true;
        return 'it returned a result';
      },
      (thrown: unknown) => (thrown === error ? undefined : `it threw ${String(thrown)}`),
    );
    const what = `${name} "put", while the disk fails`;
    check(
      outcome === undefined,
      'open iterators',
      () => `${what}: expected that it throws the error of the disk; ${outcome}.`,
      // The caller takes a result for the truth, although nothing could be read.
      () => ({ unsafe: hasReturned }),
    );
    expectIteratorsClosed(region, what);
  }
  reader.close();
}

/** The put is behind two other records, so a search for it needs several reads. */
const HISTORY = [
  ...committedPut('k', 'old', 1n, 2n),
  ...committedPut('k', 'v', 3n, 5n),
  rolledBack('k', 6n),
  committed('k', WriteKind.Lock, 7n, 8n),
  lockedBy('k', 9n),
];

/** A call with its start timestamp, and its result if no read fails. */
interface Read {
  readonly start: bigint;
  expect(transaction: ScriptedTransaction): Promise<void>;
}

const LOCK = { primary: bytesOf('k'), startTimestamp: 9n, ttlMs: 3000, kind: WriteKind.Put };
const OWN = { kind: WriteKind.Put, startTimestamp: 3n, commitTimestamp: 5n };
const NEWEST = { kind: WriteKind.Lock, startTimestamp: 7n, commitTimestamp: 8n };

const READS: readonly Read[] = [
  { start: 10n, expect: (transaction) => transaction.expectLock('k', LOCK) },
  { start: 10n, expect: (transaction) => transaction.expectValue('k', 'v') },
  { start: 3n, expect: (transaction) => transaction.expectCurrentWrite('k', OWN) },
  { start: 4n, expect: (transaction) => transaction.expectMostRecentWrite('k', NEWEST) },
];

async function failsEachRead(context: ScenarioContext, { start, expect }: Read): Promise<void> {
  const region = await MvccRegion.start(context, HISTORY);
  const error = new TypeKVError('DiskError', 'injected by the test');
  const fault = new ReadFault(context, region.store.actor, error);
  await fault.atEachRead('the call', async () => {
    const transaction = new ScriptedTransaction(region, start, fault);
    try {
      await expect(transaction);
    } catch (thrown) {
      // The function may throw the error instead of returning the right result.
      if (thrown !== error || fault.failed === undefined) throw thrown;
    }
    expectIteratorsClosed(region, `The call, ${fault.describe()}`);
    transaction.end();
  });
}

function expectIteratorsClosed(region: MvccRegion, call: string): void {
  const { iterators, iteratorSite } = region.store.openHandles();
  const message = (): string => `${call}: expected that all iterators are closed, found ${iterators} open.`;
  check(iterators === 0, 'open iterators', message, () => leak('open iterator', iteratorSite));
}
