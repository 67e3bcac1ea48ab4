/**
 * Goal: no request leaves an iterator open. The store closes iterators with their snapshot, which would hide such a
 * leak. Method: give the handlers a store that counts the iterators that are still open when a handler returns.
 */
import { gradedTest } from '#grader/catalogue/define-test';
import { committed, committedPut, lockedBy } from '#grader/parts/scenarios/mvcc/records';
import { MvccRegion } from '#grader/parts/scenarios/mvcc/mvcc-region';
import {
  type RequestName,
  type TransactionRequests,
  describeRequest,
} from '#grader/parts/scenarios/mvcc/transaction-requests';
import { check } from '#harness/scenario/check';
import { leak } from '#harness/simulation/disk/simulated-engine';
import { EMPTY_BYTES, bytesOf } from '#kit/bytes';
import type { WriteBatch } from '#kit/engine';
import type { MvccStore, MvccTransaction } from '#kit/mvcc/mvcc-transaction';
import { WriteKind } from '#kit/mvcc/write';
import { quantity } from '#kit/quantity';

const RECORDS: WriteBatch = [
  ...committedPut('a', 'a1', 1n, 2n),
  lockedBy('b', 20n),
  committed('c', WriteKind.Delete, 3n, 4n),
  ...committedPut('d', 'd1', 1n, 2n),
];

type Call = { readonly [Name in RequestName]: readonly [Name, Parameters<TransactionRequests[Name]>[0]] }[RequestName];

const CALLS: readonly Call[] = [
  ['kvScan', { startKey: EMPTY_BYTES, limit: 1, version: 30n }],
  ['kvScan', { startKey: EMPTY_BYTES, limit: 100, version: 30n }],
  ['kvScan', { startKey: bytesOf('z'), limit: 1, version: 30n }],
  ['kvCheckTxnStatus', { primaryKey: bytesOf('d'), lockTs: 1n, currentTs: 30n }],
  ['kvResolveLock', { startVersion: 5n, commitVersion: 0n }],
  ['kvResolveLock', { startVersion: 20n, commitVersion: 25n }],
  ['kvBatchRollback', { startVersion: 21n, keys: [bytesOf('a'), bytesOf('b')] }],
];

export const openIterators = gradedTest('lab4c', 'open-iterators', {
  title: 'Scans, rollbacks, status checks and kvResolveLock close their iterators, even empty iterators',
  points: 1,
  seeds: 1,
  recordsName: true,
  references: '',
  docsAnchor: 'keys-of-a-scan',
  async run(context) {
    const region = await MvccRegion.start(context, RECORDS);
    for (const [name, request] of CALLS) await checkCall(region, name, request);
  },
});

async function checkCall(region: MvccRegion, name: RequestName, request: Call[1]): Promise<void> {
  const what = `${name}: ${describeRequest(name, request as never)}`;
  const checkClosed = (open: number): void =>
    check(
      open === 0,
      'open iterators',
      () => `${what}.\nExpected that all iterators are closed at its end, found ${quantity(open, 'open one')}.`,
      () => leak('open iterator', region.store.openHandles().iteratorSite),
    );
  await region.send(name, request as never, (handle, store, sent) => handle(countingStore(store, checkClosed), sent));
}

/** @param ended is called with the number of open iterators when the function of a request has returned */
function countingStore(store: MvccStore, ended: (open: number) => void): MvccStore {
  const counting =
    <Response>(run: (transaction: MvccTransaction) => Promise<Response>) =>
    async (transaction: MvccTransaction): Promise<Response> => {
      const { reader } = transaction;
      const open = new Set<object>();
      const iterator: typeof reader.iterator = (cf, range) => {
        const opened = reader.iterator(cf, range);
        open.add(opened);
        return {
          next: () => opened.next(),
          close: () => {
            open.delete(opened);
            opened.close();
          },
        };
      };
      const counted = { get: reader.get.bind(reader), iterator, close: () => reader.close() };
      const response = await run({ ...transaction, reader: counted });
      ended(open.size);
      return response;
    };
  return {
    read: (timestamp, run) => store.read(timestamp, counting(run)),
    update: (timestamp, keys, run) => store.update(timestamp, keys, counting(run)),
  };
}
