import type { KvClient } from '#cluster/client/kv-client';
import type { ModuleScope } from '#harness/simulation/code-source';
import type { StoreGroup } from '#harness/scenario/store/store-group';
import type { CallResult } from '#cluster/client/store-connection';
import type { SimulatedClient } from '#harness/simulation/simulated-client';
import type { Simulation } from '#harness/simulation/simulation';
import type { KeyValue } from '#kit/engine';
import { type RawRequest, printRawRequest, rawRequestFacts } from '#harness/trace/print-request';
import { printEnds } from '#kit/print-ends';

import { clientClasses } from './client-classes';
import { clientRuntime } from './client-runtime';
import { SimulatedConnection } from './simulated-connection';

/**
 * How long a client waits for one store and for the whole operation, in virtual milliseconds. Defaults: those of
 * `RegionRequests`.
 */
export interface ClientTimeouts {
  readonly tryTimeoutMs?: number;
  readonly timeoutMs?: number;
  /** Whether the client waits for a silent store only once, instead of once per region. */
  readonly tracksStores?: boolean;
}

export interface StoreClientOptions {
  /** See `clientClasses`. */
  readonly code?: ModuleScope;
  /** See `KvClient`. */
  readonly end?: Uint8Array;
}

/** The client of the replicated store (`cluster/client`) in the simulation. Each call is one operation in the trace. */
export class StoreClient {
  private readonly kv: KvClient;

  constructor(
    simulation: Simulation,
    private readonly client: SimulatedClient,
    group: StoreGroup,
    timeouts: ClientTimeouts = {},
    { code, end }: StoreClientOptions = {},
  ) {
    const connection = new SimulatedConnection(client, group);
    this.kv = new (clientClasses(code).KvClient)(
      {
        ...timeouts,
        connection,
        regions: group.regionsFor(client),
        runtime: clientRuntime(simulation, client.id),
      },
      end,
    );
  }

  get id(): number {
    return this.client.id;
  }

  /** The value, `null` if the key does not exist. */
  async get(key: Uint8Array): Promise<CallResult<Uint8Array | null>> {
    return this.operation({ verb: 'get', key }, async () => {
      const result = await this.kv.get({ key });
      return result.kind === 'answered' ? { kind: 'answered', response: result.response ?? null } : result;
    });
  }

  put(key: Uint8Array, value: Uint8Array): Promise<CallResult<undefined>> {
    return this.operation({ verb: 'put', key, value }, () => this.kv.put({ key, value }));
  }

  delete(key: Uint8Array): Promise<CallResult<undefined>> {
    return this.operation({ verb: 'delete', key }, () => this.kv.delete({ key }));
  }

  scan(startKey: Uint8Array, limit: number): Promise<CallResult<KeyValue[]>> {
    return this.operation({ verb: 'scan', key: startKey, limit }, () => this.kv.scan({ startKey, limit }));
  }

  private operation<Response>(
    request: RawRequest,
    run: () => Promise<CallResult<Response>>,
  ): Promise<CallResult<Response>> {
    const told = { what: () => printRawRequest(request, printEnds), request: () => rawRequestFacts(request) };
    return this.client.operation(printRawRequest(request), run, undefined, told);
  }
}
