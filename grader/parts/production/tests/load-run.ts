/**
 * Limits protect a cluster from overload, and must not harm ordinary use. This run has no faults. It draws the limits
 * small, and has slow transactions and a distant scheduler. While fewer callers wait than the queues can hold, every
 * request must succeed. Then a client is overloaded: a refused write must have no effect, and the client must recover.
 */
import type { KvClient } from '#cluster/client/kv-client';
import type { CallResult } from '#cluster/client/store-connection';
import type { ClientTransaction } from '#cluster/client/transactions/client-transaction';
import type { TransactionClient } from '#cluster/client/transactions/transaction-client';
import { RAW_KEYS_END } from '#cluster/keys/key-ranges';
import { REQUEST_OPTIONS } from '#cluster/profiles';
import { waitUntil } from '#grader/parts/scenarios/store/simulate-cluster';
import { check, checkBytes, checkEqual } from '#harness/scenario/check';
import type { ScenarioContext } from '#harness/scenario/context';
import { clientClasses } from '#harness/scenario/store/client-classes';
import { clientRuntime } from '#harness/scenario/store/client-runtime';
import { SimulatedConnection } from '#harness/scenario/store/simulated-connection';
import { CrashingClient } from '#harness/scenario/transactions/crashing-client';
import type { SimulatedClient } from '#harness/simulation/simulated-client';
import { alwaysUnsafe } from '#harness/verdict/cause';
import { bytesOf, printBytes } from '#kit/bytes';

import { FeedWorkload } from './feed-workload';
import { CALLERS_MAX, MERGED_BYTES, SCHEDULER_DISTANCE, WORK, clientLimits, storeLimits } from './load-settings';
import { type ProductionCluster, startProduction } from './production-cluster';

const PROPERTY = 'service below the limits';

/** Each of these keys gets its own region. With a distant scheduler, one look-up after the other would time out. */
const SPREAD_KEYS = keysOf('spread', 30);
const REGION_BYTES = 500;
const SPREAD_VALUE = new Uint8Array(REGION_BYTES);

const COUNTER = bytesOf('counter');
const INCREMENTS = 5;

/** A store counts a value of this size when it reads it. */
const LARGE = { key: bytesOf('large'), value: new Uint8Array(3_000) };
const UNUSED_KEY = bytesOf('large 2');
/** This value exceeds the drawn limit of a scan. No scan of a client reaches it, because its key is the first one. */
const HUGE = { key: bytesOf('huge'), value: new Uint8Array(30_000) };
/** The table in memory has room for these values, so reads that begin together hold them at the same time. */
const TABLE_BYTES = 1_000_000;

/** The timeout of the overloaded client. It is short, so that few requests fill its time. */
const IMPATIENT_MS = 400;
const STEP_MS_MAX = 60_000;

export async function runLoad(context: ScenarioContext): Promise<void> {
  const options = { stores: 3, regionMaxBytes: REGION_BYTES, tableBytes: TABLE_BYTES, limits: storeLimits(context) };
  const cluster = await startProduction(context, options);
  const feed = context.hasPart('lab6c') ? new FeedWorkload(context, cluster, context.setting(MERGED_BYTES)) : undefined;
  const run = new LoadRun(context, cluster);
  const step = (name: string, work: Promise<unknown>) => context.within(STEP_MS_MAX, name, work);
  context.describe = () => cluster.group.describe();
  await step('A client writes the first data', run.open());
  await step('Clients use one region', run.useOneRegion());
  await step('A client writes to all regions', run.writeAllRegions());
  if (feed !== undefined) await step('The feed delivers all changes', feed.finish());
  await step('Distant clients get their answers', Promise.all([run.readAllRegions(), run.incrementCounter()]));
  await step('An overloaded client recovers', run.overload());
}

/** A client of both APIs, with the options of a real one. */
interface Client {
  readonly simulated: SimulatedClient;
  readonly raw: KvClient;
  readonly transactions: TransactionClient;
}

class LoadRun {
  private readonly near: Client;

  constructor(
    private readonly context: ScenarioContext,
    private readonly cluster: ProductionCluster,
  ) {
    this.near = this.newClient();
  }

  async open(): Promise<void> {
    const { context, cluster, near } = this;
    await this.answered(near, 'put a large value', () => near.raw.put(LARGE));
    await this.answered(near, 'put a huge value', () => near.raw.put(HUGE));
    await this.transact(near, 'put all keys', async (transaction) => {
      for (const key of SPREAD_KEYS) transaction.put(key, SPREAD_VALUE);
    });
    const isSplit = (): boolean => cluster.group.newestRegions().length >= SPREAD_KEYS.length;
    await waitUntil(context, 'Each key has its own region', isSplit, STEP_MS_MAX);
  }

  /** Raw reads of a large value, then small transactions on neighbouring keys, while others read these keys. */
  async useOneRegion(): Promise<void> {
    const { near } = this;
    const get = () => this.answered(near, 'get the large value', () => near.raw.get(LARGE));
    const scan = () => this.answered(near, 'scan', () => near.raw.scan({ startKey: LARGE.key, limit: 2 }));
    await times<unknown>(CALLERS_MAX, (i) => (i % 2 === 0 ? get() : scan()));
    for (let i = 0; i < 3; i++) await this.callInOneBatch();
    await this.scanTooMuch();
    const keys = keysOf('neighbour', 4);
    const clients = [near, this.newClient()];
    await times(CALLERS_MAX / 2, (i) => {
      const key = keys[(i >> 1) % keys.length]!;
      return this.transact(clients[i % 2]!, `get and put ${printBytes(key)}`, async (transaction) => {
        await transaction.get(key);
        transaction.put(key, key);
      });
    });
  }

  /**
   * A real store gets many requests in one message, but the simulated network delivers them one by one. So this calls
   * the handlers directly. They may refuse, because a client would try again.
   */
  private async callInOneBatch(): Promise<void> {
    const { key } = LARGE;
    const { service, request } = this.leaderOf(key);
    if (service === undefined) return;
    await times(4, () => service.rawGet({ ...request, key }));
    await times(4, () => service.rawScan({ ...request, startKey: key, limit: 1 }));
    await times(4, () => service.rawPut({ ...request, ...LARGE }));
    await times(4, () => service.rawDelete({ ...request, key: UNUSED_KEY }));
  }

  /** A real server reports this error to its client, but the simulated network cannot carry it. */
  private async scanTooMuch(): Promise<void> {
    const { service, request } = this.leaderOf(HUGE.key);
    await service?.rawScan({ ...request, startKey: HUGE.key, limit: 2 }).catch((error: unknown) => {
      if ((error as Error).name !== 'AnswerTooLarge') throw error;
    });
  }

  private leaderOf(key: Uint8Array) {
    const { group } = this.cluster;
    const { id: regionId, regionEpoch } = group.regionOf(key);
    const request = { context: { regionId, regionEpoch, term: 0 }, cf: '' };
    return { service: group.leader(regionId)?.service, request };
  }

  /** Some transactions also lock a key in one common region, so that the requests of their commits meet there. */
  async writeAllRegions(): Promise<void> {
    const common = keysOf('common', SPREAD_KEYS.length);
    await times(SPREAD_KEYS.length, (i) =>
      this.transact(this.near, `put ${printBytes(SPREAD_KEYS[i]!)}`, async (transaction) => {
        transaction.put(SPREAD_KEYS[i]!, SPREAD_VALUE);
        if (i % 5 === 0) transaction.lock(common[i]!);
      }),
    );
  }

  /** A new client knows no region. */
  async readAllRegions(): Promise<void> {
    const client = this.newClient(this.context.setting(SCHEDULER_DISTANCE));
    await times(CALLERS_MAX, async (i) => {
      const key = SPREAD_KEYS[i % SPREAD_KEYS.length]!;
      const name = `get ${printBytes(key)}`;
      const value = await this.succeeded(client, name, () => client.transactions.getNewest(key));
      checkBytes(value, SPREAD_VALUE, 'linearizability', name, alwaysUnsafe);
    });
  }

  /** The transactions of the second client are slow only when they are repeated, so their turns are too short. */
  async incrementCounter(): Promise<void> {
    const { context } = this;
    const [client, other] = [this.newClient(context.setting(SCHEDULER_DISTANCE)), this.newClient()];
    const count = async (transaction: ClientTransaction, key: Uint8Array): Promise<number> =>
      (await transaction.get(key))?.[0] ?? 0;
    const incrementAll = async (by: Client, key: Uint8Array, workMs: (run: number) => number): Promise<void> => {
      await times(INCREMENTS, () => {
        let runs = 0;
        return this.transact(by, `increment ${printBytes(key)}`, async (transaction) => {
          const before = await count(transaction, key);
          await context.simulation.sleep(workMs(++runs));
          transaction.put(key, Uint8Array.of(before + 1));
        });
      });
      const found = await this.transact(by, `get ${printBytes(key)}`, (transaction) => count(transaction, key));
      checkEqual(found, INCREMENTS, 'linearizability', `Expected ${printBytes(key)} to be`, undefined, alwaysUnsafe);
    };
    const workMs = context.setting(WORK);
    await Promise.all([
      incrementAll(client, COUNTER, () => workMs),
      incrementAll(other, bytesOf('other counter'), (run) => (run === 1 ? 0 : workMs)),
    ]);
  }

  /** The first burst meets an empty cache of regions, the second one a full window, and the third one a busy key. */
  async overload(): Promise<void> {
    const { near } = this;
    const client = this.newClient(0, IMPATIENT_MS);
    const keys = keysOf('overload', 2 * CALLERS_MAX);
    const put = (key: Uint8Array) =>
      client.simulated.operation(`put ${printBytes(key)}`, () => client.raw.put({ key, value: new Uint8Array() }));
    await times(keys.length, () => client.simulated.operation('get', () => client.raw.get({ key: keys[0]! })));
    const slowWrite = async (transaction: ClientTransaction): Promise<void> => {
      transaction.put(COUNTER, COUNTER);
      await this.context.simulation.sleep(IMPATIENT_MS / 2);
    };
    const results = await Promise.all(keys.map(put));
    const stored = await this.answered(near, 'scan', () => near.raw.scan({ startKey: keys[0]!, limit: keys.length }));
    const storedKeys = new Set(stored.map(({ key }) => String(key)));
    for (const [i, { kind }] of results.entries())
      check(
        kind === 'unknown' || storedKeys.has(String(keys[i])) === (kind === 'answered'),
        'linearizability',
        () => `A put of ${printBytes(keys[i]!)} was ${kind}, but a later scan disagrees.`,
        alwaysUnsafe,
      );
    await times(INCREMENTS, () => toOutcome(() => client.transactions.run(slowWrite, IMPATIENT_MS)));
    await this.answered(client, 'get after an overload', () => client.raw.get(LARGE));
  }

  /** @param distanceMs is added to each call of the scheduler */
  private newClient(distanceMs = 0, timeoutMs?: number): Client {
    const { context } = this;
    const { simulation } = context;
    const { group, scheduler, code, options } = this.cluster;
    const classes = clientClasses(code);
    const simulated = context.client();
    const runtime = new CrashingClient(simulation).runtime(clientRuntime(simulation, simulated.id));
    const [regions, timestamps] = [group.regionsFor(simulated), scheduler.clientFor(simulated)];
    const requests = {
      ...REQUEST_OPTIONS,
      ...(timeoutMs !== undefined && { timeoutMs }),
      limits: clientLimits(context),
      connection: new SimulatedConnection(simulated, group),
      regions: (key: Uint8Array) => simulation.sleep(distanceMs).then(() => regions(key)),
      runtime,
    };
    const transactions = new classes.TransactionClient({
      ...options,
      requests: new classes.RegionRequests(requests),
      runtime,
      timestamp: () => simulation.sleep(distanceMs).then(() => timestamps.timestamp()),
    });
    return { simulated, raw: new classes.KvClient(requests, RAW_KEYS_END), transactions };
  }

  private transact<Result>(
    client: Client,
    name: string,
    work: (transaction: ClientTransaction) => Promise<Result>,
  ): Promise<Result> {
    return this.succeeded(client, `transaction: ${name}`, () => client.transactions.run(work));
  }

  /** Like `answered`, for an operation that reports its failure with an error. */
  private succeeded<Result>(client: Client, name: string, run: () => Promise<Result>): Promise<Result> {
    return this.answered(client, name, () => toOutcome(run));
  }

  private async answered<Result>(
    { simulated }: Client,
    name: string,
    run: () => Promise<CallResult<Result>>,
  ): Promise<Result> {
    const result = await simulated.operation(name, run);
    check(
      result.kind === 'answered',
      PROPERTY,
      () =>
        `${simulated.actor}, ${name}: expected an answer, because there is no fault and the load is below the ` +
        `limits. Found the outcome '${result.kind}'.`,
    );
    return result.response;
  }
}

/** The outcomes by the names of the errors. The code under test has its own copies of their classes. */
const FAILURES = new Map<string, 'refused' | 'unknown'>([
  ['Unavailable', 'refused'],
  ['NotCommitted', 'refused'],
  ['OutcomeUnknown', 'unknown'],
]);

async function toOutcome<Result>(run: () => Promise<Result>): Promise<CallResult<Result>> {
  try {
    return { kind: 'answered', response: await run() };
  } catch (error) {
    const kind = FAILURES.get((error as Error).name);
    if (kind === undefined) throw error;
    return { kind };
  }
}

function keysOf(prefix: string, length: number): Uint8Array[] {
  return Array.from({ length }, (_, i) => bytesOf(`${prefix} ${String(i).padStart(2, '0')}`));
}

function times<Result>(length: number, start: (i: number) => Promise<Result>): Promise<Result[]> {
  return Promise.all(Array.from({ length }, (_, i) => start(i)));
}
