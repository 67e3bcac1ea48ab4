/** The messages between the process of a store and the process that started it. */
import type { RaftFeatures } from '#cluster/profiles';
import type { SecurityFiles } from '#server/directory/security-files';
import { isLocked } from '#server/leveldb/level-error';

import type { LogOptions } from './log/store-log';
import type { PeerInspection, SharedSettings, StoreInspection } from './store-inspection';

/** The options of a store's process: the first argument of its command line, as JSON. */
export interface StoreProcessOptions {
  readonly storeId: number;
  /** The identity of the cluster. Missing if an earlier release has created it, and `cluster.json` has none yet. */
  readonly identity?: string;
  /** The address of each store of the cluster, this one included: `[1, '127.0.0.1:20160']`. */
  readonly addresses: readonly (readonly [storeId: number, address: string])[];
  /** Where the store listens. Default: its address. */
  readonly listen?: string;
  /** The files with the TLS certificates and the token. Default: connections are not encrypted. */
  readonly security?: SecurityFiles;
  /** The file with the token that a store without `security` sends. It also demands it, if `UserGate` cannot work. */
  readonly localTokenFile?: string | undefined;
  /** Whether a store without `security` admits other users of the machine. Default: see `UserGate`. */
  readonly allowOtherUsers?: boolean | undefined;
  /** Default: no log. */
  readonly log?: LogOptions;
  /** The directory of the store's data. Created if it does not exist. */
  readonly directory: string;
  /**
   * Whether the disk in `directory` was initialized before. If so, starting on an empty disk is an error: see
   * `StoreConfig`.
   */
  readonly wasInitialized: boolean;
  /** The size above which a region is split, in bytes. Default: see `StoreConfig`. */
  readonly regionMaxBytes?: number;
  /** The optional Raft features to use. Default: see `productionConfig`. */
  readonly raft?: RaftFeatures;
  /** The settings that the store reports to machines that start or join. Default: none. */
  readonly settings?: SharedSettings;
  /** Whether the store compacts its logs, which needs lab2c. Default true. */
  readonly compacts?: boolean;
  /**
   * The options of this store's replica of the scheduler. Without them, the cluster has one region, which never
   * changes.
   */
  readonly scheduler?: SchedulerMemberOptions;
}

export interface SchedulerMemberOptions {
  /** The ids of the stores with which the scheduler was bootstrapped. */
  readonly founders: readonly number[];
  /** The directory of this member's data. Created if it does not exist. */
  readonly directory: string;
  /**
   * Whether the disk in `directory` was initialized before. If so, starting on an empty disk is an error: see
   * `StoreConfig`.
   */
  readonly wasInitialized: boolean;
  /** The number of peers that each region should have. */
  readonly replicas: number;
}

export type FromStore =
  /**
   * The store's disk is initialized. The store does not join the cluster until the supervisor answers with `recorded`.
   */
  | { readonly kind: 'initialized' }
  /** The store has learned the identity of its cluster, which an earlier release has created. */
  | { readonly kind: 'identified'; readonly identity: string }
  /** The store still starts. A new value of `work` shows that it makes progress. */
  | { readonly kind: 'starting'; readonly work: number }
  /** The store accepts requests. */
  | { readonly kind: 'started' }
  /** The store has become the leader of a region, or the region that it leads has changed. */
  | { readonly kind: 'leads'; readonly region: PeerInspection }
  /** The answer to `inspect`. */
  | { readonly kind: 'inspection'; readonly inspection: StoreInspection }
  /** The store cannot start or continue, and its process ends. */
  | { readonly kind: 'failed'; readonly failure: StoreFailure };

export type ToStore =
  /** The supervisor has durably recorded that the store's disk is initialized. */
  | { readonly kind: 'recorded' }
  /** Asks a started store for its state. */
  | { readonly kind: 'inspect' }
  | { readonly kind: 'stop' };

/** An error in a form that can be sent to another process. */
export interface StoreFailure {
  readonly name: string;
  /** The code of a `TypeKVError` or a `ListenError`. */
  readonly code: string | undefined;
  readonly message: string;
  readonly stack: string | undefined;
  /** Whether another process has the store's data open. */
  readonly isLocked?: boolean;
}

export function failureOf(error: unknown): StoreFailure {
  // Read the fields instead of using instanceof, which fails for an Error from another JavaScript realm.
  const { name = 'Error', message = String(error), stack, code } = (error ?? {}) as Partial<Error> & { code?: string };
  return { name, message, stack, code, isLocked: isLocked(error ?? {}) };
}
