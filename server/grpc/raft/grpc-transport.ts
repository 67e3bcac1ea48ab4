import { StoreDirectory } from '#cluster/members/store-directory';
import { TypeKVError } from '#kit/errors';
import type { Transport } from '#kit/transport';
import { Unavailable } from '#kit/unavailable';
import { MessageType } from '#kit/wire/raft';
import type { RaftMessage } from '#kit/wire/raft-server';
import { NO_ANSWER } from '#server/grpc/channel/causes';
import { StoreChannel } from '#server/grpc/channel/store-channel';
import { RaftStream } from './raft-stream';
import type { Security } from '#server/grpc/security';
import { metadataOf, type Sender, type StoreAddress } from '#server/grpc/store-address';
import type { ClusterIdentity } from '#cluster/cluster-identity';
import { sendSnapshot } from './send-snapshot';

export interface TransportOptions {
  /** The cluster's credentials, if it uses TLS. */
  readonly security?: Security | undefined;
  /** The cluster whose stores must answer. Default: nothing is checked. */
  readonly cluster?: ClusterIdentity;
  /** This store's id and address, announced to stores that may not know it yet. */
  readonly sender?: Sender;
  /** Messages to a store are dropped while it returns false. Default: none is. */
  readonly maySend?: (storeId: number) => boolean;
  /**
   * Called when a stream to a store has ended or could not be opened. `reason` is `undefined` if that store closed the
   * stream because it is shutting down.
   */
  readonly lost?: (address: string, reason: string | undefined) => void;
  /**
   * Called when the heartbeat connection to a store has ended. This usually means that the store's process has died.
   * It is not called for a connection that has gone silent, because the next one may work at once.
   */
  readonly disconnected?: (storeId: number) => void;
}

/**
 * The transport between stores over gRPC: two connections per store, each with one long stream of Raft messages, and
 * one stream per snapshot.
 */
export class GrpcTransport implements Transport {
  private readonly links = new Map<number, Link>();
  private readonly directory: StoreDirectory;
  private isClosed = false;

  /**
   * @param stores the known stores, or the fixed address of each store by its id: `host:port`. Connections are opened
   *   later. Messages to a store are dropped until its address is known
   */
  constructor(
    stores: StoreDirectory | ReadonlyMap<number, string>,
    private readonly options: TransportOptions = {},
  ) {
    this.directory = StoreDirectory.of(stores);
    this.directory.watch((storeId) => {
      this.links.get(storeId)?.close();
      this.links.delete(storeId);
    });
  }

  send(message: RaftMessage): void {
    this.linkOf(message)?.send(message);
  }

  async sendSnapshot(message: RaftMessage, chunks: AsyncIterable<Uint8Array>): Promise<void> {
    const link = this.linkOf(message);
    if (link !== undefined) return sendSnapshot(link.channel, message, chunks, metadataOf(this.options.sender));
    // Read and drop the first chunk, because a generator that has not started does not run its cleanup on `return`.
    const iterator = chunks[Symbol.asyncIterator]();
    await iterator.next();
    await iterator.return?.();
    throw new Unavailable(
      `cannot send the snapshot: store ${message.toPeer!.storeId} is refused, or its address is not known`,
    );
  }

  /** Closes all connections. Later calls throw `Stopped`. */
  close(): void {
    this.isClosed = true;
    for (const link of this.links.values()) link.close();
  }

  private linkOf({ toPeer }: RaftMessage): Link | undefined {
    if (toPeer === undefined) throw new TypeKVError('InvalidArgument', 'the message has no receiver: set toPeer');
    if (this.isClosed) throw new TypeKVError('Stopped', 'the transport was closed');
    if (this.options.maySend?.(toPeer.storeId) === false) return undefined;
    return this.links.get(toPeer.storeId) ?? this.connect(toPeer.storeId);
  }

  private connect(storeId: number): Link | undefined {
    const address = this.directory.get(storeId);
    if (address === undefined) return undefined;
    const link = new Link({ storeId, address }, this.options, () => this.options.disconnected?.(storeId));
    this.links.set(storeId, link);
    return link;
  }
}

/** The messages with which the members of a group detect failures and elect leaders. All of them are small. */
const LIVENESS_MESSAGES: readonly (MessageType | undefined)[] = [
  MessageType.MsgHeartbeat,
  MessageType.MsgHeartbeatResponse,
  MessageType.MsgPreVote,
  MessageType.MsgPreVoteResp,
  MessageType.MsgRequestVote,
  MessageType.MsgRequestVoteResponse,
  MessageType.MsgTimeoutNow,
];

/**
 * The connections to one store. Heartbeats and votes have their own connection, to avoid head-of-line blocking. Behind
 * an entry of many megabytes they would arrive too late: the followers would elect another leader, and the entry would
 * never be replicated. A separate stream is not enough, because HTTP/2 may send the streams of a connection one after
 * the other.
 */
class Link {
  readonly channel: StoreChannel;
  private readonly livenessChannel: StoreChannel;
  private readonly liveness: RaftStream;
  private readonly others: RaftStream;

  constructor(
    { storeId, address }: StoreAddress,
    { security, cluster, sender, lost = () => undefined }: TransportOptions,
    disconnected: () => void,
  ) {
    const target = { address, security, wanted: cluster && { cluster, storeId } };
    this.channel = new StoreChannel(target);
    this.livenessChannel = new StoreChannel(target);
    this.liveness = new RaftStream(this.livenessChannel, sender, (reason) => {
      lost(address, reason);
      if (reason !== NO_ANSWER) disconnected();
    });
    this.others = new RaftStream(this.channel, sender, (reason) => lost(address, reason));
  }

  send(message: RaftMessage): void {
    // A keep-alive message belongs to no region. It replaces the heartbeats of the regions that hibernate.
    const isLiveness = message.regionId === 0 || LIVENESS_MESSAGES.includes(message.message?.msgType);
    (isLiveness ? this.liveness : this.others).send(message);
  }

  close(): void {
    for (const part of [this.liveness, this.others, this.livenessChannel, this.channel]) part.close();
  }
}
