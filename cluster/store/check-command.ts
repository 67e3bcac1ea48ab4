import { checkEpoch } from '#labs/lab3b/epoch';
import { contains } from '#kit/store/key-range';
import { versionOf } from '#kit/store/region';
import { epochNotMatch, keyNotInRegion, peerNotMatch } from '#kit/store/region-errors';
import { rangeOf } from '#kit/store/snapshot-data';
import type { RegionError } from '#kit/wire/error';
import type { Peer, Region } from '#kit/wire/meta';
import { AdminCmdType, type RaftCmdRequest } from '#kit/wire/raft-command';

/** Refuses a command that is addressed to an earlier peer of the region on this store. */
export function checkPeer(regionId: number, self: Peer, { header }: RaftCmdRequest): RegionError | undefined {
  const id = header?.peer?.id ?? self.id;
  return id === self.id ? undefined : peerNotMatch(regionId, id, self.id);
}

/**
 * Refuses a command with an outdated epoch, if regions can change. lab3b's `checkEpoch` decides. It does not know
 * `ChangePeerV2`, so we present that command as a `ChangePeer`, which has the same rule.
 */
export function checkChanging(region: Region, command: RaftCmdRequest): RegionError | undefined {
  const changes = command.adminRequest?.changePeerV2?.changes;
  if (changes === undefined) return checkEpoch(region, command);
  // An empty change leaves a joint configuration. It must succeed in every epoch.
  if (changes.length === 0) return undefined;
  return checkEpoch(region, {
    ...command,
    adminRequest: { cmdType: AdminCmdType.ChangePeer, changePeer: changes[0]! },
  });
}

/**
 * Refuses a command with a wrong epoch or with a key outside of the region, if regions never change. The epoch is
 * optional then, because it cannot be outdated.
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
