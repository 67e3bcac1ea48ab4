/**
 * Part 3a: leader transfer (Raft thesis, section 3.10). The leader brings another member, the
 * target, up to date, and tells it to start an election at once.
 *
 * A transfer is in progress while `transferTarget` is not 0. `propose` refuses proposals meanwhile:
 * otherwise the target might never have the whole log.
 */
import { campaign } from '#labs/lab2a/election';
import { lastIndex } from '#labs/lab2a/log';
import { resumeAppends } from '#labs/lab2a/replication';
import { makeMessage } from '#kit/raft/message';
import type { RaftState } from '#kit/raft/state';
import { type Message, MessageType } from '#kit/wire/raft';

import { mayCampaign } from './membership';

/**
 * Starts a transfer of the leadership to `target`. The host calls it only on a leader.
 *
 * The leader sends `MsgTimeoutNow` to the target as soon as it knows that the target has its whole
 * log, and never earlier. Build the message with `makeMessage` from `#kit/raft/message`. If the
 * target lags, the leader sends it an append at once.
 *
 * If `target` is this node, a non-member or the current target, nothing changes, not even the time
 * limit of a running transfer. (If it is this node, you may end the running transfer instead.) Any
 * other member replaces the running transfer's target, with a new time limit.
 *
 * @hint
 * Set `transferTarget`, and reset `transferElapsed`. The target has the whole log if its match is
 * the last index. If it has not, call `resumeAppends`; `continueTransfer` sends `MsgTimeoutNow`
 * later.
 */
export function transferLeader(state: RaftState, target: number): void {
  const isPossible = target !== state.config.id && state.members.includes(target);
  if (!isPossible || target === state.transferTarget) return;
  state.transferTarget = target;
  state.transferElapsed = 0;
  if (isTargetUpToDate(state)) sendTimeoutNow(state);
  else resumeAppends(state, target);
}

/**
 * Sends `MsgTimeoutNow` if `message` shows that the target has caught up. The host calls it after a
 * leader that is transferring its leadership has handled an append response, from any member.
 *
 * @hint
 * Check that the target sent the response, and compare its match with the last index. The commit
 * index is not enough: a voter with a longer log would refuse the target.
 */
export function continueTransfer(state: RaftState, message: Message): void {
  if (message.from === state.transferTarget && isTargetUpToDate(state)) sendTimeoutNow(state);
}

function isTargetUpToDate({ progress, transferTarget, log }: RaftState): boolean {
  return progress.get(transferTarget)!.match === lastIndex(log);
}

function sendTimeoutNow(state: RaftState): void {
  state.messages.push(makeMessage(MessageType.MsgTimeoutNow, state.transferTarget));
}

/**
 * Handles one tick of a leader that is transferring its leadership. If the transfer has not
 * succeeded, it ends `config.electionTicks` ticks after it began. You may choose a longer limit, up
 * to twice as many ticks. This node then still leads, and accepts proposals again. A transfer does
 * not delay the quorum check.
 *
 * @hint
 * Count in `transferElapsed`, because `electionElapsed` belongs to the quorum check. At the limit,
 * set `transferTarget` to 0.
 */
export function tickTransfer(state: RaftState): void {
  state.transferElapsed++;
  if (state.transferElapsed >= state.config.electionTicks) state.transferTarget = 0;
}

/**
 * Handles `MsgTimeoutNow` of the current term: starts an election at once, without waiting for the
 * election timeout. A leader ignores it, and so does a node that may not campaign (`mayCampaign`).
 * You may let a candidate ignore it too.
 */
export function handleTimeoutNow(state: RaftState): void {
  if (state.role !== 'leader' && mayCampaign(state)) campaign(state);
}
