/** Adds regions or stores to an input of the balancer, in such a way that the same moves are right. */
import type { BalanceInput, RegionMove } from '#kit/scheduler/balance';
import type { RegionInfo } from '#kit/scheduler/region-info';
import type { Peer } from '#kit/wire/meta';

export interface CrowdedInput {
  /** Completes the sentence "The input also has …". */
  readonly what: string;
  readonly input: BalanceInput;
  /** The regions of `input` before they got new ids. Unless its size differs, each is a region of the case. */
  readonly originals: readonly RegionInfo[];
}

/** A solution may list all possible moves, and sort them with a slow comparison. So only a few copies can move. */
const MOVABLE_COPIES_MAX = 12;

/**
 * Adds copies of the regions of the case, so the padding has every role and every number of peers that the case has.
 * All but the first copies are too large to move. So are all copies of the `chosen` region, which thus stays rare.
 * @returns one input with the copies before the regions of the case, and one with them behind
 */
export function amongRegions(input: BalanceInput, chosen: RegionMove | undefined, count: number): CrowdedInput[] {
  const { stores, regions } = input;
  const tooLarge = 1 + Math.floor(Math.max(...stores.map(({ size }) => size)) / 2);
  const sources = Array.from({ length: regions.length === 0 ? 0 : count }, (_, i) => regions[i % regions.length]!);
  const copies = sources.map((info, i) => {
    const keepsSize = i < MOVABLE_COPIES_MAX && info.region.id !== chosen?.regionId;
    return keepsSize ? info : { ...info, approximateSize: tooLarge };
  });
  const others = renumbered(copies, 1, regions.length);
  const crowded = (place: string, all: RegionInfo[], originals: RegionInfo[]): CrowdedInput => ({
    what: `copies of these regions ${place} them, ${count} in all. Some are too large to move`,
    input: { ...input, regions: all },
    originals,
  });
  return [
    crowded('before', others.concat(renumbered(regions, 1, regions.length + others.length)), copies.concat(regions)),
    crowded('behind', renumbered(regions, 1).concat(others), regions.concat(copies)),
  ];
}

/**
 * Adds stores without regions. Each is either not up, or too full for a target.
 * @param firstId the regions get ids from this one on
 */
export function amongStores(input: BalanceInput, count: number, firstId: number): CrowdedInput {
  const fullest = Math.max(...input.stores.map(({ size }) => size));
  const others = Array.from({ length: count }, (_, i) => ({
    id: input.stores.at(-1)!.id + 1 + i,
    size: i % 8 === 0 ? 0 : fullest,
    isUp: i % 8 > 1,
  }));
  return {
    what: `other stores without regions, ${count} in all. Each is not up, or has the size of the fullest store`,
    input: { ...input, stores: [...input.stores, ...others], regions: renumbered(input.regions, firstId) },
    originals: input.regions,
  };
}

/** Gives the regions consecutive ids and ranges, and their peers new ids. It leaves out `skipped` ids and ranges. */
function renumbered(infos: readonly RegionInfo[], firstId: number, skipped = 0): RegionInfo[] {
  const bounds = Array.from({ length: infos.length + 1 }, (_, i) => Uint8Array.of((skipped + i) >> 8, skipped + i));
  return infos.map((info, i) => {
    const id = firstId + skipped + i;
    const { regionEpoch, peers: oldPeers } = info.region;
    const peers = oldPeers.map(({ storeId }, place) => ({ id: 100 * id + place, storeId }));
    const peerOf = ({ storeId }: Peer): Peer => peers.find((peer) => peer.storeId === storeId)!;
    return {
      region: { id, startKey: bounds[i]!, endKey: bounds[i + 1]!, regionEpoch, peers },
      leader: peerOf(info.leader),
      term: info.term,
      pendingPeers: info.pendingPeers.map(peerOf),
      approximateSize: info.approximateSize,
    };
  });
}
