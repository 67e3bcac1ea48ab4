import { checkEpoch } from '#labs/lab3b/epoch';
import { contains } from '#kit/store/key-range';
import { versionOf } from '#kit/store/region';
import { epochNotMatch, keyNotInRegion, peerNotMatch } from '#kit/store/region-errors';
import { rangeOf } from '#kit/store/snapshot-data';
import type { RegionError } from '#kit/wire/error';
import type { Peer, Region } from '#kit/wire/meta';
import { AdminCmdType, type RaftCmdRequest } from '#kit/wire/raft-command';

/** Refuses a command for another peer of the region: the one that the sender knows was on this store before. */
export function checkPeer(regionId: number, self: Peer, { header }: RaftCmdRequest): RegionError | undefined {
  const id = header?.peer?.id ?? self.id;
  return id === self.id ? undefined : peerNotMatch(regionId, id, self.id);
}

/**
 * Refuses a command for another state of a region that can change. Part 3b decides. It knows no changes of roles, which
 * depend on the same numbers of the epoch as a change of one peer.
 */
export function checkChanging(region: Region, command: RaftCmdRequest): RegionError | undefined {
  const changes = command.adminRequest?.changePeerV2?.changes;
  if (changes === undefined) return checkEpoch(region, command);
  // Raft leaves a joint configuration, whatever has happened to the region.
  if (changes.length === 0) return undefined;
  return checkEpoch(region, {
    ...command,
    adminRequest: { cmdType: AdminCmdType.ChangePeer, changePeer: changes[0]! },
  });
}

/**
 * Refuses a command for another state of a region that never changes. A command without an epoch is accepted: it cannot
 * be outdated.
 */
export function checkUnchanging(region: Region, { header, requests }: RaftCmdRequest): RegionError | undefined {
  const epoch = header?.regionEpoch;
  if (epoch !== undefined && epoch.version !== versionOf(region)) return epochNotMatch([region]);
  for (const { put, delete: remove } of requests) {
    const key = (put ?? remove)?.key;
    if (key !== undefined && !contains(rangeOf(region), key)) return keyNotInRegion(key, region);
  }
  return undefined;
}
