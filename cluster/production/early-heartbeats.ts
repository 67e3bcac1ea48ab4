/**
 * Heartbeats that do not wait for the disk. The messages of a peer wait until the store has written and applied what
 * came before them, for all of its regions. On a busy machine, or with large values, that can take longer than an
 * election timeout, and the followers would depose a leader that works.
 *
 * These messages are copies, and depend only on what is durable already. The originals follow later.
 */
import type { RaftState } from '#kit/raft/state';
import { type Message, MessageType } from '#kit/wire/raft';

/**
 * The heartbeats that a leader has just made. Its own copies of the last entries may not be durable, so their commit
 * index is limited.
 */
export function earlyHeartbeats({
  role,
  heartbeatElapsed,
  term,
  persisted,
  members,
  messages,
  log,
}: Readonly<RaftState>): Message[] {
  if (role !== 'leader' || heartbeatElapsed !== 0 || persisted.term !== term) return [];
  const last = members.flatMap(
    (member) => messages.findLast(({ msgType, to }) => msgType === MessageType.MsgHeartbeat && to === member) ?? [],
  );
  return last.map((message) => ({ ...message, commit: Math.min(message.commit, log.stable) }));
}

/** The response to a heartbeat that a follower has just handled. */
export function earlyResponse(
  { messages, term, persisted }: Readonly<RaftState>,
  heartbeat: Message,
): Message | undefined {
  const last = messages.at(-1);
  const isAnswer = last?.msgType === MessageType.MsgHeartbeatResponse && last.to === heartbeat.from;
  return isAnswer && persisted.term === term ? last : undefined;
}
