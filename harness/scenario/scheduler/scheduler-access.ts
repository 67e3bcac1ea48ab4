import { type RegionSource, regionsOf } from '#cluster/client/region-cache';
import type { StoreDirectory } from '#cluster/members/store-directory';
import { SchedulerCallClient } from '#cluster/scheduler/scheduler-call-client';
import type { SchedulerCalls } from '#cluster/services/scheduler-methods';
import { SCHEDULER } from '#harness/simulation/address';
import type { SimulatedClient } from '#harness/simulation/simulated-client';
import type { NodeInterfaces, SimulatedNode } from '#harness/simulation/simulated-node';
import type { SchedulerClient } from '#kit/scheduler-client';

import { schedulerCalls } from './scheduler-calls-over-network';

export const CLUSTER_ID = 1;

/** The scheduler of a run, on a node that crashes and restarts like a store. */
export interface SimulatedScheduler extends SchedulerClients {
  readonly node: SimulatedNode<SchedulerCalls>;
}

/** How the nodes and clients of a run reach its scheduler. */
export interface SchedulerClients {
  /** The scheduler client for one incarnation of a store. Its calls reject with `Unavailable` if no answer comes. */
  clientOf(store: Pick<NodeInterfaces, 'call' | 'runtime'>): SchedulerClient;
  /** Like `clientOf`, for a simulated client. */
  clientFor(client: SimulatedClient): SchedulerClient;
  /**
   * The region lookup for a client. It rejects with `Unavailable` if no answer comes, or if the scheduler does not know
   * the region.
   */
  regionsFor(client: SimulatedClient): RegionSource;
  /** The stores whose addresses a node has learned. Missing if every node can reach every store. */
  directoryOf?(node: Pick<NodeInterfaces, 'call' | 'runtime'>): StoreDirectory;
}

/** @param timeoutMs how long a store or a client waits for an answer, in virtual milliseconds */
export function schedulerOn(node: SimulatedNode<SchedulerCalls>, timeoutMs: number): SimulatedScheduler {
  const clientOf = ({ call }: Pick<NodeInterfaces, 'call'>): SchedulerClient =>
    new SchedulerCallClient(
      CLUSTER_ID,
      schedulerCalls((method, request) => call(SCHEDULER, method, request, timeoutMs)),
    );
  const clientFor = (client: SimulatedClient): SchedulerClient =>
    new SchedulerCallClient(
      CLUSTER_ID,
      schedulerCalls((method, request) => client.ask(node, method, method, request as never, timeoutMs)),
    );
  return { node, clientOf, clientFor, regionsFor: (client) => regionsOf(clientFor(client)) };
}
