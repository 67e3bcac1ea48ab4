import type { Socket } from 'node:net';
import { type ChannelOptions, connectivityState } from '@grpc/grpc-js';

import { HealthService } from '#cluster/services/gen/health';
import { TinyKvClient } from '#cluster/services/gen/tinykvpb';
import { expectIdentity, type StoreOfCluster } from '#server/grpc/check-identity';
import { STORE_MESSAGE_LIMITS } from '#server/grpc/limits';
import { channelSecurity, type Security } from '#server/grpc/security';
import { dial } from './dial';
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

/** The reason for the end of a connection, or of an attempt, on which nothing has arrived. */
export const NO_ANSWER = 'no answer in time';

/** A store, and how to connect to it. */
export interface StoreTarget {
  /** `host:port` */
  readonly address: string;
  /** Without it, the connection is not encrypted. */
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
  /** Resolves when the attempt has ended: to `undefined` on success, and otherwise to the reason. */
  readonly attempt: Promise<string | undefined>;
  /** When a large message has last made progress, in either direction, as a value of `performance.now()`. */
  transferredAt = -Infinity;
  private grpc: TinyKvClient | undefined;
  private endAttempt!: (problem: string | undefined) => void;
  private readonly remote: Socket;
  private readonly watch: SilenceWatch;
  private readonly port = new RelayPort((local) => this.relay(local));
  private local: Socket | undefined;

  /** @throws TypeKVError `InvalidArgument` if the address is not `host:port` */
  constructor(readonly target: StoreTarget) {
    const remote = (this.remote = dial(target.address));
    this.watch = new SilenceWatch(remote, ATTEMPT_SILENCE_MS);
    const timer = setTimeout(() => this.fail(NO_ANSWER), ATTEMPT_MS).unref();
    this.attempt = new Promise((resolve) => {
      this.endAttempt = (problem) => {
        clearTimeout(timer);
        this.port.close();
        resolve(problem);
      };
    });
    remote.once('connect', () => {
      this.port
        .open()
        .then((relay) => (remote.destroyed ? this.port.close() : this.handshake(relay)))
        .catch(({ message }: Error) => this.fail(message));
    });
    // The error of a name with several addresses has a code, but no message.
    remote.on('error', ({ message, code }: NodeJS.ErrnoException) => this.fail(message || String(code)));
    remote.once('close', () => this.fail(this.wasSilent ? NO_ANSWER : 'the connection was closed in its handshake'));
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
    this.fail('the connection was closed');
  }

  private fail(problem: string): void {
    this.endAttempt(problem);
    this.grpc?.close();
    this.remote.destroy();
    // The last answers of a store that has stopped may still be on their way through the relay.
    this.local?.destroySoon();
  }

  private handshake(relay: string): void {
    const { address, security, wanted, limits = STORE_MESSAGE_LIMITS } = this.target;
    const [credentials, options] = channelSecurity(address, security);
    this.grpc = new TinyKvClient(relay, this.port.watch(credentials), {
      ...CHANNEL_OPTIONS,
      ...limits,
      ...options,
      'grpc.default_authority': address,
      ...(wanted && { interceptors: [expectIdentity(address, wanted)] }),
    });
    this.grpc.getChannel().getConnectivityState(true);
    this.followHandshake(this.grpc);
  }

  private followHandshake(client: TinyKvClient): void {
    const channel = client.getChannel();
    const state = channel.getConnectivityState(false);
    if (state === connectivityState.SHUTDOWN) return;
    if (state === connectivityState.TRANSIENT_FAILURE) return this.failWithCause(client);
    if (state !== connectivityState.READY)
      return channel.watchConnectivityState(state, Infinity, () => this.followHandshake(client));
    this.watch.limitMs = SILENCE_MS;
    this.endAttempt(undefined);
    // Otherwise grpc-js would connect again, to a port that is no longer ours.
    channel.watchConnectivityState(state, Infinity, () => client.close());
  }

  /** grpc-js names the cause, such as an expired certificate, only in the error of a call. This call is never sent. */
  private failWithCause(client: TinyKvClient): void {
    const { path, requestSerialize, responseDeserialize } = HealthService.check;
    client.makeUnaryRequest(path, requestSerialize, responseDeserialize, { service: '' }, (error) => {
      const cause = /Last error: (?:Error: )?(.*?)\.? Resolution note:/.exec(error?.details ?? '')?.[1];
      this.fail(cause ?? 'the handshake has failed');
    });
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
