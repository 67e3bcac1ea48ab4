import { machinesOf } from '#cluster/scheduler/machines';
import { StoreState } from '#kit/wire/meta';
import type { EngineName } from '#server/leveldb/files/format-file';
import type { JointVoters, StoreInspection, StoreLag } from '#server/store-process/store-inspection';

import { certificateWarnings } from './certificate-warnings';
import { settingWarnings } from './shared-settings';
import { machineWarnings } from './machine-warnings';
import {
  cutOffFollowers,
  hasJustReturned,
  isAnswering,
  isElecting,
  type ReportedPeer,
  returningFollowers,
  stalledFollowers,
  unheardFollowers,
  unreachableLeader,
  witnessesOf,
  witnessesOfCopy,
} from './testimony';

/** The state of a running cluster. `cluster status --json` prints it, and the API of a running cluster serves it. */
export interface ClusterStatus {
  readonly directory: string;
  /** The id of the process that runs the cluster. */
  readonly process: number;
  /** Present only after the cluster was told to stop. */
  readonly isStopping?: true;
  /** The number of replicas that each region should have. */
  readonly replicas: number;
  /** The store that is the scheduler; `null` if there is none. */
  readonly scheduler: number | null;
  /** The stores that replicate the scheduler's state. */
  readonly schedulerMembers: readonly number[];
  /** Those of them that vote. They are known even while none leads. Missing if no store has reported them. */
  readonly schedulerVoters?: readonly number[] | undefined;
  /** Those of the members whose replicas are stalled, as in `RegionStatus`. Missing if there are none. */
  readonly schedulerStalled?: readonly number[] | undefined;
  readonly stores: readonly StoreStatus[];
  /** The regions, in key order. */
  readonly regions: readonly RegionStatus[];
  /** Sentences that say which certificates expire, which machines the cluster cannot lose, and what to do. */
  readonly warnings: readonly string[];
}

export interface StoreStatus {
  readonly id: number;
  /** The store's `host:port`; `null` if the store was removed. */
  readonly address: string | null;
  /** The name of its machine; `null` if the store was removed. */
  readonly machine: string | null;
  /** The id of its process; `null` if none runs, or if the store cannot be reached to tell it. */
  readonly process: number | null;
  /** `down`: its process does not run. `leaving`: its regions move to other stores. `tombstone`: it was removed. */
  readonly state: 'up' | 'down' | 'leaving' | 'tombstone';
  /** Present only while its process loads its code and opens its data. Until that is done, its `state` is `down`. */
  readonly isStarting?: true | undefined;
  /** Present only in the ten seconds after its process has started or resumed. */
  readonly hasJustReturned?: true | undefined;
  /** Present only while the status page has paused its process. A pause by `kill -STOP` is not known. */
  readonly isPaused?: true | undefined;
  /** Whether the store has answered. A paused store is `up`, and does not. */
  readonly answers: boolean;
  /**
   * Present only if the store runs, but cannot be reached from this machine: the stores that have heard from it in the
   * last seconds. Such a store is not `down`.
   */
  readonly heardBy?: readonly number[] | undefined;
  /** The bytes of snapshots that its process has received. */
  readonly snapshotBytes: number;
  /** The engine of its data. Missing if the store has not answered. */
  readonly engine?: EngineName | undefined;
  /** Why the store does not run. Only its own machine knows that, unless it is `displaced`, too old or a copy. */
  readonly problem?: StoreProblem | undefined;
  /** The number of regions that have a replica on the store. */
  readonly regions: number;
  /** The number of regions that the store leads. */
  readonly leaders: number;
}

export interface StoreProblem {
  /**
   * - `missing`: the folder with its regions is gone.
   * - `damaged`: one of its folders cannot be used.
   * - `blocked`: the cause is known and has not harmed the data, such as a full disk, a syntax error or an old version.
   * - `crashed`: its code has thrown an error.
   * - `stuck`: its process has made no progress, or has ended without a reason.
   * - `displaced`: a store of another cluster answers at its address.
   */
  readonly kind: 'missing' | 'damaged' | 'blocked' | 'crashed' | 'stuck' | 'displaced';
  readonly message: string;
  /**
   * Present only if the store's data are an older copy that may have run before it was refused: the stores that were
   * away then, and that may have writes which the others lack.
   */
  readonly missedBy?: readonly number[];
}

export interface RegionStatus {
  readonly id: number;
  /** The region's first key, in hexadecimal. Empty means unbounded. */
  readonly startKey: string;
  /** The region's exclusive end key, in hexadecimal. Empty means unbounded. */
  readonly endKey: string;
  /** The stores that have a replica. */
  readonly stores: readonly number[];
  /** The stores whose replicas are still catching up. */
  readonly pending: readonly number[];
  /**
   * The stores whose replicas are learners. They do not vote, and will be promoted once they have caught up, or
   * removed.
   */
  readonly learners: readonly number[];
  /**
   * The voters before and after a change of several replicas, while the region is in a joint configuration; otherwise
   * `null`.
   */
  readonly joint: JointVoters | null;
  /**
   * Those of `stores` that have deleted their replica already, and so no longer vote. The replicas that answer have
   * missed that change of members. Missing if there are none.
   */
  readonly departed?: readonly number[];
  /** The store that leads the region; `null` if none does. */
  readonly leader: number | null;
  /** Present only if there is no leader, but a majority has been electing one for less than three seconds. */
  readonly isElecting?: true;
  /** Present only in the three seconds after a split. The region of its other half may not be listed yet. */
  readonly hasJustSplit?: true;
  /**
   * The stores that have not answered a leader that was elected in the last three seconds. They are in `pending`,
   * because the leader does not know their logs, but they need not be behind. Missing if there are none.
   */
  readonly unheard?: readonly number[];
  /**
   * Present only if the leader cannot be reached from this machine, and a follower has named it. `pending`, `lag` and
   * `bytes` are then unknown, as in a region without a leader.
   */
  readonly leaderAnswers?: false;
  /**
   * The stores whose replicas have made no progress for ten seconds: they are behind the leader and receive no
   * snapshot, or they hear nothing from it. Missing if there are none.
   */
  readonly stalled?: readonly number[];
  /** The stores that have just returned, and have not answered the leader yet. Missing if there are none. */
  readonly returning?: readonly number[];
  /** The latest term that one of its stores knows. */
  readonly term: number;
  /**
   * How many log entries each follower is behind the leader. A follower that has not responded to this leader is not
   * listed.
   */
  readonly lag: readonly StoreLag[];
  /** The approximate size of the data; `null` if it was not measured yet. */
  readonly bytes: number | null;
}

/** What the supervisor knows about a store. */
export interface KnownStore {
  readonly id: number;
  readonly address: string | null;
  /** The id of the store's process; `undefined` if it does not run. */
  readonly process: number | undefined;
  /** The state that the store reported; `undefined` if it does not run or does not answer. */
  readonly inspection: StoreInspection | undefined;
  /** False if `inspection` is an old answer. */
  readonly answers?: boolean;
  /** Whether the store belongs to another machine. Default: false. */
  readonly isElsewhere?: boolean;
  /** See `StoreStatus`. Default: false. */
  readonly isStarting?: boolean;
  /** See `StoreStatus`. Default: false. */
  readonly isPaused?: boolean | undefined;
  readonly problem?: StoreProblem | undefined;
}

/** Combines the states that the stores report into the status of the cluster. */
export function clusterStatus(directory: string, replicas: number, known: readonly KnownStore[]): ClusterStatus {
  const regions = regionsOf(known);
  const scheduler = schedulerOf(known);
  const records = new Map(scheduler?.inspection!.scheduler!.stores.map((store) => [store.id, store]));
  const answering = new Set(known.filter(isAnswering).map(({ id }) => id));
  const returned = new Set(known.filter(hasJustReturned).map(({ id }) => id));
  const witnesses = new Map(known.map((store) => [store.id, witnessesOf(store, known)]));
  const machineOf = machinesOf(
    known.map(({ id, address }) => records.get(id) ?? { id, address: address ?? '', state: StoreState.Up }),
  );
  const problems = new Map(known.map((store) => [store.id, problemOf(store, known)]));
  const stores = known.map(({ id, address, process: pid, inspection, isStarting, isPaused }) => ({
    id,
    address,
    machine: address === null ? null : machineOf(id),
    process: pid ?? null,
    state: stateOf(address, pid !== undefined || witnesses.get(id) !== undefined, records.get(id)?.state),
    isStarting: isStarting || undefined,
    hasJustReturned: returned.has(id) || undefined,
    isPaused: (isPaused && pid !== undefined) || undefined,
    answers: answering.has(id),
    heardBy: witnesses.get(id),
    snapshotBytes: inspection?.snapshotBytes ?? 0,
    engine: inspection?.engine,
    problem: problems.get(id),
    regions: regions.filter((region) => region.stores.includes(id)).length,
    leaders: regions.filter(({ leader }) => leader === id).length,
  }));
  const group = schedulerGroupOf(known);
  const unreachable = scheduler === undefined && group?.leaderAnswers === false ? group : undefined;
  const schedulerMembers = scheduler?.inspection!.scheduler!.members ?? unreachable?.stores ?? [];
  const schedulerStalled = group?.stalled;
  const here = known.filter(({ isElsewhere }) => isElsewhere !== true).map(({ id }) => id);
  return {
    directory,
    process: process.pid,
    replicas,
    scheduler: scheduler?.id ?? unreachable?.leader ?? null,
    schedulerMembers,
    schedulerVoters: schedulerVotersOf(scheduler === undefined ? known : [scheduler]),
    schedulerStalled,
    stores,
    regions,
    warnings: [
      ...certificateWarnings(known, Date.now()),
      ...settingWarnings(known),
      ...machineWarnings({ replicas, schedulerMembers, schedulerStalled, stores, regions }, here),
    ],
  };
}

/** What the store's own machine knows, or else what other stores have found out about it. */
function problemOf(store: KnownStore, known: readonly KnownStore[]): StoreProblem | undefined {
  const { id, address, problem, isStarting = false } = store;
  const witnesses = witnessesOfCopy(store, known);
  if (witnesses.length === 0 || address === null || isStarting) return problem;
  const away = witnesses.filter(({ mayHaveRun }) => mayHaveRun).map((witness) => witness.id);
  const harm = away.length === 0 ? {} : { missedBy: away };
  if (problem !== undefined) return problem.kind === 'damaged' ? { ...problem, ...harm } : problem;
  const message =
    `store ${id} is refused: its data are an older copy, because store ${witnesses[0]!.id} has met it after the ` +
    'copy was made. If you have its latest directory, move it back and start its machine. Otherwise, the store ' +
    'must be replaced.';
  return { kind: 'damaged', message, ...harm };
}

/** The scheduler's Raft group, which is a region of its own. */
function schedulerGroupOf(known: readonly KnownStore[]): RegionStatus | undefined {
  const reported = known.flatMap((store) => {
    const peer = store.inspection?.schedulerPeer;
    return peer === undefined ? [] : [{ store, peer }];
  });
  return reported.length === 0 ? undefined : describeRegion(reported, known);
}

/** The store that claims to be the scheduler, unless it is silent, or another member knows a later term. */
function schedulerOf(known: readonly KnownStore[]): KnownStore | undefined {
  const term = Math.max(...known.map(({ inspection }) => inspection?.schedulerTerm ?? 0));
  return known
    .filter(isAnswering)
    .find(({ inspection }) => inspection!.scheduler !== undefined && inspection!.schedulerTerm === term);
}

/** The voters of the scheduler's group, according to the member with the latest term. */
function schedulerVotersOf(known: readonly KnownStore[]): readonly number[] | undefined {
  const views = known.flatMap(({ inspection }) => (inspection?.schedulerVoters === undefined ? [] : [inspection]));
  return views.sort((left, right) => (right.schedulerTerm ?? 0) - (left.schedulerTerm ?? 0))[0]?.schedulerVoters;
}

function stateOf(address: string | null, runs: boolean, recorded: StoreState | undefined): StoreStatus['state'] {
  if (address === null || recorded === StoreState.Tombstone) return 'tombstone';
  if (recorded === StoreState.Offline) return 'leaving';
  return runs ? 'up' : 'down';
}

/** Whether there is a scheduler, and it has answered. Only it knows which stores are leaving. */
export function schedulerAnswers({ scheduler, stores }: ClusterStatus): boolean {
  return stores.some(({ id, heardBy }) => id === scheduler && heardBy === undefined);
}

/** Whether the region has a leader, and it has answered. Only it knows which replicas are catching up. */
export function leaderHasAnswered({ leader, leaderAnswers }: RegionStatus): boolean {
  return leader !== null && leaderAnswers !== false;
}

/** Whether the regions cover all keys, and their leaders answer. If not, the status may be incomplete. */
export function isComplete(regions: readonly RegionStatus[]): boolean {
  return servesAllKeys(regions) && regions.every(leaderHasAnswered);
}

/** Whether the regions cover all keys, and each has a leader, even if only other machines reach it. */
export function servesAllKeys(regions: readonly RegionStatus[]): boolean {
  const hasGap = regions.some(
    ({ startKey, leader }, i) => leader === null || startKey !== (regions[i - 1]?.endKey ?? ''),
  );
  return regions.length > 0 && !hasGap && regions.at(-1)!.endKey === '';
}

/** Like `servesAllKeys`, but also true during the splits and the short elections that a healthy cluster has. */
export function isAvailable(regions: readonly RegionStatus[]): boolean {
  return coversAllKeys(regions) && regions.every((region) => region.leader !== null || region.isElecting === true);
}

/**
 * The stores answer at different times, so regions can overlap during a split, and its new half can be missing.
 * @param regions in the order of their start keys
 */
export function coversAllKeys(regions: readonly RegionStatus[]): boolean {
  let end = '';
  let awaitsHalf = false;
  for (const { startKey, endKey, hasJustSplit = false } of regions) {
    if (startKey > end && !awaitsHalf) return false;
    if (endKey === '') return true;
    if (endKey <= end) continue;
    end = endKey;
    awaitsHalf = hasJustSplit;
  }
  return awaitsHalf;
}

function regionsOf(known: readonly KnownStore[]): RegionStatus[] {
  const byRegion = new Map<number, ReportedPeer[]>();
  for (const store of known)
    for (const peer of store.inspection?.peers ?? [])
      // A peer that has no data yet does not know its region.
      if (peer.stores.length > 0)
        byRegion.set(peer.regionId, [...(byRegion.get(peer.regionId) ?? []), { store, peer }]);
  const regions = [...byRegion.values()].map((reported) => describeRegion(reported, known));
  return regions.sort((left, right) => (left.startKey < right.startKey ? -1 : 1));
}

/**
 * Describes a region as the leader of its latest term knows it, or else as the peer with the highest epoch does. A
 * store may still have a stale peer that does not know that it was removed.
 */
function describeRegion(reported: readonly ReportedPeer[], known: readonly KnownStore[]): RegionStatus {
  const term = Math.max(...reported.map(({ peer }) => peer.term));
  const leader = reported.find(({ peer }) => peer.leads && peer.term === term);
  const { peer } = leader ?? reported.toSorted(byEpoch).at(-1)!;
  const stores = peer.stores.toSorted((left, right) => left - right);
  const departed = known
    .filter(
      ({ id, inspection }) => peer.stores.includes(id) && (inspection?.tombstones[peer.regionId] ?? 0) > peer.confVer,
    )
    .map(({ id }) => id);
  const answering = leader !== undefined && isAnswering(leader.store) ? leader : undefined;
  const unreachable = answering === undefined ? unreachableLeader(reported, term, known) : undefined;
  const leaderId = answering?.store.id ?? unreachable ?? null;
  const behind = answering === undefined ? [] : stalledFollowers(answering, known);
  const cutOff = leaderId === null ? [] : cutOffFollowers(reported, answering);
  const returning = answering === undefined ? [] : returningFollowers(answering, known);
  const stalled = stores.filter((id) => behind.includes(id) || cutOff.includes(id));
  const unheard = answering === undefined ? [] : unheardFollowers(answering);
  const voters = { stores, learners: peer.learners ?? [], joint: peer.joint ?? null };
  return {
    id: peer.regionId,
    startKey: peer.startKey,
    endKey: peer.endKey,
    ...voters,
    pending: peer.pending,
    ...(departed.length > 0 && { departed }),
    leader: leaderId,
    ...(leaderId === null && isElecting({ ...voters, departed }, reported, known) && { isElecting: true }),
    ...(peer.hasJustSplit === true && { hasJustSplit: true }),
    ...(unheard.length > 0 && { unheard }),
    ...(unreachable !== undefined && { leaderAnswers: false }),
    ...(stalled.length > 0 && { stalled }),
    ...(returning.length > 0 && { returning }),
    term,
    lag: peer.lag,
    bytes: peer.bytes ?? null,
  };
}

function byEpoch({ peer: left }: ReportedPeer, { peer: right }: ReportedPeer): number {
  return left.version - right.version || left.confVer - right.confVer;
}
