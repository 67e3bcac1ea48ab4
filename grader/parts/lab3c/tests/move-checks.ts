/** Checks a move against the rules of the page. A check that fails says why, and gives one counterexample in words. */
import { showList } from '#grader/diagnosis/contracts/values';
import type { Overlooked } from '#harness/verdict/detail';
import type { Property } from '#harness/verdict/property';
import { quantity } from '#kit/quantity';
import type { BalanceInput, BalanceStore, RegionMove } from '#kit/scheduler/balance';
import { type RegionInfo, isPending } from '#kit/scheduler/region-info';
import { peerOnStore } from '#kit/store/region';

export interface Forbidden {
  readonly property: Property;
  /** A clause for failure messages, printed after the word 'although'. */
  readonly why: string;
}

/** Shows that an answer is not among the best ones. The counterexample need not be among them either. */
export interface Objection {
  /** The first choice that is wrong. */
  readonly choice: 'no move' | 'source' | 'region' | 'target';
  /** A clause for failure messages, printed after the word 'although'. */
  readonly why: string;
  /** Sentences about the stores and regions of the answer and of the counterexample. */
  readonly involved: string;
}

/** Returns the rule that forbids a move, or `undefined` if it is allowed. An allowed move need not be the best one. */
export function whyForbidden({ stores, regions, maxReplicas }: BalanceInput, move: RegionMove): Forbidden | undefined {
  const info = regions.find(({ region }) => region.id === move.regionId);
  const [source, target] = [move.fromStore, move.toStore].map((id) => stores.find((store) => store.id === id));
  if (info === undefined || source === undefined || target === undefined)
    return { property: 'source and target', why: 'the input has no such region or store' };
  return brokenRule(info, source, target, maxReplicas);
}

function brokenRule(
  info: RegionInfo,
  source: BalanceStore,
  target: BalanceStore,
  maxReplicas: number,
): Forbidden | undefined {
  if (peerOnStore(info.region, source.id) === undefined)
    return { property: 'source and target', why: `store ${source.id} has no peer of it` };
  if (peerOnStore(info.region, target.id) !== undefined)
    return { property: 'source and target', why: `store ${target.id} has a peer of it` };
  const down = [source, target].find(({ isUp }) => !isUp);
  if (down !== undefined) return { property: 'source and target', why: `store ${down.id} is not up` };
  const { length } = info.region.peers;
  if (length !== maxReplicas)
    return { property: 'replicas', why: `it has ${quantity(length, 'peer')}, and maxReplicas is ${maxReplicas}` };
  const [difference, twice] = [source.size - target.size, 2 * info.approximateSize];
  if (difference < twice)
    return {
      property: 'tolerance',
      why: `the difference of the sizes is ${difference}, and twice the size of the region is ${twice}`,
    };
  return undefined;
}

/**
 * Checks that an answer has passed over nothing that comes before it. Each of several equally good moves passes.
 * @param move an allowed move, or `undefined` for the answer that there is none
 * @param overlooked if it has the boundary, a move that makes two stores equally full is no counterexample
 */
export function objectionTo(
  input: BalanceInput,
  move: RegionMove | undefined,
  overlooked: Overlooked = [],
): Objection | undefined {
  const { stores, regions, maxReplicas } = input;
  const isStrict = !overlooked.includes('boundary of the tolerance');
  /** Objects if one of these stores could give one of these regions to one of those stores. */
  const object = (
    choice: Objection['choice'],
    { sources = stores, infos = regions, targets = stores },
  ): Objection | undefined => {
    for (const source of sources)
      for (const info of infos.filter(({ region }) => peerOnStore(region, source.id) !== undefined))
        for (const target of targets) {
          if (brokenRule(info, source, target, maxReplicas) !== undefined) continue;
          if (!isStrict && source.size - target.size === 2 * info.approximateSize) continue;
          // If the source or the region is wrong, some other target would only distract from that.
          const toStore = choice === 'source' || choice === 'region' ? move!.toStore : target.id;
          const other = { regionId: info.region.id, fromStore: source.id, toStore };
          const involved = describeInvolved(input, move === undefined ? [other] : [other, move]);
          return { choice, why: describeCounterexample(choice, info, source, target), involved };
        }
    return undefined;
  };
  if (move === undefined) return object('no move', {});

  const info = regions.find(({ region }) => region.id === move.regionId)!;
  const source = stores.find(({ id }) => id === move.fromStore)!;
  const target = stores.find(({ id }) => id === move.toStore)!;
  const role = roleOf(info, source);
  const fuller = stores.filter(({ size }) => size > source.size);
  const earlier = regions.filter((other) => COMES_BEFORE[role].includes(roleOf(other, source)));
  const emptier = stores.filter(({ size }) => size < target.size);
  return (
    object('source', { sources: fuller }) ??
    object('region', { sources: [source], infos: earlier }) ??
    object('target', { sources: [source], infos: [info], targets: emptier })
  );
}

function describeCounterexample(
  choice: Objection['choice'],
  info: RegionInfo,
  source: BalanceStore,
  target: BalanceStore,
): string {
  const region = `region ${info.region.id}`;
  switch (choice) {
    case 'no move':
      return `a move is possible, such as ${region} from store ${source.id} to store ${target.id}`;
    case 'source':
      return `store ${source.id} is fuller, and can give ${region}`;
    case 'region':
      return `store ${source.id} can give its ${roleOf(info, source)} of ${region}`;
    case 'target':
      return `store ${target.id} is emptier, and can take ${region}`;
  }
}

type Role = 'pending peer' | 'follower' | 'leader' | 'none';

const COMES_BEFORE: Readonly<Record<Role, readonly Role[]>> = {
  'pending peer': [],
  follower: ['pending peer'],
  leader: ['pending peer', 'follower'],
  none: [],
};

function roleOf(info: RegionInfo, store: BalanceStore): Role {
  const peer = peerOnStore(info.region, store.id);
  if (peer === undefined) return 'none';
  if (isPending(info, peer.id)) return 'pending peer';
  return peer.id === info.leader.id ? 'leader' : 'follower';
}

/** Describes only the stores and regions of these moves, because an input can have thousands. */
export function describeInvolved({ stores, regions, maxReplicas }: BalanceInput, moves: readonly RegionMove[]): string {
  const sizes = stores
    .filter(({ id }) => moves.some(({ fromStore, toStore }) => id === fromStore || id === toStore))
    .map(({ id, size, isUp }) => `store ${id} has ${quantity(size, 'byte')}${isUp ? '' : ' and is not up'}`);
  const moved = regions.filter(({ region }) => moves.some(({ regionId }) => regionId === region.id));
  return [`In the input, ${[`maxReplicas is ${maxReplicas}`, ...sizes].join(', ')}.`, ...moved.map(describePeers)].join(
    ' ',
  );
}

function describePeers(info: RegionInfo): string {
  const { region, leader, approximateSize } = info;
  const stores = region.peers.map(
    ({ id, storeId }) => `${storeId}${id === leader.id ? ' (leader)' : ''}${isPending(info, id) ? ' (pending)' : ''}`,
  );
  return `Region ${region.id} has ${quantity(approximateSize, 'byte')}, on stores ${showList(stores)}.`;
}
