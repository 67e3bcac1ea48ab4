/** What the stores that answer can tell about other stores: which of them run, lead, or make no progress. */
import type { PeerInspection, StoreInspection } from '#server/store-process/store-inspection';

import { hasMajority, type Voters } from './machine-warnings';

/** The fields of `KnownStore` that say whether a store has answered, and what. */
interface AskedStore {
  readonly id: number;
  readonly process: number | undefined;
  readonly inspection: StoreInspection | undefined;
  readonly answers?: boolean;
  readonly isElsewhere?: boolean;
  readonly problem?: object | undefined;
}

export interface ReportedPeer {
  readonly store: AskedStore;
  readonly peer: PeerInspection;
}

export function isAnswering({ process, inspection, answers = true }: AskedStore): boolean {
  return answers && process !== undefined && inspection !== undefined;
}

function hears(listener: AskedStore, storeId: number): boolean {
  return isAnswering(listener) && listener.inspection!.heard?.includes(storeId) === true;
}

/** See `StoreStatus.heardBy`. The supervisor needs no witness for its own stores, because it has their processes. */
export function witnessesOf(store: AskedStore, known: readonly AskedStore[]): number[] | undefined {
  if (store.isElsewhere !== true || store.problem !== undefined || isAnswering(store)) return undefined;
  const witnesses = known.filter((other) => hears(other, store.id)).map(({ id }) => id);
  return witnesses.length > 0 ? witnesses : undefined;
}

/** The stores that have last met this one on an older copy of its data. None if it runs. */
export function witnessesOfCopy(
  store: AskedStore,
  known: readonly AskedStore[],
): { id: number; mayHaveRun: boolean }[] {
  if (store.process !== undefined) return [];
  return known.flatMap(({ id, inspection }) => {
    const copy = inspection?.olderCopies?.find(({ storeId }) => storeId === store.id);
    return copy === undefined ? [] : [{ id, mayHaveRun: copy.mayHaveRun }];
  });
}

export function hasJustReturned(store: AskedStore): boolean {
  return isAnswering(store) && store.inspection!.hasJustReturned === true;
}

/** The stores of a leader's followers that have just started or resumed, and have not acknowledged anything since. */
export function returningFollowers({ store, peer }: ReportedPeer, known: readonly AskedStore[]): number[] {
  const isUnheard = (id: number): boolean =>
    peer.stalled?.includes(id) === true || !peer.lag.some(({ storeId }) => storeId === id);
  const returned = known.filter((other) => other !== store && hasJustReturned(other)).map(({ id }) => id);
  return returned.filter((id) => peer.stores.includes(id) && isUnheard(id));
}

/** See `RegionStatus.unheard`. A learner is left out, because it is known to be catching up. */
export function unheardFollowers({ store, peer }: ReportedPeer): number[] {
  if (peer.isJustElected !== true) return [];
  const heard = [store.id, ...peer.lag.map(({ storeId }) => storeId)];
  return peer.stores.filter((id) => !heard.includes(id) && peer.learners?.includes(id) !== true);
}

/**
 * Whether a region without a leader is in an ordinary election: a majority of its stores answers, and has not waited
 * for a leader for long. After a split, some of these stores have no peer of the new region yet.
 */
export function isElecting(voters: Voters, reported: readonly ReportedPeer[], known: readonly AskedStore[]): boolean {
  const answers = reported.filter(({ store }) => isAnswering(store));
  const overdue = answers.filter(({ peer }) => peer.hadLeaderRecently !== true).map(({ store }) => store.id);
  const others = known.filter((store) => isAnswering(store) && !overdue.includes(store.id)).map(({ id }) => id);
  return overdue.length < answers.length && hasMajority(voters, others);
}

/**
 * The stores of a leader's stalled followers, except for those that have just returned, or wait for a snapshot with
 * good reason.
 */
export function stalledFollowers({ store, peer }: ReportedPeer, known: readonly AskedStore[]): number[] {
  const awaitsSnapshot = (storeId: number): boolean => {
    const follower = known.find(({ id }) => id === storeId);
    // A store receives its snapshots in turn, so any of them is a good reason. If it cannot tell us, we assume one.
    const receives = follower && isAnswering(follower) ? follower.inspection!.receivesSnapshot : undefined;
    return peer.pending.includes(storeId) && hears(store, storeId) && receives !== false;
  };
  const returning = returningFollowers({ store, peer }, known);
  return (peer.stalled ?? []).filter((storeId) => !returning.includes(storeId) && !awaitsSnapshot(storeId));
}

/**
 * The stores whose peers hear from no leader. The leader of an idle region cannot name them, because they are not
 * behind it. But they would not acknowledge its next entry. A leader that is new, or has just returned, may not
 * have reached them yet.
 */
export function cutOffFollowers(reported: readonly ReportedPeer[], leader: ReportedPeer | undefined): number[] {
  if (leader !== undefined && (leader.peer.isNewLeader === true || hasJustReturned(leader.store))) return [];
  return reported
    .filter(({ store, peer }) => isAnswering(store) && peer.missesLeader && !hasJustReturned(store))
    .map(({ store }) => store.id);
}

/** The store of a leader that cannot be reached from this machine, but has a follower in `term` that hears from it. */
export function unreachableLeader(
  reported: readonly ReportedPeer[],
  term: number,
  known: readonly AskedStore[],
): number | undefined {
  const isFollowed = (id: number): boolean =>
    reported.some(({ store, peer }) => peer.term === term && peer.leader === id && hears(store, id));
  return known.find((store) => isFollowed(store.id) && witnessesOf(store, known) !== undefined)?.id;
}
