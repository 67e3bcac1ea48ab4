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
 * Checks whether `command` is valid for `region`. The host calls it twice:
 * before the command is proposed, and again when its entry is applied, with the
 * region as of that entry. The result depends on the arguments alone, so all
 * peers decide alike about the same entry.
 *
 * The header has the epoch that the sender knew; a missing epoch counts as
 * version 0 and confVer 0. A command depends on the version if it concerns the
 * region's keys, and on the confVer if it concerns its peers. Reads and writes
 * concern the keys alone, and TransferLeader the peers alone. Split and
 * ChangePeer concern both, and CompactLog neither.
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
