import { Client, credentials } from '@grpc/grpc-js';
import { DIRECT_CONNECTION } from '#server/grpc/channel/relayed-connection';

import { isFromLeader, putRequest, rangeRequest, txnRequest, valuesIn } from './etcd-messages';
import { checkFound, type MeasuredDatabase, SCANNED_ENTRIES, VALUE } from './measured-database';
import { unaryCall } from './unary-call';

const TIMEOUT_MS = 5_000;

/** etcd's value of `range_end` for an unbounded range. */
const NO_END = Uint8Array.of(0);

/** One member of etcd. Reads are linearizable, which is etcd's default. */
export class EtcdDatabase implements MeasuredDatabase {
  private readonly client: Client;

  /** @param address `host:port` */
  constructor(readonly address: string) {
    // Use a private connection pool, so that closing this client closes its connection.
    this.client = new Client(address, credentials.createInsecure(), DIRECT_CONNECTION);
  }

  /** Whether this member is the leader. False also if it does not answer yet. */
  async leads(): Promise<boolean> {
    const status = this.call('Maintenance/Status', Buffer.alloc(0), isFromLeader);
    return status.catch(() => false);
  }

  async put(key: Uint8Array): Promise<void> {
    await this.call('KV/Put', putRequest(key, VALUE));
  }

  async get(key: Uint8Array): Promise<void> {
    const [value] = await this.call('KV/Range', rangeRequest(key), valuesIn);
    checkFound(value?.length ?? 0, VALUE.length);
  }

  async scan(start: Uint8Array): Promise<void> {
    const values = await this.call('KV/Range', rangeRequest(start, NO_END, SCANNED_ENTRIES), valuesIn);
    checkFound(values.length, SCANNED_ENTRIES);
  }

  async transaction(keys: readonly Uint8Array[]): Promise<void> {
    await this.call('KV/Txn', txnRequest(keys, VALUE));
  }

  close(): void {
    this.client.close();
  }

  private call(method: string, request: Buffer): Promise<Uint8Array>;
  private call<Response>(method: string, request: Buffer, decode: (bytes: Uint8Array) => Response): Promise<Response>;
  private call(method: string, request: Buffer, decode = (bytes: Uint8Array): unknown => bytes): Promise<unknown> {
    return unaryCall(this.client, { path: `/etcdserverpb.${method}`, decode }, request, TIMEOUT_MS);
  }
}
