import { OrderClient, splitOf, transferOf } from '#grader/parts/scenarios/regions/region-orders';
import { check } from '#harness/scenario/check';
import type { ScenarioContext } from '#harness/scenario/context';
import type { ScriptResult, SqlServerService } from '#harness/scenario/sql/sql-server';
import type { KvStore, StoreGroup } from '#harness/scenario/store/store-group';
import { alwaysUnsafe } from '#harness/verdict/cause';
import { equalBytes } from '#kit/bytes';
import { lockKey } from '#kit/mvcc/keys';
import { peerOnStore } from '#kit/store/region';
import type { GetRequest, GetResponse } from '#kit/wire/kvrpc';
import type { Region } from '#kit/wire/meta';
import type { SchemaTimes } from '#sql/catalogue/schema-times';

import { InterceptedNode, type OutgoingCall, SEND_AT_ONCE } from './intercepted-node';
import type { ProductionCluster } from './production-cluster';
import { addSqlServer } from './sql-client';

export const TIMES: SchemaTimes = {
  refreshMs: 250,
  adoptMs: 5_000,
  leaseMs: 1_200,
  commitMs: 100,
  oldUseMs: 800,
  changeMs: 8_000,
};

/** It outlasts a failover, so the changer keeps its table locks. */
const CHANGER_LEASE_MS = 15_000;

/**
 * A store knows one timestamp for all its regions. So the leader of the row's region must lead no other region, or the
 * announcement to that one would hide a missing announcement.
 */
export const STORES = { ofOtherRegions: 1, ofRow: 2, spare: 3 };

export type Server = InterceptedNode<SqlServerService>;

/** The request of a point select, or of an announcement; `undefined` for any other call. */
export function getWithTime({ method, request }: OutgoingCall): GetRequest | undefined {
  return method === 'kvGet' && (request as GetRequest).minKnownTs !== undefined ? (request as GetRequest) : undefined;
}

/** Two SQL servers on three stores. The script decides where regions are split, and which stores lead them. */
export class PointSelectCluster {
  readonly group: StoreGroup;
  /** The server that is suspended. */
  readonly reader: Server;
  /** The server that changes the schema meanwhile. */
  readonly changer: Server;
  readonly storeOfRow: KvStore;
  private readonly orders: OrderClient;

  constructor(
    readonly context: ScenarioContext,
    cluster: ProductionCluster,
  ) {
    this.group = cluster.group;
    this.reader = new InterceptedNode(addSqlServer(context, cluster, TIMES));
    this.changer = new InterceptedNode(addSqlServer(context, cluster, { ...TIMES, leaseMs: CHANGER_LEASE_MS }));
    this.storeOfRow = this.group.stores[STORES.ofRow - 1]!;
    this.orders = new OrderClient(context, this.group);
  }

  async start(): Promise<void> {
    await Promise.all([this.reader.node.start(), this.changer.node.start()]);
  }

  attempt({ node }: Server, ...statements: readonly string[]): Promise<ScriptResult> {
    return node.service!.runScript({ statements, pauseMs: 0 });
  }

  async run(server: Server, ...statements: readonly string[]): Promise<void> {
    const { results, error } = await this.attempt(server, ...statements);
    check(
      error === undefined,
      'answers',
      () => `${statements[results.length]}: expected a result, found: ${error!.message}`,
    );
  }

  /** Runs a query on the reader. @param expected its values, separated by commas, or `error` and a code */
  async expect(query: string, expected: string, situation: string): Promise<void> {
    const { results, error } = await this.attempt(this.reader, query);
    const found = error === undefined ? results.join() : `error ${error.code}`;
    check(
      found === expected,
      'linearizability',
      () => `${situation}. ${query}: expected ${expected}, found ${found || 'no row'}.`,
      error === undefined ? alwaysUnsafe : undefined,
    );
  }

  /**
   * Repeats a point select on the reader until its store reports a timestamp.
   * @returns the key of the row, encoded like the boundaries of regions
   */
  async selectWithoutTimestamp(table: string, id: number): Promise<Uint8Array> {
    let key: Uint8Array | undefined;
    this.reader.rule = async (call) => {
      const result = await call.send();
      const hasTime = result.kind === 'answered' && (result.response as GetResponse).knownTs !== undefined;
      if (hasTime) key = getWithTime(call)?.key;
      return result;
    };
    while (key === undefined) await this.run(this.reader, `SELECT * FROM ${table} WHERE id = ${id}`);
    this.reader.rule = SEND_AT_ONCE;
    return lockKey(key);
  }

  splitAt(key: Uint8Array): Promise<void> {
    const { group } = this;
    const isSplit = (): boolean => equalBytes(group.regionOf(key).startKey, key);
    return this.orders.until(isSplit, group.regionOf(key).id, (region) =>
      splitOf(region, key, () => group.allocateId()),
    );
  }

  /** Lets this store lead the region of the key, and no other one. */
  async placeLeader(key: Uint8Array, storeId: number): Promise<void> {
    const { id } = this.group.regionOf(key);
    for (const region of this.group.newestRegions())
      await this.transfer(region, region.id === id ? storeId : STORES.ofOtherRegions);
  }

  transfer({ id }: Region, storeId: number): Promise<void> {
    const leads = (): boolean => this.group.leader(id)?.id === storeId;
    return this.orders.until(leads, id, (region) => transferOf(region, peerOnStore(region, storeId)!));
  }
}
