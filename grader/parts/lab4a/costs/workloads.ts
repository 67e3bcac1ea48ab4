import {
  COMMITTED,
  KEYS,
  REWRITTEN,
  START,
  UNRELATED,
  onRegion,
  prewritten,
  regionRetention,
} from '#grader/parts/scenarios/meters/metered-region';
import { type Workload, type WorkloadDefinition, defineWorkloads, rowKey } from '#grader/costs/workload';
import { committed, rolledBack } from '#grader/parts/scenarios/mvcc/records';
import { bytesOf } from '#kit/bytes';
import { WriteKind } from '#kit/mvcc/write';

const [KEY, DELETED] = [KEYS[0]!, KEYS[1]!];
const MISSING = rowKey('j');
const RECORDS = [...prewritten([KEY]), rolledBack(KEY, 1_500n), committed(DELETED, WriteKind.Delete, 1_500n, 1_501n)];

/** Calls a function that reads, once for each pair of a key and a start timestamp. */
function reading(
  name: 'getLock' | 'getValue' | 'currentWrite' | 'mostRecentWrite',
  work: string,
  calls: readonly (readonly [string, bigint])[],
): WorkloadDefinition {
  return {
    function: name,
    work,
    unrelated: UNRELATED,
    docs: `docs/lab4a.md#${name === 'getLock' ? 'locks' : 'versions-in-a-sorted-key-space'}`,
    run: onRegion(RECORDS, ({ code, meter, transaction }) => {
      const read = code.load('#labs/lab4a/mvcc')[name];
      const transactions = calls.map(([, start]) => transaction(start));
      return meter.count(
        ...calls.map(
          ([key], i) =>
            () =>
              read(transactions[i]!, bytesOf(key)),
        ),
      );
    }),
  };
}

const THREE_KEYS = [KEY, REWRITTEN, MISSING].map((key) => [key, START] as const);

/** The functions that write have no workload, because the graded tests compare their batches exactly. */
export const workloads: readonly Workload[] = defineWorkloads('lab4a', {
  lock: reading('getLock', '3 keys', THREE_KEYS),
  value: reading('getValue', '4 keys', [...THREE_KEYS, [DELETED, START]]),
  'newest-record': reading('mostRecentWrite', '3 keys', THREE_KEYS),
  'own-record': reading('currentWrite', '4 recent transactions', [
    [KEY, COMMITTED - 1n],
    [KEY, 1_500n],
    [KEY, START],
    [MISSING, START],
  ]),
  kept: regionRetention(
    { function: 'getValue', round: 'a transaction that writes and reads a key' },
    async (region, name, start) => {
      const mvcc = region.code.load('#labs/lab4a/mvcc');
      const key = bytesOf(name);
      await region.store.update(start, [key], async (transaction) => {
        mvcc.putValue(transaction, key, key);
        mvcc.putWrite(transaction, key, start + 1n, { kind: WriteKind.Put, startTimestamp: start });
        mvcc.deleteLock(transaction, key);
      });
      await region.store.read(start + 2n, async (transaction) => {
        for (const read of [mvcc.getLock, mvcc.getValue, mvcc.currentWrite, mvcc.mostRecentWrite])
          await read(transaction, key);
      });
    },
  ),
});
