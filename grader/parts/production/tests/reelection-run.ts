/**
 * A prewrite waits for a latch while its store loses the region and wins it back. In between, the other leader answers
 * a read of its key. The prewrite must not commit below the timestamp of that read.
 */
import { TRANSACTION_PREFIX } from '#cluster/keys/key-ranges';
import { productionConfig, raftFeatures } from '#cluster/profiles';
import type { StoreMethods } from '#cluster/services/store-methods';
import { OrderClient, transferOf } from '#grader/parts/scenarios/regions/region-orders';
import { makeRegions, startAll } from '#grader/parts/scenarios/regions/simulate-regions';
import { check } from '#harness/scenario/check';
import type { ScenarioContext } from '#harness/scenario/context';
import { timestampScheduler } from '#harness/scenario/scheduler/model-scheduler';
import { SimulatedConnection } from '#harness/scenario/store/simulated-connection';
import type { StoreGroup } from '#harness/scenario/store/store-group';
import { alwaysUnsafe } from '#harness/verdict/cause';
import { bytesOf, concatBytes } from '#kit/bytes';
import { peerOnStore } from '#kit/store/region';
import { printTimestamp } from '#kit/timestamp';
import { GetRequest, Op, PrewriteRequest } from '#kit/wire/kvrpc';

const PROTOCOLS = { 'one-phase commit': { tryOnePc: true }, 'async commit': { useAsyncCommit: true } };

/** After this time, a request has reached its store, and the store has its timestamp. */
const ARRIVED_MS = 200;
const ROUND_MS_MAX = 30_000;

export async function runReelection(context: ScenarioContext): Promise<void> {
  const steps = new ReelectionSteps(context);
  await steps.start();
  for (const [name, protocol] of Object.entries(PROTOCOLS))
    await context.within(ROUND_MS_MAX, `A prewrite with ${name} is answered`, steps.round(name, protocol));
}

class ReelectionSteps {
  private readonly group: StoreGroup;
  private readonly orders: OrderClient;
  private readonly timestamp: () => Promise<bigint>;
  /** The next timestamp that a store requests arrives only after this promise. */
  private delay: Promise<void> | undefined;

  constructor(private readonly context: ScenarioContext) {
    const scheduler = timestampScheduler(context, () => this.group);
    const clientOf: typeof scheduler.clientOf = (store) => {
      const client = scheduler.clientOf(store);
      const allocate = client.timestamp.bind(client);
      return Object.assign(client, { timestamp: () => this.delayed(allocate()) });
    };
    const parts = { changesRegions: true, preVote: false, readsWithoutLog: false, jointConsensus: false };
    const config = productionConfig(raftFeatures('production', parts));
    this.group = makeRegions(context, { stores: 3, config, transactions: true, scheduler: { ...scheduler, clientOf } });
    this.orders = new OrderClient(context, this.group);
    const timestamps = scheduler.clientFor(context.client());
    this.timestamp = () => timestamps.timestamp();
  }

  async start(): Promise<void> {
    await this.group.nodes.at(-1)!.start();
    await startAll(this.context, this.group);
  }

  async round(name: string, protocol: Partial<PrewriteRequest>): Promise<void> {
    const [x, y] = ['x', 'y'].map((key) => concatBytes(TRANSACTION_PREFIX, bytesOf(`${name}/${key}`)));
    await this.transferTo(1);
    let arrive = (): void => undefined;
    this.delay = new Promise((resolve) => (arrive = resolve));
    // The first prewrite keeps the latch of y until its timestamp arrives.
    const first = this.prewrite([y!], protocol);
    await this.context.simulation.sleep(ARRIVED_MS);
    const second = this.prewrite([x!, y!], protocol);
    await this.context.simulation.sleep(ARRIVED_MS);
    await this.transferTo(2);
    const readAt = await this.timestamp();
    const read = await this.call(2, 'kvGet', GetRequest.create({ key: x!, version: readAt }));
    check(
      read?.notFound === true,
      'snapshot isolation',
      () => 'Expected no value for a key that was not written yet.',
      () => ({ unsafe: read !== undefined && read.value.length > 0 }),
    );
    await this.transferTo(1);
    arrive();
    const [, committedAt] = await Promise.all([first, second]);
    check(
      committedAt === 0n || committedAt > readAt,
      'snapshot isolation',
      () =>
        `A read at ${printTimestamp(readAt)} found no value. Then a prewrite of its key with ${name} chose the ` +
        `earlier commit timestamp ${printTimestamp(committedAt)}, so the same read would now find one.`,
      alwaysUnsafe,
    );
  }

  private async delayed(allocated: Promise<bigint>): Promise<bigint> {
    const { delay } = this;
    this.delay = undefined;
    return (await Promise.all([allocated, delay]))[0];
  }

  private async transferTo(storeId: number): Promise<void> {
    const { group, context } = this;
    const leads = (): boolean => group.leader()?.id === storeId;
    await this.orders.until(leads, group.regions[0]!.id, (region) => transferOf(region, peerOnStore(region, storeId)!));
    await context.simulation.sleep(ARRIVED_MS);
  }

  /** @returns the timestamp that store 1 has chosen; 0 if it has chosen none */
  private async prewrite(keys: readonly Uint8Array[], protocol: Partial<PrewriteRequest>): Promise<bigint> {
    const mutations = keys.map((key) => ({ op: Op.Put, key, value: bytesOf('1') }));
    const fields = { mutations, primaryLock: keys[0]!, startVersion: await this.timestamp(), lockTtl: ROUND_MS_MAX };
    const response = await this.call(1, 'kvPrewrite', PrewriteRequest.create({ ...fields, ...protocol }));
    return response === undefined ? 0n : response.onePcCommitTs || response.minCommitTs;
  }

  private async call<Method extends 'kvGet' | 'kvPrewrite'>(
    storeId: number,
    method: Method,
    request: StoreMethods[Method]['request'],
  ): Promise<StoreMethods[Method]['response'] | undefined> {
    const connection = new SimulatedConnection(this.context.client(), this.group);
    const result = await connection.call(storeId, method, request, ROUND_MS_MAX);
    return result.kind === 'answered' ? result.response : undefined;
  }
}
