// Part lab3b: write the functions that throw NotImplemented, then run
// `npx typekv grade lab3b`. `npx typekv docs lab3b` opens the lesson.
/**
 * Part 3b: which commands are still valid for a region. A region changes while
 * commands for it are in flight: a split gives some of its keys to another
 * region, and peers are added and removed. Each change increases one number of
 * the region's epoch.
 */

import { NotImplemented } from '#kit/errors';
import type { RegionError } from '#kit/wire/error';
import type { Region } from '#kit/wire/meta';
import type { RaftCmdRequest } from '#kit/wire/raft-command';

/**
 * Checks whether `command` is valid for `region`. The store calls it twice:
 * before the command is proposed, and again when its entry is applied, with the
 * region as it is at that entry. The result depends on the arguments alone, so
 * all peers make the same decision about an entry.
 *
 * The header has the epoch that the sender knew; a missing epoch counts as
 * version 0 and confVer 0. A command depends on the version if it concerns the
 * region's keys, and on the confVer if it concerns its peers. Reads and writes
 * concern just the keys, and TransferLeader just the peers. Split and
 * ChangePeer concern both, and CompactLog concerns neither.
 *
 * Build the errors with `epochNotMatch` and `keyNotInRegion` from
 * `#kit/store/region-errors`. To test a key, use `contains` from
 * `#kit/store/key-range` and `rangeOf` from `#kit/store/snapshot-data`.
 *
 * @returns `EpochNotMatch` with `region`, if a number on which the command
 *   depends differs; otherwise `KeyNotInRegion` with the first key of a put,
 *   delete or split that is outside the region; otherwise `undefined`
 */
export function checkEpoch(
  region: Region,
  command: RaftCmdRequest,
): RegionError | undefined {
  throw new NotImplemented('lab3b: checkEpoch');
}
