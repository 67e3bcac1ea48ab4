import type { Peer } from '#cluster/store/peer';
import { pendingPeers } from '#cluster/store/regions/scheduler-reports';
import { toHex } from '#kit/bytes';
import { confVerOf } from '#kit/store/region';
import { areVoters, isJoint, roleOf } from '#kit/store/roles';
import { PeerRole, type Region, type Store as StoreRecord } from '#kit/wire/meta';
import type { KnownCopy } from '#server/directory/history-file';
import type { CertificatePeriod } from '#server/grpc/certificate-period';
import type { EngineName } from '#server/leveldb/files/format-file';

import type { StoreMetrics } from './store-metrics';

/**
 * The state of a store's process. Plain data: it is sent to the process that started the store. `cluster recover` also
 * reads it from the disk of a stopped store, and leaves out what only a process knows.
 */
export interface StoreInspection {
  readonly peers: readonly PeerInspection[];
  /** For each region that has removed the store's peer: its id, and its `confVer` then. */
  readonly tombstones: Readonly<Record<number, number>>;
  /** Present only if this store is currently the cluster's scheduler. */
  readonly scheduler?: SchedulerInspection;
  /** The latest term of the scheduler's group that the store knows. Missing if it is no member. */
  readonly schedulerTerm?: number | undefined;
  /** The voters of that group, as the store knows them. Missing if it is no member. */
  readonly schedulerVoters?: readonly number[] | undefined;
  /** The store's peer of that group. Missing if it is no member. */
  readonly schedulerPeer?: PeerInspection | undefined;
  /** The stores from which it has had a message in the last seconds. */
  readonly heard?: readonly number[];
  /** Whether its process has started or resumed in the last ten seconds. */
  readonly hasJustReturned?: boolean;
  /** Whether a part of a snapshot has arrived lately. */
  readonly receivesSnapshot?: boolean;
  /** The bytes of snapshots that the process has received. They show that a large region still moves. */
  readonly snapshotBytes?: number;
  readonly engine?: EngineName;
  /** See `firstEndingPeriod`. Missing without TLS. */
  readonly certificate?: CertificatePeriod | undefined;
  /** The stores that this store knows. Missing without a scheduler. */
  readonly stores?: readonly StoreRecord[];
  /** The version of TypeKV. Missing if the store has version 0.12.0. */
  readonly version?: string;
  readonly settings?: SharedSettings | undefined;
  /** The stores that it has last met on an older copy of their data. */
  readonly olderCopies?: readonly KnownCopy[];
  readonly metrics: StoreMetrics;
}

/** The settings that must be equal on all machines of a cluster. One is missing if the store does not know it. */
export interface SharedSettings {
  readonly replicas?: number | undefined;
  readonly regionMaxBytes?: number | undefined;
  readonly raft?: 'basic' | 'production' | undefined;
}

/** A peer of the store, with its region as the peer knows it. */
export interface PeerInspection {
  readonly regionId: number;
  /** The region's first key, in hexadecimal. Empty means unbounded. */
  readonly startKey: string;
  /** The region's exclusive end key, in hexadecimal. Empty means unbounded. */
  readonly endKey: string;
  readonly version: number;
  readonly confVer: number;
  readonly term: number;
  /** The ids of the stores with a peer of the region. Empty if this peer has no data yet. */
  readonly stores: readonly number[];
  /** The ids of the stores whose peers do not vote. Missing: none. */
  readonly learners?: readonly number[];
  /** The old and new voters, while the region is in a joint configuration. */
  readonly joint?: JointVoters;
  readonly leads: boolean;
  /** Whether it leads, and was elected in the last ten seconds. */
  readonly isNewLeader?: boolean;
  /** Whether it leads, and was elected in the last three seconds. Its followers may not have answered it yet. */
  readonly isJustElected?: boolean;
  /** Whether its region has split in the last three seconds. The store may still be creating the other half. */
  readonly hasJustSplit?: boolean;
  /** Whether it has led, heard from a leader, or been created in the last three seconds. */
  readonly hadLeaderRecently?: boolean;
  /** The id of the leader's store; 0 if the peer knows no leader. */
  readonly leader?: number;
  /** Whether the peer is awake, and has heard from no leader for ten seconds. */
  readonly missesLeader?: boolean;
  /** The ids of the stores whose peers are stalled: see `StallWatch`. Missing: none. */
  readonly stalled?: readonly number[];
  /** The ids of the stores whose peers are still catching up. Only a leader knows them. */
  readonly pending: readonly number[];
  /**
   * How many log entries each follower is behind. Only a leader knows this, and only for followers that have responded.
   */
  readonly lag: readonly StoreLag[];
  /** The size of the region's data. Only a leader measures it; missing until then. */
  readonly bytes?: number;
}

/** The voters of a joint configuration, as store ids. A decision needs a majority of both sets. */
export interface JointVoters {
  readonly old: readonly number[];
  readonly new: readonly number[];
}

export interface StoreLag {
  readonly storeId: number;
  readonly entries: number;
}

export interface SchedulerInspection {
  /** All stores that the cluster has ever had. */
  readonly stores: readonly StoreRecord[];
  /** The ids of the stores that replicate the scheduler's state. */
  readonly members: readonly number[];
}

/** Ten seconds. A hibernating peer does not tick. */
const MISSES_LEADER_TICKS = 200;

/** Three seconds. That is more than the longest election timeout, and the election that follows it. */
const ELECTION_TICKS_MAX = 60;

export function inspectPeer(peer: Peer): PeerInspection {
  const { region, raft, approximateSize, bytesWritten } = peer;
  const { role, term } = raft.inspect();
  const isMeasured = role === 'leader' && bytesWritten !== Infinity;
  return {
    ...describeRegion(region),
    term,
    leads: role === 'leader',
    leader: peer.leaderStoreId(),
    missesLeader: peer.ticksWithoutLeader >= MISSES_LEADER_TICKS,
    hadLeaderRecently: peer.ticksWithoutLeader < ELECTION_TICKS_MAX,
    pending: role === 'leader' ? pendingPeers(peer).map(({ storeId }) => storeId) : [],
    lag: role === 'leader' ? lagOfFollowers(peer) : [],
    ...(isMeasured && { bytes: approximateSize + bytesWritten }),
  };
}

export function describeTombstones(tombstones: readonly Region[]): StoreInspection['tombstones'] {
  return Object.fromEntries(tombstones.map((region) => [region.id, confVerOf(region)]));
}

export function describeRegion(region: Region): Omit<PeerInspection, 'term' | 'leads' | 'pending' | 'lag'> {
  return {
    regionId: region.id,
    startKey: toHex(region.startKey),
    endKey: toHex(region.endKey),
    version: region.regionEpoch?.version ?? 0,
    confVer: region.regionEpoch?.confVer ?? 0,
    stores: region.peers.map(({ storeId }) => storeId),
    ...(areVoters(region.peers) ? {} : describeRoles(region)),
  };
}

/** The ids of the stores whose peers vote. */
export function votersOf(peers: Readonly<Region['peers']>): number[] {
  return peers.filter((peer) => roleOf(peer) !== PeerRole.Learner).map(({ storeId }) => storeId);
}

function describeRoles(region: Region): Pick<PeerInspection, 'learners' | 'joint'> {
  const storesOf = (...roles: readonly PeerRole[]): number[] =>
    region.peers.filter((peer) => roles.includes(roleOf(peer))).map(({ storeId }) => storeId);
  const joint = {
    old: storesOf(PeerRole.Voter, PeerRole.DemotingVoter),
    new: storesOf(PeerRole.Voter, PeerRole.IncomingVoter),
  };
  return { learners: storesOf(PeerRole.Learner), ...(isJoint(region) && { joint }) };
}

function lagOfFollowers({ region, self, raft }: Peer): StoreLag[] {
  const { lastIndex } = raft.status();
  const { progress } = raft.inspect();
  const matchOf = (id: number): number => progress.get(id)?.match ?? 0;
  const known = region.peers.filter(({ id }) => id !== self.id && matchOf(id) > 0);
  return known.map(({ id, storeId }) => ({ storeId, entries: lastIndex - matchOf(id) }));
}

/** The state that a store reports over gRPC to a supervisor on another machine. */
export interface RemoteInspection extends StoreInspection {
  readonly storeId: number;
  readonly process: number;
}
