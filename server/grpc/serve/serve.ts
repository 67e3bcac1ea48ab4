import { Server } from '@grpc/grpc-js';
import type { RawCalls } from '#cluster/services/store-methods';
import { FrameOffers } from '#server/grpc/frames/frame-offers';
import { ServerHealth } from './health-service';
import { addInspection } from './inspection-service';
import { MESSAGE_LIMITS, STORE_MESSAGE_LIMITS } from '#server/grpc/limits';
import { addRawService } from '#server/grpc/client-methods';
import { addReflection } from './reflection-service';
import { type RunningServer, runServer } from './run-server';
import { requireToken, type Security, serverCredentials, usesTls } from '#server/grpc/security';
import { requireIdentity, type StoreOfCluster } from '#server/grpc/check-identity';
import { type Admission, ServerConnections } from './server-connections';
import { type StoreHandlers, StoreService } from './store-service';

export interface ServerOptions<Handlers> extends Admission {
  /** `host:port`; port 0 takes any free one; `[::1]:port` for IPv6. */
  readonly listen: string;
  readonly handlers: Handlers;
  /** The credentials. With them, the token decides instead of the user. Only a store can have TLS. */
  readonly security?: Security | undefined;
}

export interface StoreServerOptions extends ServerOptions<StoreHandlers> {
  /** This store and its cluster. Calls that are meant for another one are rejected. Default: no call is checked. */
  readonly identity?: StoreOfCluster;
  /** Returns the state of the store, for `INSPECT`. */
  readonly inspect?: () => Promise<object>;
}

/** How long `stop` waits for calls in flight, in milliseconds. */
const STOP_GRACE_MS = 2000;

/**
 * How long a store's `stop` waits for calls in flight, in milliseconds. It is short, because some calls never get a
 * response if all stores stop.
 */
const STORE_STOP_GRACE_MS = 500;

/** Channelz is disabled: its statistics cost time in every call, and stores do not expose them. */
const STORE_OPTIONS = { ...STORE_MESSAGE_LIMITS, 'grpc.enable_channelz': 0 };

/**
 * Serves raw requests over gRPC (lab1). Completes when clients can connect.
 * @throws TypeKVError `InvalidArgument` if `listen` is not an address
 * @throws ListenError if the port is taken, or this user may not use it
 */
export async function startServer({
  listen,
  handlers,
  security,
  allowOtherUsers,
  refused = () => undefined,
}: ServerOptions<RawCalls>): Promise<RunningServer> {
  const interceptors = security ? [requireToken(security, refused)] : [];
  const connections = new ServerConnections({ allowOtherUsers: security !== undefined || allowOtherUsers, refused });
  const server = new Server(connections.options({ ...MESSAGE_LIMITS, interceptors }));
  addRawService(server, handlers);
  const health = describe(server, [STORE_SERVICE_NAME]);
  return runServer(server, listen, { graceMs: STOP_GRACE_MS, endCalls: () => health.stop(), connections });
}

/**
 * Serves clients and other stores over gRPC. Completes when they can connect.
 * @throws TypeKVError `InvalidArgument` if `listen` is not an address
 * @throws ListenError if the port is taken, or this user may not use it
 */
export async function startStoreServer({
  listen,
  handlers,
  security,
  identity,
  inspect,
  allowOtherUsers,
  refused = () => undefined,
}: StoreServerOptions): Promise<RunningServer> {
  // The token comes first, so that a stranger does not learn the identity.
  const interceptors = [
    ...(security ? [requireToken(security, refused)] : []),
    ...(identity ? [requireIdentity(identity, refused)] : []),
  ];
  const connections = new ServerConnections({ allowOtherUsers: security !== undefined || allowOtherUsers, refused });
  const server = new Server(connections.options({ ...STORE_OPTIONS, interceptors }));
  const offers = new FrameOffers(security, connections);
  const service = new StoreService(handlers, offers);
  service.addTo(server);
  if (inspect !== undefined) addInspection(server, inspect);
  const health = describe(server, [
    STORE_SERVICE_NAME,
    ...(handlers.scheduler === undefined ? [] : [SCHEDULER_SERVICE_NAME]),
  ]);
  const endCalls = (): void => {
    health.stop();
    offers.withdrawAll();
    service.stop(STORE_STOP_GRACE_MS);
  };
  const credentials = usesTls(security) ? serverCredentials(security) : undefined;
  const acceptFrames = offers.accept.bind(offers);
  return runServer(server, listen, { graceMs: STORE_STOP_GRACE_MS, endCalls, credentials, connections, acceptFrames });
}

const STORE_SERVICE_NAME = 'tinykvpb.TinyKv';
const SCHEDULER_SERVICE_NAME = 'schedulerpb.Scheduler';

/** Adds the health and reflection services, which generic gRPC tools use. */
function describe(server: Server, services: readonly string[]): ServerHealth {
  const health = new ServerHealth(services);
  health.addTo(server);
  addReflection(server, [...services, 'grpc.health.v1.Health', 'grpc.reflection.v1.ServerReflection']);
  return health;
}
