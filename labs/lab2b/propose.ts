// Part lab2b: write the functions that throw NotImplemented, then run
// `npx typekv grade lab2b`. `npx typekv docs lab2b` opens the lesson.
/**
 * Part 2b: proposes commands to Raft.
 *
 * `encodeCommand` and `refusal` come from `#kit/store/command`, and `notLeader`
 * and `staleCommand` from `#kit/store/region-errors`.
 */

import { NotImplemented } from '#kit/errors';
import type { Callback } from '#kit/store/callback';
import type { StorePeer } from '#kit/store/store-peer';
import type { RaftCmdRequest } from '#kit/wire/raft-command';

/**
 * Proposes `command` to the peer's Raft node, and adds the proposal to
 * `peer.proposals`. If this peer cannot propose the command, the callback gets
 * a refusal at once.
 *
 * The rules are in "Requests", "Not leader" and "Callbacks":
 * `npx typekv docs lab2b#requests`.
 *
 * @throws TypeKVError `UnknownColumnFamily` or `KeyTooLarge` if the command is
 *   invalid: see "Command validation". `DATA_COLUMN_FAMILIES` comes from
 *   `#kit/column-family`, and `MAX_KEY_BYTES` from `#kit/limits`
 */
export function proposeCommand(
  peer: StorePeer,
  command: RaftCmdRequest,
  callback: Callback,
): void {
  throw new NotImplemented('lab2b: proposeCommand');
}
