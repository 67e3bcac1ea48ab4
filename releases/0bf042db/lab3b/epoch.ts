/**
 * Part 3b: which commands are still valid for a region. A region changes while commands for it are in flight: a split gives some of its
 * keys to another region, and peers are added and removed. Each change increases one number of the region's epoch.
 */
import { contains } from '#kit/store/key-range';
import { epochNotMatch, keyNotInRegion } from '#kit/store/region-errors';
import { rangeOf } from '#kit/store/snapshot-data';
import type { RegionError } from '#kit/wire/error';
import type { Region } from '#kit/wire/meta';
import { AdminCmdType, type RaftCmdRequest } from '#kit/wire/raft-command';

/**
 * Checks whether `command` is valid for `region`. The store calls it twice: before the command is proposed, and again
 * when its entry is applied, with the region as it is at that entry. The result depends on the arguments alone, so all
 * peers make the same decision about an entry.
 *
 * The header has the epoch that the sender knew; a missing epoch counts as version 0 and confVer 0. A command depends
 * on the version if it concerns the region's keys, and on the confVer if it concerns its peers. Reads and writes
 * concern just the keys, and TransferLeader just the peers. Split and ChangePeer concern both, and CompactLog concerns
 * neither.
 *
 * Build the errors with `epochNotMatch` and `keyNotInRegion` from `#kit/store/region-errors`. To test a key, use
 * `contains` from `#kit/store/key-range` and `rangeOf` from `#kit/store/snapshot-data`.
 *
 * @returns `EpochNotMatch` with `region`, if a number on which the command depends differs; otherwise `KeyNotInRegion`
 *   with the first key of a put, delete or split that is outside the region; otherwise `undefined`
 *
 * @hint
 * Compare these numbers for equality. A higher number is as wrong as a lower one.
 *
 * | command | version | confVer |
 * | --- | --- | --- |
 * | data (put, delete, read) | equal | |
 * | Split | equal | equal |
 * | ChangePeer | equal | equal |
 * | TransferLeader | | equal |
 * | CompactLog | | |
 *
 * Then collect the keys in the order of the requests, and test each with `contains` and `rangeOf`.
 */
export function checkEpoch(region: Region, command: RaftCmdRequest): RegionError | undefined {
  const { version, confVer } = checkedNumbers(command);
  const sent = command.header?.regionEpoch ?? { version: 0, confVer: 0 };
  const { regionEpoch } = region;
  const isOutdated = (version && sent.version !== regionEpoch?.version) || (confVer && sent.confVer !== regionEpoch?.confVer);
  if (isOutdated) return epochNotMatch([region]);
  const outside = keysOf(command).find((key) => !contains(rangeOf(region), key));
  return outside && keyNotInRegion(outside, region);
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

function keysOf({ requests, adminRequest }: RaftCmdRequest): Uint8Array[] {
  const written = requests.flatMap(({ put, delete: remove }) => put ?? remove ?? []).map(({ key }) => key);
  return adminRequest?.split === undefined ? written : [...written, adminRequest.split.splitKey];
}
