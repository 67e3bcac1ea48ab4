import { credentials } from '@grpc/grpc-js';

import type { CallResult, StoreConnection } from '#cluster/client/store-connection';
import { STORE_SERVICE } from '#server/grpc/client-methods';
import { DIRECT_CONNECTION } from '#server/grpc/channel/relayed-connection';
import { TinyKvClient } from '#cluster/services/gen/tinykvpb';
import type { StoreMethods } from '#cluster/services/store-methods';

import { unaryCall } from './unary-call';

/**
 * Sends each request as a call of its own, as clients of etcd and generated gRPC clients do. TypeKV's own client sends
 * many in one message.
 */
export class UnaryConnection implements StoreConnection {
  private readonly clients: ReadonlyMap<number, TinyKvClient>;

  constructor(addresses: ReadonlyMap<number, string>) {
    const open = (address: string): TinyKvClient =>
      new TinyKvClient(address, credentials.createInsecure(), DIRECT_CONNECTION);
    this.clients = new Map([...addresses].map(([storeId, address]) => [storeId, open(address)]));
  }

  async call<Method extends keyof StoreMethods>(
    storeId: number,
    method: Method,
    request: StoreMethods[Method]['request'],
    timeoutMs: number,
  ): Promise<CallResult<StoreMethods[Method]['response']>> {
    const { path, requestSerialize, responseDeserialize } = STORE_SERVICE[method]!;
    try {
      const call = { path, decode: responseDeserialize };
      return {
        kind: 'answered',
        response: await unaryCall(this.clients.get(storeId)!, call, requestSerialize(request), timeoutMs),
      };
    } catch {
      return { kind: 'unknown' };
    }
  }

  close(): void {
    for (const client of this.clients.values()) client.close();
  }
}
