import { RequestRefused } from '#cluster/client/request-refused';
import type { CallResult, StoreConnection } from '#cluster/client/store-connection';
import type { StoreDirectory } from '#cluster/members/store-directory';
import type { StoreMethods } from '#cluster/services/store-methods';
import type { SimulatedClient } from '#harness/simulation/simulated-client';
import type { NodeInterfaces, SimulatedNode } from '#harness/simulation/simulated-node';

import type { SimulatedCalls } from './simulated-calls';

/** The connection of a client to the stores, over the simulated network. */
export class SimulatedConnection implements StoreConnection {
  constructor(
    private readonly client: SimulatedClient,
    private readonly group: {
      readonly stores: readonly SimulatedNode<SimulatedCalls>[];
      /** If it is present, the client reaches only the stores whose addresses it has learned. */
      readonly replicated?: { directoryFor(client: SimulatedClient): StoreDirectory } | undefined;
    },
  ) {}

  async call<Method extends keyof StoreMethods>(
    storeId: number,
    method: Method,
    request: StoreMethods[Method]['request'],
    timeoutMs: number,
  ): Promise<CallResult<StoreMethods[Method]['response']>> {
    type Response = StoreMethods[Method]['response'];
    const directory = this.group.replicated?.directoryFor(this.client);
    if (directory !== undefined && (await directory.find(storeId)) === undefined)
      return { kind: 'refused', isRemoved: directory.isRemoved(storeId) };
    const outcome = await this.client.ask(this.group.stores[storeId - 1]!, method, method, request as never, timeoutMs);
    return outcome.kind === 'answered' ? resultOf<Response>(outcome.response) : outcome;
  }
}

/**
 * The connection of a node to the stores.
 * @param directory the stores that the node can reach. Default: all
 */
export function connectionOf({ call }: Pick<NodeInterfaces, 'call'>, directory?: StoreDirectory): StoreConnection {
  return {
    call: async (storeId, method, request, timeoutMs) => {
      if (directory !== undefined && (await directory.find(storeId)) === undefined)
        return { kind: 'refused', isRemoved: directory.isRemoved(storeId) };
      const outcome = await call(storeId, method, request, timeoutMs);
      return outcome.kind === 'answered' ? resultOf<never>(outcome.response) : outcome;
    },
  };
}

/** Reads what `simulatedCalls` has answered. @throws RequestRefused, as a real connection does */
function resultOf<Response>(response: unknown): CallResult<Response> {
  const { refusal } = (response ?? {}) as { refusal?: string };
  if (refusal !== undefined) throw new RequestRefused(refusal);
  return response === 'unknown' ? { kind: 'unknown' } : { kind: 'answered', response: response as Response };
}
