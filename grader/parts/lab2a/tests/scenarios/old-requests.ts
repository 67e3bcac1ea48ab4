/** Which responses to a request of an earlier term are correct. The tests and the contracts of lab2aa share it. */
import { type Message, MessageType } from '#kit/wire/raft';

/**
 * The response only has to carry the later term. But its receiver may be a candidate or the leader of that term by the
 * time it arrives, so it must not grant a vote, acknowledge an entry, or confirm a read of lab5b with a `context`.
 */
export function answersOldRequest(request: Message, { msgType, reject, index, context }: Message): boolean {
  if (request.msgType === MessageType.MsgRequestVote) return msgType === MessageType.MsgRequestVoteResponse && reject;
  if (msgType === MessageType.MsgAppendResponse) return reject || index === 0;
  const isInKind = request.msgType === MessageType.MsgHeartbeat && msgType === MessageType.MsgHeartbeatResponse;
  return isInKind && !context?.length;
}
