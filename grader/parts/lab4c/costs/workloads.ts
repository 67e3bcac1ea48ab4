import {
  COMMITTED,
  FEW_KEYS,
  HALVES,
  KEYS,
  type MeteredRegion,
  REWRITTEN,
  START,
  UNRELATED as unrelated,
  onRegion,
  prewritten,
  regionRetention,
} from '#grader/parts/scenarios/meters/metered-region';
import { type Workload, defineWorkloads, rowKey } from '#grader/costs/workload';
import { rolledBack } from '#grader/parts/scenarios/mvcc/records';
import { bytesOf } from '#kit/bytes';
import { composeTimestamp } from '#kit/timestamp';
import { BatchRollbackRequest, CheckTxnStatusRequest, ResolveLockRequest, ScanRequest } from '#kit/wire/kvrpc';

const AFTER_EXPIRY = composeTimestamp({ physicalMs: 10_000, logical: 0 });

/** Each key is locked by a transaction of its own. */
const startOf = (number: number): bigint => START + BigInt(2 * number);
const SEPARATE_LOCKS = KEYS.flatMap((key, i) => prewritten([key], startOf(i)));

function scan({ requests }: MeteredRegion, start: string, limit: number, version = START): Promise<unknown> {
  return requests.kvScan(ScanRequest.create({ startKey: bytesOf(start), limit, version }));
}

function rollBack({ requests }: MeteredRegion, keys: readonly string[], startVersion = START): Promise<unknown> {
  return requests.kvBatchRollback(BatchRollbackRequest.create({ keys: keys.map((key) => bytesOf(key)), startVersion }));
}

function check({ requests }: MeteredRegion, key: string, lockTs: bigint, currentTs = AFTER_EXPIRY): Promise<unknown> {
  return requests.kvCheckTxnStatus(CheckTxnStatusRequest.create({ primaryKey: bytesOf(key), lockTs, currentTs }));
}

function resolve({ requests }: MeteredRegion, startVersion: bigint, commitVersion: bigint): Promise<unknown> {
  return requests.kvResolveLock(ResolveLockRequest.create({ startVersion, commitVersion }));
}

function lock({ store }: MeteredRegion, key: string, start: bigint): Promise<unknown> {
  return store.update(start, [bytesOf(key)], async ({ batch }) => batch.push(...prewritten([key], start)));
}

const SCANS = 'docs/lab4c.md#keys-of-a-scan';
const ROLLBACK = 'docs/lab4c.md#rollback';
const STATUS = 'docs/lab4c.md#the-status-of-a-transaction';
const RESOLVING = 'docs/lab4c.md#resolving-locks';
const LATCHES = 'docs/lab4b.md#latches';

/** The reference reads most keys in one pass. A scan that calls `nextKey` and `getValue` for each is good, too. */
const KEY_BY_KEY = { 'records read': 4, 'iterators opened': Infinity };

/** A check may first look without the latch. */
const LOOKS_FIRST = { 'readers opened': 3 };

export const workloads: readonly Workload[] = defineWorkloads('lab4c', {
  'next-key': {
    function: 'nextKey',
    work: '3 calls',
    unrelated,
    docs: SCANS,
    run: onRegion([], ({ code, meter, transaction }) => {
      const { nextKey } = code.load('#labs/lab4c/scanner');
      const reading = transaction(START);
      return meter.count(...['', rowKey('k'), rowKey('zz')].map((start) => () => nextKey(reading, bytesOf(start))));
    }),
  },
  'short-scan': {
    function: 'kvScan',
    work: 'a scan of 2 keys',
    unrelated,
    docs: SCANS,
    factors: KEY_BY_KEY,
    run: onRegion([], (region) => region.meter.count(() => scan(region, rowKey('k'), 2))),
  },
  'long-scan': {
    function: 'kvScan',
    work: 'a scan of 21 keys',
    unrelated,
    docs: SCANS,
    factors: { ...KEY_BY_KEY, 'bytes read': 1.8 },
    run: onRegion([], (region) => region.meter.count(() => scan(region, rowKey('k'), [...KEYS, REWRITTEN].length))),
  },
  rollback: {
    function: 'kvBatchRollback',
    work: 'two rollbacks of 10 keys',
    unrelated,
    docs: ROLLBACK,
    run: onRegion(prewritten(KEYS), (region) =>
      region.meter.count(...HALVES.map((keys) => () => rollBack(region, keys))),
    ),
  },
  'repeated-rollback': {
    function: 'kvBatchRollback',
    work: 'a repeated rollback of 8 keys',
    unrelated,
    docs: ROLLBACK,
    run: onRegion(
      FEW_KEYS.map((key) => rolledBack(key, START)),
      (region) => region.meter.count(() => rollBack(region, FEW_KEYS)),
    ),
  },
  'check-unchanged': {
    function: 'kvCheckTxnStatus',
    work: 'a running and a committed transaction',
    unrelated,
    docs: STATUS,
    factors: LOOKS_FIRST,
    run: onRegion(prewritten(FEW_KEYS), (region) =>
      region.meter.count(
        () => check(region, KEYS[0]!, START, START + 1n),
        () => check(region, KEYS[0]!, COMMITTED - 1n),
      ),
    ),
  },
  'check-expired': {
    function: 'kvCheckTxnStatus',
    work: 'an expired and a missing lock',
    unrelated,
    docs: STATUS,
    factors: LOOKS_FIRST,
    run: onRegion(prewritten(FEW_KEYS), (region) =>
      region.meter.count(
        () => check(region, KEYS[0]!, START),
        () => check(region, KEYS[0]!, START + 2n),
      ),
    ),
  },
  'resolve-commit': {
    function: 'kvResolveLock',
    work: 'committing 20 locks',
    unrelated,
    docs: RESOLVING,
    // A commit may look for its own record before it looks at the lock.
    factors: { 'iterators opened': 30 },
    run: onRegion(prewritten(KEYS), (region) => region.meter.count(() => resolve(region, START, START + 1n))),
  },
  'resolve-rollback': {
    function: 'kvResolveLock',
    work: 'rolling back 20 locks',
    unrelated,
    docs: RESOLVING,
    run: onRegion(prewritten(KEYS), (region) => region.meter.count(() => resolve(region, START, 0n))),
  },
  'resolve-nothing': {
    function: 'kvResolveLock',
    work: 'a transaction without locks',
    unrelated,
    docs: RESOLVING,
    run: onRegion([], (region) => region.meter.count(() => resolve(region, START, 0n))),
  },
  'concurrent-scans': {
    function: 'kvScan',
    work: 'scans of the same keys',
    docs: LATCHES,
    run: onRegion([], (region) => region.meter.countConcurrent(() => scan(region, rowKey('k'), 2))),
  },
  'concurrent-rollbacks': {
    function: 'kvBatchRollback',
    work: 'rollbacks of different keys',
    docs: LATCHES,
    run: onRegion(prewritten(KEYS), (region) => region.meter.countConcurrent((i) => rollBack(region, [KEYS[i]!]))),
  },
  'concurrent-checks': {
    function: 'kvCheckTxnStatus',
    work: 'checks of different transactions',
    docs: LATCHES,
    run: onRegion(SEPARATE_LOCKS, (region) => region.meter.countConcurrent((i) => check(region, KEYS[i]!, startOf(i)))),
  },
  'concurrent-resolves': {
    function: 'kvResolveLock',
    work: 'different transactions',
    docs: LATCHES,
    run: onRegion(SEPARATE_LOCKS, (region) =>
      region.meter.countConcurrent((i) => resolve(region, startOf(i), 0n), 'writes'),
    ),
  },
  kept: regionRetention(
    { function: 'kvResolveLock', round: 'two transactions that end, and a scan' },
    async (region, key, start) => {
      await lock(region, key, start);
      await rollBack(region, [key], start);
      await lock(region, key, start + 1n);
      await check(region, key, start + 1n, start + 2n);
      await resolve(region, start + 1n, start + 3n);
      await scan(region, key, 1, start + 4n);
    },
  ),
});
