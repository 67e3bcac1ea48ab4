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
import { VALUE, type Workload, defineWorkloads, rowKey } from '#grader/costs/workload';
import { bytesOf } from '#kit/bytes';
import { CommitRequest, GetRequest, Op, PrewriteRequest } from '#kit/wire/kvrpc';

function get({ requests }: MeteredRegion, key: string, version = START): Promise<unknown> {
  return requests.kvGet(GetRequest.create({ key: bytesOf(key), version }));
}

function prewrite(
  { requests }: MeteredRegion,
  keys: readonly string[],
  startVersion = START,
  primary = KEYS[0]!,
): Promise<unknown> {
  const mutations = keys.map((key) => ({ op: Op.Put, key: bytesOf(key), value: bytesOf(VALUE) }));
  return requests.kvPrewrite(
    PrewriteRequest.create({ mutations, primaryLock: bytesOf(primary), startVersion, lockTtl: 3_000 }),
  );
}

function commit({ requests }: MeteredRegion, keys: readonly string[], startVersion = START): Promise<unknown> {
  return requests.kvCommit(
    CommitRequest.create({ keys: keys.map((key) => bytesOf(key)), startVersion, commitVersion: startVersion + 1n }),
  );
}

const READS = 'docs/lab4b.md#reads';
const REPEATED = 'docs/lab4b.md#repeated-requests';
const LATCHES = 'docs/lab4b.md#latches';

export const workloads: readonly Workload[] = defineWorkloads('lab4b', {
  get: {
    function: 'kvGet',
    work: '4 gets',
    unrelated,
    docs: READS,
    run: onRegion(prewritten([KEYS[1]!], START - 1n), (region) =>
      region.meter.count(...[KEYS[0]!, KEYS[1]!, REWRITTEN, rowKey('j')].map((key) => () => get(region, key))),
    ),
  },
  prewrite: {
    function: 'kvPrewrite',
    work: 'two prewrites of 10 keys',
    unrelated,
    docs: 'docs/lab4b.md#prewrite',
    run: onRegion([], (region) => region.meter.count(...HALVES.map((keys) => () => prewrite(region, keys)))),
  },
  'repeated-prewrite': {
    function: 'kvPrewrite',
    work: 'a repeated prewrite of 8 keys, and one with a conflict',
    unrelated,
    docs: REPEATED,
    run: onRegion(prewritten(FEW_KEYS), (region) =>
      region.meter.count(
        () => prewrite(region, FEW_KEYS),
        () => prewrite(region, [REWRITTEN]),
      ),
    ),
  },
  commit: {
    function: 'kvCommit',
    work: 'two commits of 10 keys',
    unrelated,
    docs: 'docs/lab4b.md#commit',
    // A commit may look for its own record before it looks at the lock.
    factors: { 'records read': 4, 'iterators opened': Infinity },
    run: onRegion(prewritten(KEYS), (region) =>
      region.meter.count(...HALVES.map((keys) => () => commit(region, keys))),
    ),
  },
  'repeated-commit': {
    function: 'kvCommit',
    work: 'a repeated commit of 8 keys',
    unrelated,
    docs: REPEATED,
    run: onRegion([], (region) => region.meter.count(() => commit(region, FEW_KEYS, COMMITTED - 1n))),
  },
  'concurrent-gets': {
    function: 'kvGet',
    work: 'gets of one key',
    docs: LATCHES,
    run: onRegion([], (region) => region.meter.countConcurrent(() => get(region, KEYS[0]!))),
  },
  'concurrent-prewrites': {
    function: 'kvPrewrite',
    work: 'prewrites of different keys, with one primary key',
    docs: LATCHES,
    run: onRegion([], (region) => region.meter.countConcurrent((i) => prewrite(region, [KEYS[i]!]))),
  },
  'concurrent-commits': {
    function: 'kvCommit',
    work: 'commits of different keys',
    docs: LATCHES,
    run: onRegion(prewritten(KEYS), (region) => region.meter.countConcurrent((i) => commit(region, [KEYS[i]!]))),
  },
  'get-beside-prewrite': {
    function: 'kvGet',
    work: 'a get during a prewrite of another key',
    docs: LATCHES,
    run: onRegion([], (region) =>
      region.meter.countWaits(
        () => prewrite(region, [KEYS[0]!]),
        () => get(region, KEYS[1]!),
      ),
    ),
  },
  kept: regionRetention(
    { function: 'kvCommit', round: 'a prewrite, a commit and a get' },
    async (region, key, start) => {
      await prewrite(region, [key], start, key);
      await commit(region, [key], start);
      await get(region, key, start + 2n);
    },
  ),
});
