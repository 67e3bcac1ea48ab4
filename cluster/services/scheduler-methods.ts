import * as wire from '#kit/wire/scheduler';

import type { CallsOf, MessagesOf, MethodMessages } from './method-table';

/** The methods of the scheduler. To add one, add it here and to the service in `proto/schedulerpb_service.proto`. */
export const SCHEDULER_METHODS = {
  tso: { request: wire.TsoRequest, response: wire.TsoResponse },
  allocID: { request: wire.AllocIDRequest, response: wire.AllocIDResponse },
  bootstrap: { request: wire.BootstrapRequest, response: wire.BootstrapResponse },
  isBootstrapped: { request: wire.IsBootstrappedRequest, response: wire.IsBootstrappedResponse },
  putStore: { request: wire.PutStoreRequest, response: wire.PutStoreResponse },
  getStore: { request: wire.GetStoreRequest, response: wire.GetStoreResponse },
  getAllStores: { request: wire.GetAllStoresRequest, response: wire.GetAllStoresResponse },
  storeHeartbeat: { request: wire.StoreHeartbeatRequest, response: wire.StoreHeartbeatResponse },
  /**
   * The response carries the scheduler's order for the region: a membership change, a leadership transfer, or nothing.
   */
  regionHeartbeat: { request: wire.RegionHeartbeatRequest, response: wire.RegionHeartbeatResponse },
  getRegion: { request: wire.GetRegionRequest, response: wire.GetRegionResponse },
  /** The region before the one that contains the key. */
  getPrevRegion: { request: wire.GetRegionRequest, response: wire.GetRegionResponse },
  getRegionByID: { request: wire.GetRegionByIDRequest, response: wire.GetRegionResponse },
  scanRegions: { request: wire.ScanRegionsRequest, response: wire.ScanRegionsResponse },
  askSplit: { request: wire.AskSplitRequest, response: wire.AskSplitResponse },
  getClusterConfig: { request: wire.GetClusterConfigRequest, response: wire.GetClusterConfigResponse },
  putClusterConfig: { request: wire.PutClusterConfigRequest, response: wire.PutClusterConfigResponse },
  scatterRegion: { request: wire.ScatterRegionRequest, response: wire.ScatterRegionResponse },
  getOperator: { request: wire.GetOperatorRequest, response: wire.GetOperatorResponse },
  getGCSafePoint: { request: wire.GetGCSafePointRequest, response: wire.GetGCSafePointResponse },
  /**
   * Raises the safe point. The response has the current one, which is greater if another client has raised it further.
   * A safe point after the scheduler's own timestamps is refused.
   */
  updateGCSafePoint: { request: wire.UpdateGCSafePointRequest, response: wire.UpdateGCSafePointResponse },
} as const satisfies Record<string, MethodMessages>;

/**
 * The scheduler's methods as plain functions, independent of the transport. `Scheduler` implements them, and
 * `SchedulerCallClient` calls them.
 *
 * If a request is refused, `header.error` of the response says why, and the request had no effect. A rejected promise
 * means that the outcome is unknown: the disk or the network failed.
 */
export interface SchedulerCalls extends CallsOf<MessagesOf<typeof SCHEDULER_METHODS>> {}

/** The methods that every store answers, even if it is not the scheduler. Clients use them to find the scheduler. */
export const MEMBER_METHODS = {
  getMembers: { request: wire.GetMembersRequest, response: wire.GetMembersResponse },
} as const satisfies Record<string, MethodMessages>;

export interface MemberCalls extends CallsOf<MessagesOf<typeof MEMBER_METHODS>> {}
