/**
 * The scheduler's records on its disk, in the column family `default`:
 *
 *     0x01            Cluster: its id in the protocol, and the number of replicas
 *     0x02 store id   Store
 *     0x03            all ids below this one may have been allocated
 *     0x04            all timestamps before this millisecond may have been allocated
 *     0x05            the safe point of garbage collection, a timestamp
 *     0x06            the configured number of replicas at the time when a client overrode it
 *     0x10            the random identity of a real cluster: see `agreeOnIdentity`
 *
 * The cluster is bootstrapped if it has a store: stores are never deleted, only marked as tombstones.
 * Regions are not stored, because the copy would be stale after a restart. Their leaders report them again within one
 * heartbeat interval.
 */
import { UINT64_BYTES, decodeUint64, encodeIndex, encodeUint64, indexAt, putIndex } from '#kit/codec/uint64';
import { DEFAULT_COLUMN_FAMILY } from '#kit/column-family';
import type { Engine, EngineSnapshot, WriteBatch } from '#kit/engine';
import { TypeKVError } from '#kit/errors';
import { Cluster, Store } from '#kit/wire/meta';

import type { ClusterTimes } from './times-in-data';

const CLUSTER_KEY = Uint8Array.of(0x01);
const STORE = 0x02;
const ID_BOUND_KEY = Uint8Array.of(0x03);
const TIMESTAMP_BOUND_KEY = Uint8Array.of(0x04);
const GC_SAFE_POINT_KEY = Uint8Array.of(0x05);
const REPLACED_REPLICAS_KEY = Uint8Array.of(0x06);

/** The state that the scheduler reads from the disk when it starts. */
export interface SchedulerState {
  /** The number of peers that each region should have: the configured number, unless a client has overridden it. */
  readonly maxReplicas: number;
  readonly stores: readonly Store[];
  /** The first id that is certainly unused. At least 1. */
  readonly idBound: number;
  readonly timestampBoundMs: number;
}

export class SchedulerDisk {
  /** @param engine must already be open */
  constructor(private readonly engine: Engine) {}

  /**
   * Reads the scheduler's state. An empty disk is first initialized with the identity of the cluster.
   * @throws TypeKVError `InvalidArgument` if the disk belongs to another cluster; `DiskError`
   */
  async load(cluster: Cluster): Promise<SchedulerState> {
    const snapshot = this.engine.snapshot();
    try {
      return {
        maxReplicas: await this.loadCluster(snapshot, cluster),
        stores: await storesIn(snapshot),
        idBound: (await indexIn(snapshot, ID_BOUND_KEY)) ?? 1,
        timestampBoundMs: (await indexIn(snapshot, TIMESTAMP_BOUND_KEY)) ?? 0,
      };
    } finally {
      snapshot.close();
    }
  }

  /**
   * Checks or creates the cluster record.
   * @returns the number of replicas per region. A number that a client has set overrides the configured one, until the
   *   configuration changes
   */
  private async loadCluster(snapshot: EngineSnapshot, cluster: Cluster): Promise<number> {
    const found = await snapshot.get(DEFAULT_COLUMN_FAMILY, CLUSTER_KEY);
    const known = found && Cluster.decode(found);
    if (known !== undefined) checkCluster(cluster.id, known.id);
    if (known?.maxPeerCount === cluster.maxPeerCount) return cluster.maxPeerCount;
    const isSet = known !== undefined && (await indexIn(snapshot, REPLACED_REPLICAS_KEY)) === cluster.maxPeerCount;
    if (isSet) return known.maxPeerCount;
    await this.put(CLUSTER_KEY, Cluster.encode(cluster).finish());
    return cluster.maxPeerCount;
  }

  /** The records of all stores. Unlike `load`, it writes nothing. */
  async stores(): Promise<SchedulerState['stores']> {
    const snapshot = this.engine.snapshot();
    return storesIn(snapshot).finally(() => snapshot.close());
  }

  /**
   * Stores a cluster record that a client has set.
   * @param configured the number of replicas in the configuration. It is stored too, so that `load` can detect a
   *   changed configuration
   */
  putCluster(cluster: Cluster, configured: number): Promise<void> {
    const cf = DEFAULT_COLUMN_FAMILY;
    const batch: WriteBatch = [
      { type: 'put', cf, key: CLUSTER_KEY, value: Cluster.encode(cluster).finish() },
      { type: 'put', cf, key: REPLACED_REPLICAS_KEY, value: encodeIndex(configured) },
    ];
    return this.engine.write(batch, { sync: true });
  }

  putStore(store: Store): Promise<void> {
    return this.put(storeKey(store.id), Store.encode(store).finish());
  }

  putIdBound(bound: number): Promise<void> {
    return this.put(ID_BOUND_KEY, encodeIndex(bound));
  }

  /** Reads the stored value; 0 if it was never written. */
  async timestampBoundMs(): Promise<number> {
    const snapshot = this.engine.snapshot();
    try {
      return (await indexIn(snapshot, TIMESTAMP_BOUND_KEY)) ?? 0;
    } finally {
      snapshot.close();
    }
  }

  putTimestampBound(boundMs: number): Promise<void> {
    return this.put(TIMESTAMP_BOUND_KEY, encodeIndex(boundMs));
  }

  /** Reads the stored value; 0 if it was never written. */
  async gcSafePoint(): Promise<bigint> {
    const snapshot = this.engine.snapshot();
    try {
      const bytes = await snapshot.get(DEFAULT_COLUMN_FAMILY, GC_SAFE_POINT_KEY);
      return bytes === undefined ? 0n : decodeUint64(bytes);
    } finally {
      snapshot.close();
    }
  }

  putGcSafePoint(safePoint: bigint): Promise<void> {
    return this.put(GC_SAFE_POINT_KEY, encodeUint64(safePoint));
  }

  async times(): Promise<ClusterTimes> {
    return { timestampBoundMs: await this.timestampBoundMs(), safePoint: await this.gcSafePoint() };
  }

  /** Raises the bound of timestamps and the safe point. Neither decreases. No scheduler may be running on the disk. */
  async raiseTimes({ timestampBoundMs, safePoint }: ClusterTimes): Promise<void> {
    const old = await this.times();
    // The bound comes last, because it tells a scheduler that the times were restored.
    if (safePoint > old.safePoint) await this.putGcSafePoint(safePoint);
    if (timestampBoundMs > old.timestampBoundMs) await this.putTimestampBound(timestampBoundMs);
  }

  private put(key: Uint8Array, value: Uint8Array): Promise<void> {
    return this.engine.write([{ type: 'put', cf: DEFAULT_COLUMN_FAMILY, key, value }], { sync: true });
  }
}

function storeKey(storeId: number): Uint8Array {
  const key = new Uint8Array(1 + UINT64_BYTES);
  key[0] = STORE;
  putIndex(key, 1, storeId);
  return key;
}

async function storesIn(snapshot: EngineSnapshot): Promise<Store[]> {
  const stores: Store[] = [];
  const iterator = snapshot.iterator(DEFAULT_COLUMN_FAMILY, {
    start: Uint8Array.of(STORE),
    end: Uint8Array.of(STORE + 1),
  });
  for (let entry = await iterator.next(); entry !== undefined; entry = await iterator.next())
    stores.push(Store.decode(entry.value));
  return stores;
}

async function indexIn(snapshot: EngineSnapshot, key: Uint8Array): Promise<number | undefined> {
  const bytes = await snapshot.get(DEFAULT_COLUMN_FAMILY, key);
  return bytes && indexAt(bytes, 0);
}

function checkCluster(id: number, found: number): void {
  if (id === found) return;
  throw new TypeKVError(
    'InvalidArgument',
    `the disk belongs to the scheduler of cluster ${found}, not ${id}: use another directory`,
  );
}
