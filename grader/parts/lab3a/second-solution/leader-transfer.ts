// Hands the leadership to another member.
import { makeMessage } from '#kit/raft/message';
import type { RaftState } from '#kit/raft/state';
import { type Message, MessageType } from '#kit/wire/raft';
import { campaign, others } from '#labs/lab2a/election';
import { lastIndex } from '#labs/lab2a/log';
import { resumeAppends } from '#labs/lab2a/replication';
import { mayCampaign } from '#labs/lab3a/membership';

export function transferLeader(state: RaftState, target: number): void {
  if (target === state.transferTarget || !others(state).includes(target)) return;
  state.transferTarget = target;
  state.transferElapsed = 0;
  // Exactly one of the two sends something.
  resumeAppends(state, target);
  promptTarget(state);
}

export function continueTransfer(state: RaftState, message: Message): void {
  if (message.from === state.transferTarget) promptTarget(state);
}

function promptTarget({ progress, transferTarget, log, messages }: RaftState): void {
  if (progress.get(transferTarget)?.match === lastIndex(log))
    messages.push(makeMessage(MessageType.MsgTimeoutNow, transferTarget));
}

export function tickTransfer(state: RaftState): void {
  // Choice: `transferElapsed` means nothing without a target, so it is not reset when the transfer ends.
  if (++state.transferElapsed >= state.config.electionTicks) state.transferTarget = 0;
}

export function handleTimeoutNow(state: RaftState): void {
  if (state.role !== 'leader' && mayCampaign(state)) campaign(state);
}
