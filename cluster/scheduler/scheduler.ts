import { handleRegionHeartbeat } from '#labs/lab3c/region-heartbeat';
import { bytesOf } from '#kit/bytes';
import type { Engine } from '#kit/engine';
import type { Runtime } from '#kit/runtime';
import type { RegionInfo } from '#kit/scheduler/region-info';
import { LOGICAL_LIMIT, decomposeTimestamp } from '#kit/timestamp';
import { type Region, type Store, StoreState } from '#kit/wire/meta';
import * as wire from '#kit/wire/scheduler';

import { requestedInfo, requestedRegion, requestedStore } from './check-request';
import { Coordinator } from './coordinator';
import { DurableBound } from './durable-bound';
import { GcSafePoint } from './gc-safe-point';
import { IdAllocator } from './id-allocator';
import type { SchedulerCalls } from '#cluster/services/scheduler-methods';
import { type SchedulerConfig, schedulerConfigWithDefaults } from './scheduler-config';
import { SchedulerDisk, type SchedulerState } from './scheduler-disk';
import { SchedulerRefusal, answerOf, invalidRequest } from './scheduler-refusal';
import { StoreTable } from './store-table';
import type { ClusterTimes } from './times-in-data';
import { TIMESTAMP_MS_MAX, TimestampOracle } from './timestamp-oracle';

/**
 * The scheduler of a cluster (in TiKV: the Placement Driver, PD). It allocates ids and timestamps, tracks the stores
 * and regions, and decides which regions to move.
 *
 * Stores, ids, timestamps and the safe point are durable. Regions are known only from heartbeats: after a restart, the
 * scheduler knows none until their leaders report. It has no timer, and acts only when it is called.
 */
export class Scheduler implements SchedulerCalls {
  private readonly ids: IdAllocator;
  private readonly timestamps: TimestampOracle;
  private readonly gcSafePoint: GcSafePoint;
  readonly stores: StoreTable;
  private readonly coordinator: Coordinator;
  /**
   * The tail of the queue that serializes writes of store records, so that memory and disk see them in the same order.
   */
  private storeWrites: Promise<unknown> = Promise.resolve();

  private constructor(
    private readonly config: Required<SchedulerConfig>,
    private readonly disk: SchedulerDisk,
    state: SchedulerState,
    runtime: Pick<Runtime, 'now'>,
  ) {
    const now = () => runtime.now();
    const firstId = Math.max(state.idBound, config.firstId);
    this.ids = new IdAllocator(new DurableBound(firstId, (bound) => disk.putIdBound(bound)), config.idBatch);
    const timestampBound = new DurableBound(state.timestampBoundMs, (bound) => disk.putTimestampBound(bound));
    this.timestamps = new TimestampOracle(timestampBound, config.timestampBatchMs, now);
    this.gcSafePoint = new GcSafePoint(disk);
    this.stores = new StoreTable(state.stores, config.storeDownAfterMs, now);
    this.coordinator = new Coordinator({ ...config, maxReplicas: state.maxReplicas }, this.stores, this.ids, now);
  }

  /**
   * Starts the scheduler with the state on the disk. An empty disk is initialized for this cluster.
   *
   * @param environment.engine must be open. The caller closes it after the last call
   * @param environment.timesInData is asked if the scheduler has never allocated a timestamp: the data can be older
   *   than its state
   * @throws TypeKVError `InvalidArgument` for an invalid configuration or the disk of another cluster; `DiskError`
   */
  static async start(
    config: SchedulerConfig,
    environment: { engine: Engine; runtime: Pick<Runtime, 'now'>; timesInData?: () => Promise<ClusterTimes> },
  ): Promise<Scheduler> {
    const complete = schedulerConfigWithDefaults(config);
    const disk = new SchedulerDisk(environment.engine);
    const state = await disk.load({ id: complete.clusterId, maxPeerCount: complete.maxReplicas });
    const found = state.timestampBoundMs === 0 ? await environment.timesInData?.() : undefined;
    if (found !== undefined && found.timestampBoundMs > 0) await disk.raiseTimes(found);
    const { timestampBoundMs } = found ?? state;
    return new Scheduler(complete, disk, { ...state, timestampBoundMs }, environment.runtime);
  }

  async tso({ header, count, after }: wire.TsoRequest): Promise<wire.TsoResponse> {
    const fields = await this.answer(header, async () => {
      if (count < 1 || count > LOGICAL_LIMIT)
        throw invalidRequest(`a request is for 1 to ${LOGICAL_LIMIT} timestamps, not ${count}`);
      if (after !== undefined) {
        const afterMs = decomposeTimestamp(after).physicalMs;
        if (afterMs >= TIMESTAMP_MS_MAX) throw invalidRequest(`the timestamp ${after} is not before the year 3000`);
        this.timestamps.advancePast(afterMs);
      }
      const { physicalMs, logical } = await this.timestamps.allocate(count);
      return { count, timestamp: { physical: physicalMs, logical } };
    });
    return wire.TsoResponse.create(fields);
  }

  async allocID({ header }: wire.AllocIDRequest): Promise<wire.AllocIDResponse> {
    return wire.AllocIDResponse.create(await this.answer(header, async () => ({ id: await this.ids.allocate() })));
  }

  async bootstrap({ header, store }: wire.BootstrapRequest): Promise<wire.BootstrapResponse> {
    return this.answer(header, () =>
      this.writeStore(requestedStore(store), (first) => {
        if (!this.isActive()) return first;
        throw new SchedulerRefusal(wire.SchedulerErrorType.ALREADY_BOOTSTRAPPED, 'the cluster already exists');
      }),
    );
  }

  async isBootstrapped({ header }: wire.IsBootstrappedRequest): Promise<wire.IsBootstrappedResponse> {
    return wire.IsBootstrappedResponse.create(await this.answer(header, () => ({ bootstrapped: this.isActive() })));
  }

  async putStore({ header, store }: wire.PutStoreRequest): Promise<wire.PutStoreResponse> {
    return this.answer(header, () =>
      this.writeStore(requestedStore(store), (changed) => {
        this.checkBootstrapped();
        this.checkNoTombstone(changed.id);
        return this.keepOffline(changed);
      }),
    );
  }

  async getStore({ header, storeId }: wire.GetStoreRequest): Promise<wire.GetStoreResponse> {
    return this.answer(header, () => {
      const info = this.stores.get(storeId);
      return { store: info?.store, stats: info?.statistics };
    });
  }

  async getAllStores({ header, excludeTombstoneStores }: wire.GetAllStoresRequest): Promise<wire.GetAllStoresResponse> {
    const fields = await this.answer(header, () => {
      const stores = this.stores.all().map(({ store }) => store);
      return { stores: stores.filter(({ state }) => !excludeTombstoneStores || state !== StoreState.Tombstone) };
    });
    return wire.GetAllStoresResponse.create(fields);
  }

  async storeHeartbeat({ header, stats }: wire.StoreHeartbeatRequest): Promise<wire.StoreHeartbeatResponse> {
    return this.answer(header, () => {
      this.checkBootstrapped();
      if (stats === undefined || this.stores.get(stats.storeId) === undefined)
        throw invalidRequest(`store ${stats?.storeId} has not registered: send PutStore first`);
      this.checkNoTombstone(stats.storeId);
      this.stores.hear(stats.storeId, stats);
      return {};
    });
  }

  async regionHeartbeat(request: wire.RegionHeartbeatRequest): Promise<wire.RegionHeartbeatResponse> {
    const fields = await this.answer(request.header, async () => {
      this.checkBootstrapped();
      const info = requestedInfo(request, this.minSizeOf(request));
      await this.ids.reserve();
      // The rest is synchronous, so concurrent heartbeats cannot interleave.
      return this.orderFor(info);
    });
    return wire.RegionHeartbeatResponse.create(fields);
  }

  async getRegion({ header, regionKey }: wire.GetRegionRequest): Promise<wire.GetRegionResponse> {
    const fields = await this.answer(header, () => regionFields(this.coordinator.cluster.regions.find(regionKey)));
    return wire.GetRegionResponse.create(fields);
  }

  async getPrevRegion({ header, regionKey }: wire.GetRegionRequest): Promise<wire.GetRegionResponse> {
    const fields = await this.answer(header, () =>
      regionFields(this.coordinator.cluster.regions.findPrevious(regionKey)),
    );
    return wire.GetRegionResponse.create(fields);
  }

  async getRegionByID({ header, regionId }: wire.GetRegionByIDRequest): Promise<wire.GetRegionResponse> {
    const fields = await this.answer(header, () => regionFields(this.coordinator.cluster.regions.get(regionId)));
    return wire.GetRegionResponse.create(fields);
  }

  async scanRegions({ header, startKey, endKey, limit }: wire.ScanRegionsRequest): Promise<wire.ScanRegionsResponse> {
    const fields = await this.answer(header, () => {
      if (limit < 1) throw invalidRequest(`the limit of a scan must be at least 1, not ${limit}`);
      const found = this.coordinator.cluster.regions.scan(startKey, endKey, limit);
      return { regions: found.map(({ region }) => region), leaders: found.map(({ leader }) => leader) };
    });
    return wire.ScanRegionsResponse.create(fields);
  }

  async askSplit({ header, region }: wire.AskSplitRequest): Promise<wire.AskSplitResponse> {
    const fields = await this.answer(header, async () => {
      const known = this.checkKnown(requestedRegion(region));
      const missing = this.stores.unregistered(known);
      if (missing !== undefined)
        throw invalidRequest(`region ${known.id} cannot split: store ${missing} has not registered`);
      const { peers } = known;
      const newRegionId = await this.ids.allocate();
      const newPeerIds: number[] = [];
      for (let i = 0; i < peers.length; i++) newPeerIds.push(await this.ids.allocate());
      return { newRegionId, newPeerIds };
    });
    return wire.AskSplitResponse.create(fields);
  }

  async getClusterConfig({ header }: wire.GetClusterConfigRequest): Promise<wire.GetClusterConfigResponse> {
    return this.answer(header, () => {
      this.checkBootstrapped();
      return { cluster: { id: this.config.clusterId, maxPeerCount: this.coordinator.maxReplicas } };
    });
  }

  /** Sets the number of peers that each region should have. */
  async putClusterConfig({ header, cluster }: wire.PutClusterConfigRequest): Promise<wire.PutClusterConfigResponse> {
    return this.answer(header, async () => {
      this.checkBootstrapped();
      const { clusterId, maxReplicas } = this.config;
      if (cluster?.id !== clusterId)
        throw invalidRequest(`the configuration is for cluster ${cluster?.id}, and this is cluster ${clusterId}`);
      if (cluster.maxPeerCount < 1) throw invalidRequest('a region must have at least 1 peer');
      await this.disk.putCluster(cluster, maxReplicas);
      this.coordinator.maxReplicas = cluster.maxPeerCount;
      return {};
    });
  }

  async scatterRegion({ header, regionId }: wire.ScatterRegionRequest): Promise<wire.ScatterRegionResponse> {
    return this.answer(header, async () => {
      await this.ids.reserve();
      this.coordinator.scatter(this.knownRegion(regionId));
      return {};
    });
  }

  async getOperator({ header, regionId }: wire.GetOperatorRequest): Promise<wire.GetOperatorResponse> {
    const fields = await this.answer(header, () => {
      const record = this.coordinator.recordOf(regionId);
      if (record === undefined)
        throw new SchedulerRefusal(
          wire.SchedulerErrorType.REGION_NOT_FOUND,
          `no operator has changed region ${regionId}`,
        );
      const { purpose, transferTo } = record.operator;
      const kind = transferTo === undefined ? 'region' : 'leader';
      return { regionId, desc: bytesOf(purpose.replaceAll(' ', '-')), kind: bytesOf(kind), status: record.status };
    });
    return wire.GetOperatorResponse.create(fields);
  }

  async getGCSafePoint({ header }: wire.GetGCSafePointRequest): Promise<wire.GetGCSafePointResponse> {
    const fields = await this.answer(header, async () => ({ safePoint: await this.gcSafePoint.current() }));
    return wire.GetGCSafePointResponse.create(fields);
  }

  async updateGCSafePoint({
    header,
    safePoint,
  }: wire.UpdateGCSafePointRequest): Promise<wire.UpdateGCSafePointResponse> {
    const fields = await this.answer(header, async () => {
      // The safe point never decreases, and stores refuse all transactions below it.
      if (!(await this.timestamps.hasReached(decomposeTimestamp(safePoint).physicalMs)))
        throw invalidRequest(`the safe point ${safePoint} is after the timestamps of the cluster: use one from Tso`);
      return { newSafePoint: await this.gcSafePoint.raiseTo(safePoint) };
    });
    return wire.UpdateGCSafePointResponse.create(fields);
  }

  private answer<Fields extends object>(
    header: wire.RequestHeader | undefined,
    handle: () => Fields | Promise<Fields>,
  ) {
    return answerOf(this.config.clusterId, header, handle);
  }

  /**
   * The minimum size to assume for the region of a heartbeat. A new leader reports the size 0 until it has measured its
   * region. In that case the last known size is kept.
   */
  private minSizeOf({ region, approximateSize }: wire.RegionHeartbeatRequest): number {
    const known = approximateSize === 0 ? this.coordinator.cluster.regions.get(region?.id ?? 0) : undefined;
    return known?.approximateSize ?? this.config.minRegionSize;
  }

  private orderFor(info: RegionInfo): Partial<wire.RegionHeartbeatResponse> {
    const { region, leader } = info;
    if (!handleRegionHeartbeat(this.coordinator.cluster, info))
      throw invalidRequest(`the heartbeat of region ${region.id} from store ${leader.storeId} is stale`);
    this.stores.hear(leader.storeId);
    const order = this.coordinator.orderFor(info);
    return { ...order, regionId: region.id, regionEpoch: region.regionEpoch, targetPeer: leader };
  }

  /**
   * Keeps an `Offline` store offline. A store registers as `Up` whenever it starts, because it does not know that it is
   * being decommissioned.
   */
  private keepOffline(store: Store): Store {
    const isLeaving = this.stores.get(store.id)?.store.state === StoreState.Offline;
    return isLeaving && store.state === StoreState.Up ? { ...store, state: StoreState.Offline } : store;
  }

  /**
   * Writes a store record to the disk and then to memory, after all earlier such writes.
   * @param check returns the record to write, or throws a `SchedulerRefusal`
   */
  private writeStore(requested: Store, check: (store: Store) => Store): Promise<object> {
    const write = this.storeWrites.then(async () => {
      const store = check(requested);
      await this.disk.putStore(store);
      this.stores.put(store);
      return {};
    });
    this.storeWrites = write.catch(() => {});
    return write;
  }

  /** The cluster exists as soon as it has a store. */
  private isActive(): boolean {
    return this.stores.size > 0;
  }

  private checkBootstrapped(): void {
    if (!this.isActive())
      throw new SchedulerRefusal(wire.SchedulerErrorType.NOT_BOOTSTRAPPED, 'the cluster is not bootstrapped');
  }

  private checkNoTombstone(storeId: number): void {
    if (this.stores.get(storeId)?.store.state !== StoreState.Tombstone) return;
    throw new SchedulerRefusal(
      wire.SchedulerErrorType.STORE_TOMBSTONE,
      `store ${storeId} is a tombstone: start the store with a new id`,
    );
  }

  /**
   * Looks a region up by its id.
   * @throws SchedulerRefusal if the region is not known
   */
  private knownRegion(regionId: number): RegionInfo {
    const known = this.coordinator.cluster.regions.get(regionId);
    if (known === undefined)
      throw new SchedulerRefusal(wire.SchedulerErrorType.REGION_NOT_FOUND, `region ${regionId} is not known`);
    return known;
  }

  /**
   * Checks that the region in a request is current, and returns it.
   * @throws SchedulerRefusal if the region is not known, or the request has an older epoch
   */
  private checkKnown(region: Region): Region {
    const known = this.knownRegion(region.id).region.regionEpoch!;
    const { version, confVer } = region.regionEpoch!;
    if (version < known.version || confVer < known.confVer)
      throw invalidRequest(`region ${region.id} has a newer epoch: version ${known.version}, confVer ${known.confVer}`);
    return region;
  }
}

function regionFields(info: RegionInfo | undefined): Partial<wire.GetRegionResponse> {
  if (info === undefined) return {};
  const { region, leader } = info;
  return { region, leader, slaves: region.peers.filter(({ id }) => id !== leader.id) };
}
