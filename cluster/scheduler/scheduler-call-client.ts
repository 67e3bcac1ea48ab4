import { TypeKVError } from '#kit/errors';
import type {
  RegionAndLeader,
  RegionHeartbeat,
  RegionOrderHandler,
  RegionRange,
  SchedulerClient,
  SplitIds,
} from '#kit/scheduler-client';
import type { TimestampParts } from '#kit/timestamp';
import type { Peer, Region, Store } from '#kit/wire/meta';
import { type GetRegionResponse, type ResponseHeader, SchedulerErrorType, type StoreStats } from '#kit/wire/scheduler';

import { cover } from '#cluster/coverage';
import type { SchedulerCalls } from '#cluster/services/scheduler-methods';

import { TimestampRequests } from './timestamp-requests';

/**
 * Further region heartbeats wait for the end of an earlier one. While there is no scheduler, each heartbeat in flight
 * asks all stores again and again. With many regions, that would use the processor time that its election needs.
 */
const HEARTBEATS_IN_FLIGHT_MAX = 32;

/**
 * A `SchedulerClient` that turns each call into a request message for `SchedulerCalls`, which can be a local
 * `Scheduler` or a network connection to one.
 */
export class SchedulerCallClient implements SchedulerClient {
  private orderHandler: RegionOrderHandler | undefined;
  private isClosed = false;
  /** The `reject` function of each call in flight, so that `close` can fail them all. */
  private readonly inFlight = new Set<(reason: TypeKVError) => void>();
  private heartbeatsInFlight = 0;
  /** The latest unsent heartbeat of each region, by the region's id. The region that has waited longest is first. */
  private readonly waitingHeartbeats = new Map<number, RegionHeartbeat>();
  private readonly header: { readonly clusterId: number };
  private readonly timestamps = new TimestampRequests((count) => this.allocateTimestamps(count));

  /** @param heartbeatsMax the limit for region heartbeats in flight. Only tests set it */
  constructor(
    clusterId: number,
    private readonly calls: SchedulerCalls,
    private readonly heartbeatsMax = HEARTBEATS_IN_FLIGHT_MAX,
  ) {
    this.header = { clusterId };
  }

  async allocateId(): Promise<number> {
    return (await this.call(() => this.calls.allocID({ header: this.header }))).id;
  }

  timestamp(): Promise<bigint> {
    return this.timestamps.next();
  }

  /** Makes all later timestamps greater than `after`, a timestamp of another cluster. */
  async advanceTimestamps(after: bigint): Promise<void> {
    await this.allocateTimestamps(1, { after });
  }

  private async allocateTimestamps(count: number, fields: { readonly after?: bigint } = {}): Promise<TimestampParts> {
    const { timestamp } = await this.call(() => this.calls.tso({ header: this.header, count, ...fields }));
    return { physicalMs: timestamp!.physical, logical: timestamp!.logical };
  }

  async bootstrap(store: Store): Promise<boolean> {
    const { header } = await this.untilClosed(() => this.calls.bootstrap({ header: this.header, store }));
    if (header?.error?.type === SchedulerErrorType.ALREADY_BOOTSTRAPPED) return false;
    checkHeader(header);
    return true;
  }

  async isBootstrapped(): Promise<boolean> {
    return (await this.call(() => this.calls.isBootstrapped({ header: this.header }))).bootstrapped;
  }

  async putStore(store: Store): Promise<void> {
    await this.call(() => this.calls.putStore({ header: this.header, store }));
  }

  async getStore(storeId: number): Promise<Store | undefined> {
    return (await this.call(() => this.calls.getStore({ header: this.header, storeId }))).store;
  }

  async allStores(): Promise<Store[]> {
    return (await this.call(() => this.calls.getAllStores({ header: this.header, excludeTombstoneStores: true })))
      .stores;
  }

  sendRegionHeartbeat(heartbeat: RegionHeartbeat): void {
    this.waitingHeartbeats.set(heartbeat.region.id, heartbeat);
    if (this.heartbeatsInFlight < this.heartbeatsMax) this.sendNextHeartbeat();
    else cover('a heartbeat of a region waited for others');
  }

  private sendNextHeartbeat(): void {
    const [next] = this.waitingHeartbeats.values();
    if (next === undefined) return;
    this.waitingHeartbeats.delete(next.region.id);
    this.heartbeatsInFlight++;
    const { pendingPeers, ...heartbeat } = next;
    const request = { header: this.header, pendingPeers: [...pendingPeers], ...heartbeat };
    this.call(() => this.calls.regionHeartbeat(request)).then(
      (order) => {
        this.heartbeatsInFlight--;
        // The scheduler answers, so the number in flight may double with each round trip, as in TCP's slow start.
        this.sendNextHeartbeat();
        this.sendNextHeartbeat();
        this.orderHandler?.(order);
      },
      () => {
        // A failed heartbeat is treated as lost, and the region sends another one later.
        if (--this.heartbeatsInFlight < this.heartbeatsMax) this.sendNextHeartbeat();
      },
    );
  }

  onRegionOrder(handler: RegionOrderHandler): void {
    this.orderHandler = handler;
  }

  async sendStoreHeartbeat(stats: StoreStats): Promise<void> {
    await this.call(() => this.calls.storeHeartbeat({ header: this.header, stats }));
  }

  async getRegion(regionKey: Uint8Array): Promise<RegionAndLeader | undefined> {
    return regionAndLeader(await this.call(() => this.calls.getRegion({ header: this.header, regionKey })));
  }

  async getRegionById(regionId: number): Promise<RegionAndLeader | undefined> {
    return regionAndLeader(await this.call(() => this.calls.getRegionByID({ header: this.header, regionId })));
  }

  async scanRegions(range: RegionRange): Promise<RegionAndLeader[]> {
    const { regions, leaders } = await this.call(() => this.calls.scanRegions({ header: this.header, ...range }));
    return regions.map((region, i) => ({ region, leader: knownLeader(leaders[i]) }));
  }

  async askSplit(region: Region): Promise<SplitIds> {
    const { newRegionId, newPeerIds } = await this.call(() => this.calls.askSplit({ header: this.header, region }));
    return { newRegionId, newPeerIds };
  }

  async gcSafePoint(): Promise<bigint> {
    return (await this.call(() => this.calls.getGCSafePoint({ header: this.header }))).safePoint;
  }

  async updateGcSafePoint(safePoint: bigint): Promise<bigint> {
    return (await this.call(() => this.calls.updateGCSafePoint({ header: this.header, safePoint }))).newSafePoint;
  }

  close(): void {
    this.isClosed = true;
    for (const reject of this.inFlight) reject(stopped());
  }

  /**
   * Sends a request to the scheduler and checks the header of the response.
   * @throws TypeKVError `InvalidArgument` if the scheduler refuses the request; `Stopped` if this client is closed
   */
  private async call<Response extends { header?: ResponseHeader | undefined }>(
    send: () => Promise<Response>,
  ): Promise<Response> {
    const response = await this.untilClosed(send);
    checkHeader(response.header);
    return response;
  }

  private untilClosed<Response>(send: () => Promise<Response>): Promise<Response> {
    if (this.isClosed) return Promise.reject(stopped());
    return new Promise((resolve, reject) => {
      this.inFlight.add(reject);
      void send()
        .then(resolve, reject)
        .finally(() => this.inFlight.delete(reject));
    });
  }
}

function stopped(): TypeKVError {
  return new TypeKVError('Stopped', 'the client of the scheduler is closed');
}

function checkHeader(header: ResponseHeader | undefined): void {
  const error = header?.error;
  if (error !== undefined && error.type !== SchedulerErrorType.OK)
    throw new TypeKVError('InvalidArgument', `scheduler: ${error.message}`);
}

function regionAndLeader({ region, leader }: GetRegionResponse): RegionAndLeader | undefined {
  return region && { region, leader: knownLeader(leader) };
}

/** On the wire, a peer with the id 0 stands for an unknown leader. */
function knownLeader(leader: Peer | undefined): Peer | undefined {
  return leader?.id === 0 ? undefined : leader;
}
