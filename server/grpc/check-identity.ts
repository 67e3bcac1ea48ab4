/**
 * Applies the rules of `cluster/cluster-identity.ts` to gRPC. A caller names the cluster and the store that it wants in
 * the headers of a call, and a store names its cluster in the headers of the response. So a stream is checked once,
 * however many requests it carries.
 */
import {
  InterceptingCall,
  type Interceptor,
  type Metadata,
  ServerInterceptingCall,
  type ServerInterceptor,
  status,
} from '@grpc/grpc-js';
import { callProblem, type ClusterIdentity, isIdentity, UPGRADED, type WantedStore } from '#cluster/cluster-identity';
import { METHODS_OF_STORES } from './security';
import { VERSION, VERSION_HEADER } from './store-version';

const CLUSTER_HEADER = 'typekv-cluster';
const STORE_HEADER = 'typekv-store';

/** The status of a call that has reached a wrong store. It had no effect on the caller's cluster. */
export const WRONG_STORE = status.FAILED_PRECONDITION;

/**
 * Replaces `WRONG_STORE` if wrong stores answer at all addresses that the caller knows. It must give up.
 * Only the caller's own interceptor sets this status, so it must be one that no store sends.
 */
export const WRONG_CLUSTER = status.ALREADY_EXISTS;

/** The methods with which a store takes part in its cluster. The caller must name the cluster. */
const METHODS_OF_MEMBERS = new Set([
  ...METHODS_OF_STORES,
  ...['Bootstrap', 'PutStore', 'StoreHeartbeat', 'RegionHeartbeat', 'AskSplit'].map(
    (name) => `/schedulerpb.Scheduler/${name}`,
  ),
]);

/** One end of a connection: a store of a cluster. */
export interface StoreOfCluster {
  readonly cluster: ClusterIdentity;
  /** Default: any store. */
  readonly storeId?: number;
}

/**
 * An interceptor for a store's server. It rejects calls that are meant for another cluster or another store.
 * @param refused called for each rejected call, with the reason and the caller's address
 */
export function requireIdentity(
  { cluster, storeId }: StoreOfCluster,
  refused: (reason: string, caller: string) => void,
): ServerInterceptor {
  return ({ path }, call) => {
    const own = cluster.current ?? UPGRADED;
    const onReceiveMetadata = (metadata: Metadata, next: (metadata: Metadata) => void): void => {
      const reason = callProblem(wantedIn(metadata), { cluster: own, storeId }) ?? memberProblem(metadata, path);
      if (reason === undefined) return next(metadata);
      refused(reason, call.getPeer());
      call.sendStatus({ code: WRONG_STORE, details: reason, metadata: null });
    };
    return new ServerInterceptingCall(call, {
      start: (next) => next({ onReceiveMetadata }),
      sendMetadata(metadata, next) {
        metadata.set(CLUSTER_HEADER, own);
        metadata.set(VERSION_HEADER, VERSION);
        next(metadata);
      },
    });
  };
}

/**
 * An interceptor for a connection to `address`. It names the wanted store in each call, and checks who answers.
 * @param namedVersion called for each response that names the store's version
 */
export function expectIdentity(
  address: string,
  { cluster, storeId }: StoreOfCluster,
  namedVersion: () => void,
): Interceptor {
  if (storeId !== undefined) cluster.knows(storeId);
  return (options, nextCall) => {
    const call = nextCall(options);
    let problem: string | undefined;
    return new InterceptingCall(call, {
      start(metadata, listener, next) {
        if (cluster.current !== undefined) metadata.set(CLUSTER_HEADER, cluster.current);
        if (storeId !== undefined) metadata.set(STORE_HEADER, String(storeId));
        metadata.set(VERSION_HEADER, VERSION);
        next(metadata, {
          onReceiveMetadata(headers: Metadata) {
            if (headers.get(VERSION_HEADER).length > 0) namedVersion();
            // lab1's single node names no cluster and serves every call, so only the caller can notice the mistake.
            problem = cluster.answered(clusterIn(headers) ?? UPGRADED, storeId);
            if (problem === undefined) listener.onReceiveMetadata(headers);
            else call.cancelWithStatus(WRONG_STORE, problem);
          },
          onReceiveMessage(message: unknown) {
            if (problem === undefined) listener.onReceiveMessage(message);
          },
          onReceiveStatus(end: Parameters<typeof listener.onReceiveStatus>[0]) {
            if (problem === undefined && end.code !== WRONG_STORE) return listener.onReceiveStatus(end);
            const code = storeId !== undefined && cluster.reachedWrongStore(storeId) ? WRONG_CLUSTER : WRONG_STORE;
            listener.onReceiveStatus({ ...end, code, details: `wrong store at ${address}: ${problem ?? end.details}` });
          },
        });
      },
    });
  };
}

/** Whether a call has failed because it has reached a wrong store. */
export function isWrongStore({ code }: { readonly code: status }): boolean {
  return code === WRONG_STORE || code === WRONG_CLUSTER;
}

function wantedIn(metadata: Metadata): WantedStore {
  const [storeId] = metadata.get(STORE_HEADER);
  return { cluster: clusterIn(metadata), storeId: storeId === undefined ? undefined : Number(storeId) };
}

/** Why the caller must not act as a member. */
function memberProblem(metadata: Metadata, path: string): string | undefined {
  if (!METHODS_OF_MEMBERS.has(path) || clusterIn(metadata) !== undefined) return undefined;
  return `only stores call ${path}, and they must send the metadata ${CLUSTER_HEADER}`;
}

/** An invalid header matches no cluster. Its text is dropped, because it would reach logs and terminals. */
function clusterIn(metadata: Metadata): string | undefined {
  const [cluster] = metadata.get(CLUSTER_HEADER);
  return cluster === undefined || cluster === UPGRADED || isIdentity(cluster) ? cluster : '(invalid identity)';
}
