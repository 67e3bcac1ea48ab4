/**
 * Part 3b: which commands are still valid for a region. A region changes while commands for it are
 * in flight: a split gives some of its keys to another region, and peers are added and removed.
 * Each change increases one number of the region's epoch.
 */
import { contains } from '#kit/store/key-range';
import { epochNotMatch, keyNotInRegion } from '#kit/store/region-errors';
import { rangeOf } from '#kit/store/snapshot-data';
import type { RegionError } from '#kit/wire/error';
import type { Region } from '#kit/wire/meta';
import { AdminCmdType, type RaftCmdRequest } from '#kit/wire/raft-command';

/**
 * Decides whether `command` is valid for `region`, so that a command that was meant for another
 * state of the region has no effect. All peers must make the same decision about an entry.
 *
 * The rules are in "Epochs", "Keys" and "Checked twice": `npx typekv docs lab3b#epochs`.
 *
 * @returns `undefined` for a valid command; otherwise `EpochNotMatch` or `KeyNotInRegion`, from
 *   `#kit/store/region-errors`
 *
 * @hint
 * Compare these numbers of the header's epoch with the region's, and return `epochNotMatch` if one
 * differs.
 *
 * | command | version | confVer |
 * | --- | --- | --- |
 * | data (put, delete, read) | equal | |
 * | Split | equal | equal |
 * | ChangePeer | equal | equal |
 * | TransferLeader | | equal |
 * | CompactLog | | |
 *
 * Then collect the keys in the order of the requests, and test each with `contains` from
 * `#kit/store/key-range` and `rangeOf` from `#kit/store/snapshot-data`.
 */
export function checkEpoch(region: Region, command: RaftCmdRequest): RegionError | undefined {
  const mustMatch = checkedNumbers(command);
  const sent = command.header?.regionEpoch ?? { version: 0, confVer: 0 };
  const current = region.regionEpoch;
  if (mustMatch.version && sent.version !== current?.version) return epochNotMatch([region]);
  if (mustMatch.confVer && sent.confVer !== current?.confVer) return epochNotMatch([region]);

  for (const key of keysOf(command)) {
    if (!contains(rangeOf(region), key)) return keyNotInRegion(key, region);
  }
  return undefined;
}

/** Which numbers of the epoch the command depends on. */
function checkedNumbers({ adminRequest }: RaftCmdRequest): { version: boolean; confVer: boolean } {
  switch (adminRequest?.cmdType) {
    case undefined:
      return { version: true, confVer: false };
    case AdminCmdType.CompactLog:
      // It names entries, and neither keys nor peers.
      return { version: false, confVer: false };
    case AdminCmdType.TransferLeader:
      return { version: false, confVer: true };
    default:
      return { version: true, confVer: true };
  }
}

/** The keys that the command puts or deletes, and its split key. */
function keysOf({ requests, adminRequest }: RaftCmdRequest): Uint8Array[] {
  const keys: Uint8Array[] = [];
  for (const request of requests) {
    if (request.put !== undefined) keys.push(request.put.key);
    else if (request.delete !== undefined) keys.push(request.delete.key);
  }
  if (adminRequest?.split !== undefined) keys.push(adminRequest.split.splitKey);
  return keys;
}
