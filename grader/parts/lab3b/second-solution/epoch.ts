// Decides whether a command is valid for a region.
import { contains } from '#kit/store/key-range';
import { confVerOf, versionOf } from '#kit/store/region';
import { epochNotMatch, keyNotInRegion } from '#kit/store/region-errors';
import { rangeOf } from '#kit/store/snapshot-data';
import type { RegionError } from '#kit/wire/error';
import type { Region } from '#kit/wire/meta';
import { AdminCmdType, type RaftCmdRequest } from '#kit/wire/raft-command';

export function checkEpoch(region: Region, command: RaftCmdRequest): RegionError | undefined {
  const known = command.header ?? {};
  if (numbersOf(command).some((numberOf) => numberOf(known) !== numberOf(region))) return epochNotMatch([region]);
  const range = rangeOf(region);
  const outside = keysOf(command).find((key) => !contains(range, key));
  return outside && keyNotInRegion(outside, region);
}

/** The numbers of the epoch on which a command depends. */
function numbersOf({ adminRequest }: RaftCmdRequest): (typeof versionOf)[] {
  switch (adminRequest?.cmdType) {
    case undefined:
      return [versionOf];
    case AdminCmdType.CompactLog:
      return [];
    case AdminCmdType.TransferLeader:
      return [confVerOf];
    default:
      return [versionOf, confVerOf];
  }
}

function keysOf({ requests, adminRequest }: RaftCmdRequest): Uint8Array[] {
  if (adminRequest?.split) return [adminRequest.split.splitKey];
  return requests.flatMap((request) => request.put ?? request.delete ?? []).map(({ key }) => key);
}
