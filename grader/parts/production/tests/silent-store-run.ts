/**
 * One store is silent for a long time, while regions split. The others are a majority, so after a failover every
 * request must succeed, and soon be as fast as before. The clients have the timeouts of real clients.
 */
import type { KvClient } from '#cluster/client/kv-client';
import { type CallResult, mapResult } from '#cluster/client/store-connection';
import type { TransactionClient } from '#cluster/client/transactions/transaction-client';
import { COPIER_PREFIX, RAW_KEYS_END } from '#cluster/keys/key-ranges';
import { REQUEST_OPTIONS } from '#cluster/profiles';
import { Draws } from '#grader/parts/scenarios/draws';
import { check } from '#harness/scenario/check';
import type { ScenarioContext } from '#harness/scenario/context';
import { clientClasses } from '#harness/scenario/store/client-classes';
import { clientRuntime } from '#harness/scenario/store/client-runtime';
import { SimulatedConnection } from '#harness/scenario/store/simulated-connection';
import type { KvStore } from '#harness/scenario/store/store-group';
import { CrashingClient } from '#harness/scenario/transactions/crashing-client';
import { purpose } from '#harness/simulation/choices/choices';
import type { SimulatedClient } from '#harness/simulation/simulated-client';
import { MICROSECONDS_PER_MILLISECOND } from '#harness/simulation/simulation';
import { EMPTY_BYTES, bytesOf, printBytes } from '#kit/bytes';
import { peerOnStore } from '#kit/store/region';
import { Unavailable } from '#kit/unavailable';

import { watchLogBytes } from './log-bytes';
import { type ProductionCluster, hasSql, startProduction } from './production-cluster';
import { SimulatedSqlClient, type SqlServerNode, addSqlServer } from './sql-client';

const SILENCE = purpose('production: silent store');

const PROPERTY = 'liveness';

/** No request may fail that begins this long after the store became silent. */
const FAILOVER_MS = 3_000;
/** From this time on, the clients that were busy all the time have found the new leaders. */
const RECOVERED_MS = 6_000;
const SILENT_MS = 9_000;
/** Less than the timeout of one attempt, so a request that waits for the silent store exceeds it. */
const LATENCY_MS_MAX = 900;

const HIBERNATED_AFTER_MS = 1_500;
const REQUEST_INTERVAL_MS = 250;
const STEP_MS_MAX = 30_000;

const REGION_BYTES = 1_500;
const VALUE = new Uint8Array(300);
const FIRST_KEYS = 14;

/** `cut off` leaves the store's connections to clients intact, so a deposed leader still gets requests. */
const SILENCES = ['paused', 'partitioned', 'cut off'] as const;

export async function runSilentStore(context: ScenarioContext): Promise<void> {
  const draws = new Draws(context, SILENCE);
  // A real scheduler waits for half an hour before it gives up a store.
  const options = { stores: 3, regionMaxBytes: REGION_BYTES, storeDownAfterMs: 30 * 60_000 };
  const cluster = await startProduction(context, options);
  const run = new SilentStoreRun(context, cluster, draws);
  await context.within(STEP_MS_MAX, 'The clients write their first data', run.open());
  await context.simulation.sleep(HIBERNATED_AFTER_MS);
  const regions = cluster.group.newestRegions().length;
  // The leaders keep entries for the silent store in all regions, so their logs reach the limit of a store.
  const logsWatched = watchLogBytes(context, cluster.group, SILENT_MS);
  const answered = context.within(STEP_MS_MAX, 'A majority answers while one store is silent', run.silence());
  await Promise.all([answered, logsWatched]);
  if (cluster.group.newestRegions().length > regions) context.cover('a region was split while a store was silent');
}

/** A client of both APIs, with one address. */
interface Client {
  readonly simulated: SimulatedClient;
  readonly raw: KvClient;
  readonly transactions: TransactionClient;
}

class SilentStoreRun {
  private readonly busy: Client;
  /** It knows the leaders from before the silence, and sends nothing until the failover is over. */
  private readonly idle: Client;
  private readonly server: SqlServerNode | undefined;
  private keys = 0;
  private rows = 0;
  private silentSinceMs = Infinity;
  private situation = '';

  constructor(
    private readonly context: ScenarioContext,
    private readonly cluster: ProductionCluster,
    private readonly draws: Draws,
  ) {
    this.busy = this.newClient();
    this.idle = this.newClient();
    this.server = hasSql(context) ? addSqlServer(context, cluster) : undefined;
  }

  private newClient(): Client {
    const { group, scheduler, code, options } = this.cluster;
    const { simulation } = this.context;
    const classes = clientClasses(code);
    const simulated = this.context.client();
    const runtime = new CrashingClient(simulation).runtime(clientRuntime(simulation, simulated.id));
    const connection = new SimulatedConnection(simulated, group);
    const requests = { ...REQUEST_OPTIONS, connection, regions: group.regionsFor(simulated), runtime };
    const timestamps = scheduler.clientFor(simulated);
    const transactions = new classes.TransactionClient({
      ...options,
      keyPrefix: COPIER_PREFIX,
      requests: new classes.RegionRequests(requests),
      runtime,
      timestamp: () => timestamps.timestamp(),
    });
    return { simulated, raw: new classes.KvClient(requests, RAW_KEYS_END), transactions };
  }

  async open(): Promise<void> {
    await this.server?.start();
    await this.server?.service!.runScript({ statements: ['CREATE TABLE t (id INT PRIMARY KEY)'], pauseMs: 0 });
    while (this.keys < FIRST_KEYS) await this.put(this.busy);
    await this.transact(this.busy);
    await this.scan(this.idle);
  }

  async silence(): Promise<void> {
    const { context, busy, idle, server } = this;
    const victim = this.victim();
    this.silenceStore(victim);
    const sql = server && new SimulatedSqlClient(context.client(), [server]);
    await Promise.all([
      this.repeat('A put', () => this.put(busy)),
      this.repeat('A scan', () => this.scan(busy), 4),
      this.repeat('A transaction', () => this.transact(busy), 2),
      sql && this.repeat('An INSERT', () => this.insert(sql), 2),
      this.afterFailover('an idle client', idle),
      this.afterFailover('a new client', this.newClient()),
      this.watchTransfers(victim),
    ]);
  }

  /** A region refuses writes during a transfer. The clients meet such a region only by chance, so this looks at all. */
  private async watchTransfers(silent: KvStore): Promise<void> {
    const { simulation } = this.context;
    const others = this.cluster.group.stores.filter((store) => store !== silent);
    await simulation.sleep(FAILOVER_MS);
    while (this.silentMs < SILENT_MS) {
      for (const peer of others.flatMap(({ service }) => service!.store.allPeers()))
        check(
          peer.inspect().transferTarget !== peerOnStore(peer.region, silent.id)?.id,
          PROPERTY,
          () =>
            `${Math.round(this.silentMs)} ms after ${this.situation}, expected that region ${peer.regionId} accepts ` +
            'writes. Found that it transfers its leadership to that store.',
        );
      await simulation.sleep(REQUEST_INTERVAL_MS);
    }
  }

  /** The scheduler, the leader of a region, or the store that new clients ask first. */
  private victim(): KvStore {
    const { group } = this.cluster;
    const scheduler = group.stores.find(({ id }) => id === group.replicated!.leader);
    const leader = group.leader(this.draws.oneOf(group.newestRegions()).id);
    return this.draws.oneOf([scheduler, leader, undefined]) ?? group.stores[0]!;
  }

  private silenceStore(store: KvStore): void {
    const { context, cluster } = this;
    const silence = this.draws.oneOf(SILENCES);
    if (silence === 'paused') store.pause();
    else if (silence === 'partitioned') context.startFault({ kind: 'partition', side: [store.id] });
    else
      for (const { id } of cluster.group.stores.filter((other) => other !== store)) {
        context.startFault({ kind: 'cut', from: store.id, to: id });
        context.startFault({ kind: 'cut', from: id, to: store.id });
      }
    this.silentSinceMs = this.nowMs;
    this.situation = `store ${store.id} was ${silence}`;
  }

  /** Sends one request after the other until the end of the silence, with a pause of so many intervals. */
  private async repeat(name: string, request: () => Promise<CallResult<unknown>>, intervals = 1): Promise<void> {
    while (this.silentMs < SILENT_MS) {
      const latencyMsMax = this.silentMs >= RECOVERED_MS ? LATENCY_MS_MAX : Infinity;
      await this.checked(name, request, latencyMsMax);
      await this.context.simulation.sleep(intervals * REQUEST_INTERVAL_MS);
    }
  }

  /** The client does not know of the silence yet. So its requests may lose time, but they must not fail. */
  private async afterFailover(whose: string, client: Client): Promise<void> {
    await this.context.simulation.sleep(FAILOVER_MS);
    const put = (key: Uint8Array): Promise<void> => this.checked(`A put of ${whose}`, () => this.put(client, key));
    await Promise.all(Array.from({ length: FIRST_KEYS / 2 }, (_, i) => put(keyOf(2 * i))));
    await this.checked(`A transaction of ${whose}`, () => this.transact(client));
    await this.checked(`A scan of ${whose}`, () => this.scan(client));
  }

  private async checked(name: string, request: () => Promise<CallResult<unknown>>, maxMs = Infinity): Promise<void> {
    const beganMs = this.silentMs;
    const { kind } = await request();
    const tookMs = Math.round(this.silentMs - beganMs);
    const began = `${name} began ${Math.round(beganMs)} ms after ${this.situation}`;
    check(
      kind === 'answered' || beganMs < FAILOVER_MS,
      PROPERTY,
      () => `${began}. Expected an answer from the other stores, found the outcome '${kind}' after ${tookMs} ms.`,
    );
    check(tookMs <= maxMs, PROPERTY, () => `${began}. Expected an answer within ${maxMs} ms, found ${tookMs} ms.`);
  }

  private put({ simulated, raw }: Client, key = keyOf(this.keys++)): Promise<CallResult<unknown>> {
    return simulated.operation(`put ${printBytes(key)}`, () => raw.put({ key, value: VALUE }));
  }

  private scan({ simulated, raw }: Client): Promise<CallResult<unknown>> {
    return simulated.operation('scan', async () =>
      mapResult(await raw.scan({ startKey: EMPTY_BYTES, limit: Infinity }), ({ length }) => length),
    );
  }

  /** Reads and writes a new key, so that no transaction has a conflict. */
  private transact({ simulated, transactions }: Client): Promise<CallResult<unknown>> {
    const key = keyOf(++this.rows);
    return simulated.operation<undefined>(`transaction: get and put ${printBytes(key)}`, async () => {
      try {
        const transaction = await transactions.begin();
        await transaction.get(key);
        transaction.put(key, key);
        const { kind } = await transaction.commit();
        if (kind === 'committed') return { kind: 'answered', response: undefined };
        return { kind: kind === 'aborted' ? 'refused' : kind };
      } catch (error) {
        if (error instanceof Unavailable) return { kind: 'refused' };
        throw error;
      }
    });
  }

  private insert(sql: SimulatedSqlClient): Promise<CallResult<unknown>> {
    return sql.run(this.draws, [`INSERT INTO t VALUES (${++this.rows})`], { timeoutMs: STEP_MS_MAX });
  }

  private get silentMs(): number {
    return this.nowMs - this.silentSinceMs;
  }

  private get nowMs(): number {
    return this.context.simulation.now / MICROSECONDS_PER_MILLISECOND;
  }
}

/** Consecutive numbers give keys that are spread over all regions. */
function keyOf(number: number): Uint8Array {
  return bytesOf(String((number * 37) % 101).padStart(3, '0'));
}
