/**
 * Reaches the limits at which a request is split or refused, with their real values. All data is in one region. Only
 * one client writes at a time, so the expected result of every read is known.
 */
import type { CallResult } from '#cluster/client/store-connection';
import type { TransactionPage } from '#cluster/client/transactions/client-transaction';
import type { TransactionClient } from '#cluster/client/transactions/transaction-client';
import type { TransactionOptions } from '#cluster/client/transactions/transaction-options';
import { RAW_KEYS_END, SQL_PREFIX } from '#cluster/keys/key-ranges';
import { FAST_COMMITS, REQUEST_OPTIONS } from '#cluster/profiles';
import { changesOn } from '#grader/parts/scenarios/changes/committed-changes';
import { waitUntil } from '#grader/parts/scenarios/store/simulate-cluster';
import { check, checkBytes, checkEqual, checkRefused, checkSame } from '#harness/scenario/check';
import type { ScenarioContext } from '#harness/scenario/context';
import { CLUSTER_ID } from '#harness/scenario/scheduler/scheduler-access';
import { clientClasses } from '#harness/scenario/store/client-classes';
import { SimulatedConnection } from '#harness/scenario/store/simulated-connection';
import { StoreClient } from '#harness/scenario/store/store-client';
import { alwaysUnsafe } from '#harness/verdict/cause';
import type { Property } from '#harness/verdict/property';
import { bytesOf, concatBytes } from '#kit/bytes';
import type { KeyValue } from '#kit/engine';
import { MAX_BATCH_BYTES } from '#kit/limits';
import { quantity } from '#kit/quantity';
import { LOGICAL_LIMIT } from '#kit/timestamp';
import { Op, PrewriteRequest } from '#kit/wire/kvrpc';

import { FeedWorkload } from './feed-workload';
import { clientOptions } from './key-workloads';
import { retried } from './old-timestamps';
import { type ProductionCluster, hasSql, startProduction } from './production-cluster';

const KIB = 1024;

/** More keys or locks than one request has, which is 256. */
const OVER_ONE_REQUEST = 300;
/** With keys of this length, that many locks also exceed the 512 KiB that a store resolves at once. */
const LONG_KEY_BYTES = 600;
/** Each value makes a large command. Together they exceed the 4 MiB of one phase, of a scan and of a feed's page. */
const LARGE_VALUES = { count: 16, bytes: 320 * KIB };
/** More keys with garbage than one request collects, which is 1,000. */
const OVERWRITTEN_KEYS = 1_100;
/** More records than one request of the coprocessor reads, which is 16,384. */
const DELETED_KEYS = 16_400;
const ONE_PHASE_KEYS = 4_096;
/** More records than a store steps over before it remembers them as a run, which is 8. */
const LOCKS_IN_A_ROW = 12;

/** With this factor, every sync takes longer than the 3 s after which a disk counts as stuck. */
const STUCK_DISK_FACTOR = 12_000;
const REPLACED_WITHIN_MS = 10_000;
/** A store keeps the session of a feed for a minute. */
const UNPOLLED_MS = 61_000;
const STEP_MS_MAX = 60_000;

const CLUSTER = {
  stores: 3,
  hasRealSizes: true,
  regionMaxBytes: 96 * KIB * KIB,
  // Long scans must read from the disk.
  tableBytes: 200 * KIB,
  // The collector of the cluster waits for longer than the run lasts.
  lifetimeMs: 10 * 60_000,
};

export async function runLargeRequests(context: ScenarioContext): Promise<void> {
  const cluster = await startProduction(context, CLUSTER);
  const feed = context.hasPart('lab6c') ? new FeedWorkload(context, cluster) : undefined;
  const run = new LargeRequestRun(context, cluster);
  const step = (name: string, work: Promise<unknown>) => context.within(STEP_MS_MAX, name, work);
  await step('A client writes the first key', run.write(writesOf('first', 1, numbered)));
  await step('Many callers get timestamps', run.takeManyTimestamps());
  await step('A large write outlives a stuck disk', run.writeToStuckDisk());
  await step('A long raw scan is answered', run.scanRawKeys());
  await step('A request that is too large is refused', run.exceedOneEntry());
  if (feed !== undefined) {
    await step('The feed delivers the first key', feed.finish());
    await context.simulation.sleep(UNPOLLED_MS);
    await step('A client leaves many locks', run.abandon('left to the feed'));
  }
  await step('Large values are written and read', run.useLargeValues());
  if (feed !== undefined) await step('The feed delivers all changes', feed.finish());
  const safePoint = await context.within(STEP_MS_MAX, 'Many keys are overwritten', run.leaveGarbage());
  await step('Scans cross many deleted keys', run.crossDeletedKeys());
  await step('Old versions are collected', run.collect(safePoint));
  await step('A key is locked many times', run.lockRepeatedly());
}

/** A key as text, and its value; `undefined` deletes the key. */
type Write = readonly [key: string, value: Uint8Array | undefined];

/** A timestamp, and the number of keys that exist at it. */
interface SafePoint {
  readonly timestamp: bigint;
  readonly keys: number;
}

class LargeRequestRun {
  private readonly options: TransactionOptions;
  private readonly transactions: TransactionClient;
  private readonly raw: StoreClient;
  /** The newest committed value of each key that a transaction has written. */
  private readonly expected = new Map<string, Uint8Array>();

  constructor(
    private readonly context: ScenarioContext,
    private readonly cluster: ProductionCluster,
  ) {
    const { group, code } = cluster;
    this.options = this.newOptions();
    this.transactions = new (clientClasses(code).TransactionClient)({ ...this.options, ...FAST_COMMITS });
    this.raw = new StoreClient(context.simulation, context.client(), group, {}, { code, end: RAW_KEYS_END });
  }

  /** The options of a real client. It uses the keys of SQL, because the coprocessor reads no others. */
  private newOptions(): TransactionOptions {
    const { context, cluster } = this;
    const client = context.client();
    const options = clientOptions(context, cluster, client);
    const requests = new (clientClasses(cluster.code).RegionRequests)({
      ...REQUEST_OPTIONS,
      connection: new SimulatedConnection(client, cluster.group),
      regions: cluster.group.regionsFor(client),
      runtime: options.runtime,
    });
    return { ...options, requests, keyPrefix: SQL_PREFIX };
  }

  /** This calls the scheduler directly, so that both requests arrive in the same millisecond. */
  async takeManyTimestamps(): Promise<void> {
    const { group, code } = this.cluster;
    const { SchedulerCallClient } = code.load('#cluster/scheduler/scheduler-call-client');
    const { assembled } = group.stores[group.replicated!.leader! - 1]!.service!;
    const client = new SchedulerCallClient(CLUSTER_ID, assembled.schedulerCalls!);
    // The two requests of the batch arrive while the scheduler confirms its leadership for this call. So they share the
    // next confirmation, and are answered in the same millisecond.
    const earlier = client.gcSafePoint();
    const timestamps = await Promise.all(Array.from({ length: LOGICAL_LIMIT + 1 }, () => client.timestamp()));
    await earlier;
    const wrong = timestamps.findIndex((timestamp, i) => i > 0 && timestamp <= timestamps[i - 1]!);
    check(
      wrong < 0,
      'linearizability',
      () => `Expected timestamp ${wrong + 1} of a batch after the previous one.`,
      // The requests are concurrent, so only a timestamp that was issued twice is harm.
      () => ({ unsafe: new Set(timestamps).size < timestamps.length }),
    );
  }

  /** The leader's disk gets stuck during a large write. Another store must take over. */
  async writeToStuckDisk(): Promise<void> {
    const { context, raw } = this;
    const { group } = this.cluster;
    const [key, value] = [bytesOf('stuck'), largeValue(1)];
    await this.putRaw(key, key);
    const store = group.leader()!.id;
    const recover = context.startFault({ kind: 'slow disk', store, factor: STUCK_DISK_FACTOR });
    const isReplaced = (): boolean => (group.leader()?.id ?? store) !== store;
    await Promise.all([
      this.putRaw(key, value),
      waitUntil(context, 'A leader with a stuck disk is replaced', isReplaced, REPLACED_WITHIN_MS).then(recover),
    ]);
    await waitUntil(context, 'The store with the stuck disk catches up', () => group.isCaughtUp(), STEP_MS_MAX);
    const found = await responseOf(() => raw.get(key));
    checkBytes(found ?? undefined, value, 'linearizability', 'A read after a write to a stuck disk', alwaysUnsafe);
  }

  async scanRawKeys(): Promise<void> {
    const entries = writesOf('raw', OVER_ONE_REQUEST, numbered).map(([key, value]) => ({
      key: bytesOf(key),
      value: value!,
    }));
    await Promise.all(entries.map(({ key, value }) => this.putRaw(key, value)));
    const found = await responseOf(() => this.raw.scan(entries[0]!.key, entries.length));
    checkEntries(found, entries, 'linearizability', 'A raw scan');
  }

  private async putRaw(key: Uint8Array, value: Uint8Array): Promise<void> {
    await responseOf(() => this.raw.put(key, value));
  }

  /** This calls the store directly, because the simulated network cannot carry the error. */
  async exceedOneEntry(): Promise<void> {
    const key = concatBytes(SQL_PREFIX, bytesOf('refused 0'));
    const request = PrewriteRequest.create({
      mutations: [{ op: Op.Put, key, value: new Uint8Array(MAX_BATCH_BYTES) }],
      primaryLock: key,
      startVersion: await retried(this.options.timestamp),
      tryOnePc: true,
    });
    const prewrite = () => this.cluster.group.leader()!.service!.kvPrewrite(request);
    await checkRefused('InvalidArgument', 'answers', 'A prewrite that is larger than an entry', prewrite);
    await this.checkRange('refused');
  }

  async useLargeValues(): Promise<void> {
    await this.write(writesOf('large', LARGE_VALUES.count, largeValue));
    await this.checkRange('large');
  }

  /** A client commits the primary key of a transaction, and ends before it has removed the other locks. */
  async abandon(name: string): Promise<void> {
    const options = { ...this.newOptions(), usesAsyncCommit: false, usesOnePhaseCommit: false };
    const { requests } = options;
    const send = requests.send.bind(requests);
    let commits = 0;
    const withOneCommit: typeof send = (method, ...rest) =>
      method === 'kvCommit' && ++commits > 1 ? new Promise(() => undefined) : send(method, ...rest);
    Object.defineProperty(requests, 'send', { value: withOneCommit });
    const writes = writesOf(name, OVER_ONE_REQUEST, numbered);
    await this.write(
      writes.map(([key, value]) => [key.padEnd(LONG_KEY_BYTES), value]),
      new (clientClasses(this.cluster.code).TransactionClient)(options),
    );
  }

  /** Leaves old versions, tombstones and locks for the collector. */
  async leaveGarbage(): Promise<SafePoint> {
    await this.write(writesOf('overwritten', OVERWRITTEN_KEYS, () => bytesOf('old')));
    await this.write(writesOf('overwritten', OVERWRITTEN_KEYS, (i) => (i % 2 === 0 ? numbered(i) : undefined)));
    await this.abandon('left to the collector');
    return { timestamp: await retried(this.options.timestamp), keys: this.expected.size };
  }

  /** The range has keys only at its two ends. Its last transaction has too many keys for one phase. */
  async crossDeletedKeys(): Promise<void> {
    const isDeleted = (i: number): boolean => i >= OVER_ONE_REQUEST && i < OVER_ONE_REQUEST + DELETED_KEYS;
    const writes = writesOf('sparse', DELETED_KEYS + 2 * OVER_ONE_REQUEST, (i) =>
      isDeleted(i) ? undefined : numbered(i),
    );
    while (writes.length > 2 * ONE_PHASE_KEYS) await this.write(writes.splice(0, ONE_PHASE_KEYS));
    await this.write(writes);
    await this.checkRange('sparse');
  }

  /** Up to the safe point, exactly the newest version of each key must remain. */
  async collect({ timestamp, keys }: SafePoint): Promise<void> {
    const { group, scheduler, code, options } = this.cluster;
    const { GarbageCollector } = code.load('#cluster/client/transactions/garbage-collector');
    const atOnce = { keyPrefix: options.keyPrefix!, lifetimeMs: 1, timestamp: () => Promise.resolve(timestamp) };
    await new GarbageCollector({ ...this.options, ...atOnce }, scheduler.clientFor(this.context.client())).collect();
    const kept = [...changesOn(group.leader()!.disk.tree)].filter((change) => change.commitTimestamp <= timestamp);
    checkEqual(
      kept.length,
      keys,
      'garbage collection',
      'Expected the number of versions after a collection to be',
      undefined,
      () => ({ unsafe: kept.length < keys }),
    );
    for (const name of ['overwritten', 'left to the collector']) await this.checkRange(name);
  }

  /** Each round leaves a run of records that are no versions. A snapshot from before it must not be affected. */
  async lockRepeatedly(): Promise<void> {
    const name = 'locked 00000';
    const key = bytesOf(name);
    for (const value of [numbered(1), undefined, numbered(2)]) {
      const [earlier, earlierValue] = [await retried(() => this.transactions.begin()), this.expected.get(name)];
      await this.write([[name, value]]);
      for (let i = 0; i < LOCKS_IN_A_ROW; i++) {
        const transaction = await retried(() => this.transactions.begin());
        checkBytes(await transaction.get(key), value, 'snapshot isolation', 'A read of a locked key', alwaysUnsafe);
        transaction.lock(key);
        await transaction.commit();
      }
      await this.checkRange('locked');
      checkBytes(await earlier.get(key), earlierValue, 'snapshot isolation', 'A read before the locks', alwaysUnsafe);
    }
  }

  async write(writes: readonly Write[], client = this.transactions): Promise<void> {
    const transaction = await retried(() => client.begin());
    for (const [key, value] of writes)
      if (value === undefined) transaction.delete(bytesOf(key));
      else transaction.put(bytesOf(key), value);
    const { kind } = await transaction.commit();
    checkEqual(kind, 'committed', 'service below the limits', `Expected a transaction of ${writes.length} keys to be`);
    for (const [key, value] of writes)
      if (value === undefined) this.expected.delete(key);
      else this.expected.set(key, value);
  }

  /** Scans the keys of `writesOf(name)` forwards and, if the stores have a coprocessor, backwards. */
  private async checkRange(name: string): Promise<void> {
    const keys = [...this.expected.keys()].filter((key) => key.startsWith(`${name} `)).sort();
    const entries = keys.map((key) => ({ key: bytesOf(key), value: this.expected.get(key)! }));
    const range = { start: bytesOf(`${name} `), end: bytesOf(`${name}!`), limit: entries.length + 1 };
    const transaction = await retried(() => this.transactions.begin());
    checkEntries(await transaction.scan(range), entries, 'snapshot isolation', `A scan of the keys "${name}"`);
    if (hasSql(this.context)) {
      const found: KeyValue[] = [];
      for (let end: Uint8Array | undefined = range.end; end !== undefined;) {
        const page: TransactionPage = await transaction.scanPageBack({ ...range, end });
        found.push(...page.entries);
        end = page.next;
      }
      checkEntries(found, entries.toReversed(), 'snapshot isolation', `A backward scan of the keys "${name}"`);
    }
    transaction.rollback();
  }
}

/** Repeats a request until it is answered. */
async function responseOf<Response>(request: () => Promise<CallResult<Response>>): Promise<Response> {
  for (;;) {
    const result = await request();
    if (result.kind === 'answered') return result.response;
  }
}

/** Writes of the keys `name 00000`, `name 00001` and so on. */
function writesOf(name: string, length: number, value: (i: number) => Uint8Array | undefined): Write[] {
  return Array.from({ length }, (_, i) => [`${name} ${String(i).padStart(5, '0')}`, value(i)]);
}

function numbered(i: number): Uint8Array {
  return bytesOf(String(i));
}

function largeValue(i: number): Uint8Array {
  return new Uint8Array(LARGE_VALUES.bytes).fill(i);
}

function checkEntries(
  found: readonly KeyValue[],
  expected: readonly KeyValue[],
  property: Property,
  what: string,
): void {
  checkSame(found, expected, property, {
    print: ({ length }) => `${quantity(length, 'entry', 'entries')}`,
    message: (wanted, actual) => `${what}: expected ${wanted}, found ${actual}.`,
    about: alwaysUnsafe,
  });
}
