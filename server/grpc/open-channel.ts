import { connectivityState, type Client } from '@grpc/grpc-js';
import { TinyKvClient } from '#cluster/services/gen/tinykvpb';
import { expectIdentity, type StoreOfCluster } from './check-identity';
import { STORE_MESSAGE_LIMITS } from './limits';
import { channelSecurity, type Security } from './security';

/**
 * The options of every channel. Without the first, grpc-js sends even connections to 127.0.0.1 to the proxy that
 * `http_proxy`, `https_proxy` or `grpc_proxy` names. The second avoids the process's shared subchannel pool, so that
 * closing a client closes its connection.
 */
export const DIRECT_CONNECTION = { 'grpc.enable_http_proxy': 0, 'grpc.use_local_subchannel_pool': 1 };

/**
 * The reconnect backoff and keepalive times of a connection to a store. The backoff is short: a store that restarts is
 * usually back within an election timeout, and there are few stores. Keepalive pings detect a machine that has
 * disappeared.
 */
const CHANNEL_OPTIONS = {
  ...DIRECT_CONNECTION,
  ...STORE_MESSAGE_LIMITS,
  'grpc.initial_reconnect_backoff_ms': 100,
  'grpc.max_reconnect_backoff_ms': 1_000,
  'grpc.keepalive_time_ms': 10_000,
  'grpc.keepalive_timeout_ms': 5_000,
};

/**
 * Opens a client of one store. It connects at its first use, and reconnects automatically. Without `security`, the
 * connection is not encrypted.
 * @param wanted the store that each call must reach. Default: whichever answers
 */
export function openChannel(address: string, security?: Security, wanted?: StoreOfCluster): TinyKvClient {
  const [credentials, options] = channelSecurity(address, security);
  return new TinyKvClient(address, credentials, {
    ...CHANNEL_OPTIONS,
    ...options,
    ...(wanted && { interceptors: [expectIdentity(address, wanted)] }),
  });
}

/** Whether the last attempt to connect has failed. The client retries automatically. */
export function isDown(client: Client): boolean {
  return client.getChannel().getConnectivityState(true) === connectivityState.TRANSIENT_FAILURE;
}

/**
 * Connects, if it is not connected yet.
 * @param timeoutMs the timeout, in milliseconds
 * @returns false if it could not connect; nothing was sent then
 */
export async function becomesReady(client: Client, timeoutMs: number): Promise<boolean> {
  const channel = client.getChannel();
  const deadline = Date.now() + timeoutMs;
  for (;;) {
    const state = channel.getConnectivityState(true);
    if (state === connectivityState.READY) return true;
    if (state === connectivityState.TRANSIENT_FAILURE || state === connectivityState.SHUTDOWN) return false;
    const inTime = await new Promise<boolean>((resolve) =>
      channel.watchConnectivityState(state, deadline, (error) => resolve(error === undefined)),
    );
    if (!inTime) return false;
  }
}
