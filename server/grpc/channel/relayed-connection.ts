import type { Socket } from 'node:net';
import { type ChannelOptions, connectivityState } from '@grpc/grpc-js';

import type { ConnectionProblem } from '#cluster/client/connection-problem';
import { TinyKvClient } from '#cluster/services/gen/tinykvpb';
import { expectIdentity, type StoreOfCluster } from '#server/grpc/check-identity';
import { STORE_MESSAGE_LIMITS } from '#server/grpc/limits';
import { type Security, usesTls } from '#server/grpc/security';
import { CLOSED, CLOSED_WITH_TLS, CLOSED_WITHOUT_TLS, NO_RELAY, SILENT, socketProblem } from './causes';
import { Deadline } from './deadline';
import { dial } from './dial';
import { RelayCredentials } from './relay-credentials';
import { RelayPort } from './relay-port';
import { PING_AFTER_MS, SILENCE_MS, SilenceWatch } from './silence-watch';

/**
 * The options of every client of grpc-js. Without the first, it sends even connections to 127.0.0.1 to the proxy that
 * `http_proxy`, `https_proxy` or `grpc_proxy` names. The second avoids the process's shared subchannel pool, so that
 * closing a client closes its connection.
 */
export const DIRECT_CONNECTION = { 'grpc.enable_http_proxy': 0, 'grpc.use_local_subchannel_pool': 1 };

const CHANNEL_OPTIONS: ChannelOptions = {
  ...DIRECT_CONNECTION,
  'grpc.enable_channelz': 0,
  // A retry would need another connection, and a client has only one.
  'grpc.enable_retries': 0,
  // The default of 64 KiB per round trip is too little for a large response. The server of grpc-js has no such option.
  'grpc-node.flow_control_window': 4 * 1024 * 1024,
  // grpc-js sends the pings, but the watch decides, because an answer can wait behind data that are still arriving.
  'grpc.keepalive_time_ms': PING_AFTER_MS,
  'grpc.keepalive_timeout_ms': 3_600_000,
  'grpc.keepalive_permit_without_calls': 1,
};

/**
 * An attempt to connect ends after this much silence in any of its steps, in milliseconds. It is short because the next
 * attempt is the first to notice that the network has healed: the kernel repeats a SYN ever more rarely.
 */
const ATTEMPT_SILENCE_MS = 2_500;

/** The deadline of a whole attempt, in milliseconds, for a peer that sends bytes but never completes the handshake. */
const ATTEMPT_MS = 10_000;

/** A chunk of this size is part of a transfer. Pings and other control frames of HTTP/2 are far smaller. */
const TRANSFER_BYTES = 1024;

/** A store, and how to connect to it. */
export interface StoreTarget {
  /** `host:port` */
  readonly address: string;
  /** Without it, the connection has neither TLS nor a token. */
  readonly security?: Security | undefined;
  /** The store that each call must reach. Default: whichever answers. */
  readonly wanted?: StoreOfCluster | undefined;
  /** The limits for the size of a message. Default: `STORE_MESSAGE_LIMITS`. */
  readonly limits?: ChannelOptions;
}

/**
 * One gRPC connection to a store, from the attempt to its end. It never reconnects.
 *
 * grpc-js has no deadline for connecting, and gives no access to its socket, so nothing could end an attempt that
 * hangs. Therefore we open the socket ourselves. grpc-js connects to a port on loopback that accepts only this one
 * connection, and we relay the bytes. TLS still runs from grpc-js to the store.
 */
export class RelayedConnection {
  /** Resolves when the attempt has ended: to `undefined` on success, and otherwise to the cause. */
  readonly attempt: Promise<ConnectionProblem | undefined>;
  /** When a large message has last made progress, in either direction, as a value of `performance.now()`. */
  transferredAt = -Infinity;
  /** Whether the wanted store has named its version in a response: see `store-version.ts`. */
  hasNamedVersion = false;
  private grpc: TinyKvClient | undefined;
  private endAttempt!: (problem: ConnectionProblem | undefined) => void;
  private readonly remote: Socket;
  private readonly watch: SilenceWatch;
  private readonly port = new RelayPort((local) => this.relay(local));
  private local: Socket | undefined;

  /** @throws TypeKVError `InvalidArgument` if the address is not `host:port` */
  constructor(readonly target: StoreTarget) {
    const remote = (this.remote = dial(target.address));
    this.watch = new SilenceWatch(remote, ATTEMPT_SILENCE_MS);
    const deadline = new Deadline(ATTEMPT_MS, () => this.fail(SILENT)).unref();
    this.attempt = new Promise((resolve) => {
      this.endAttempt = (problem) => {
        deadline.cancel();
        this.port.close();
        resolve(problem);
      };
    });
    const failWith = (error: Error): void => this.fail(socketProblem(error, this.closedInHandshake));
    remote.once('connect', () => {
      this.port
        .open()
        .then((relay) => (remote.destroyed ? this.port.close() : this.handshake(relay)))
        .catch(failWith);
    });
    remote.on('error', failWith);
    remote.once('close', () => this.fail(this.wasSilent ? SILENT : this.closedInHandshake));
  }

  /** Exists after a successful attempt. Use it only while `isOpen`. */
  get client(): TinyKvClient {
    return this.grpc!;
  }

  /** Whether new calls can be made. It is false as soon as the store has asked to close the connection. */
  get isOpen(): boolean {
    return this.grpc?.getChannel().getConnectivityState(false) === connectivityState.READY;
  }

  /** Whether the connection has ended because nothing arrived on it. */
  get wasSilent(): boolean {
    return this.watch.hasExpired;
  }

  /** Ends the attempt or the connection at once. Calls in flight fail. */
  destroy(): void {
    this.fail(CLOSED);
  }

  private get closedInHandshake(): ConnectionProblem {
    return usesTls(this.target.security) ? CLOSED_WITH_TLS : CLOSED_WITHOUT_TLS;
  }

  private fail(problem: ConnectionProblem): void {
    this.endAttempt(problem);
    this.grpc?.close();
    this.remote.destroy();
    // The last answers of a store that has stopped may still be on their way through the relay.
    this.local?.destroySoon();
  }

  private handshake(relay: string): void {
    const { address, security, wanted, limits = STORE_MESSAGE_LIMITS } = this.target;
    const credentials = new RelayCredentials(address, security, {
      connected: (socket) => this.port.expect(socket),
      failed: (problem) => this.failInHandshake(problem),
    });
    this.grpc = new TinyKvClient(relay, credentials, {
      ...CHANNEL_OPTIONS,
      ...limits,
      'grpc.default_authority': address,
      ...(wanted && { interceptors: [expectIdentity(address, wanted, () => (this.hasNamedVersion = true))] }),
    });
    this.grpc.getChannel().getConnectivityState(true);
    this.followHandshake(this.grpc);
  }

  private followHandshake(client: TinyKvClient): void {
    const channel = client.getChannel();
    const state = channel.getConnectivityState(false);
    if (state === connectivityState.SHUTDOWN) return;
    if (state === connectivityState.TRANSIENT_FAILURE) return this.failInHandshake(this.closedInHandshake);
    if (state !== connectivityState.READY)
      return channel.watchConnectivityState(state, Infinity, () => this.followHandshake(client));
    this.watch.limitMs = SILENCE_MS;
    this.endAttempt(undefined);
    // Otherwise grpc-js would connect again, to a port that is no longer ours.
    channel.watchConnectivityState(state, Infinity, () => client.close());
  }

  /** The store cannot be the cause as long as no byte was relayed. */
  private failInHandshake(problem: ConnectionProblem): void {
    this.fail(this.local === undefined ? NO_RELAY : problem);
  }

  private relay(local: Socket): void {
    this.local = local;
    this.remote.pipe(local).pipe(this.remote);
    this.remote.on('data', () => this.watch.heard());
    // Outgoing data show progress too, because HTTP/2 sends only as much as the store has made room for.
    for (const socket of [this.remote, local])
      socket.on('data', ({ length }: Buffer) => {
        if (length >= TRANSFER_BYTES) this.transferredAt = performance.now();
      });
    local.once('close', () => this.remote.destroy());
  }
}
