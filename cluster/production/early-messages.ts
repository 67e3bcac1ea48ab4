/**
 * Messages that leave before the disk write of their ready: pipelined appends, expedited heartbeats, and the messages
 * of ReadIndex. `isTermDurable` and `withDurableCommit` are the safety rules for all of them.
 *
 * The flag `early` in an envelope marks a message that may have overtaken the messages of a ready.
 */
import type { Peer } from '#cluster/store/peer';
import type { StorePolicies } from '#cluster/store/policies';
import { type Message, MessageType } from '#kit/wire/raft';

import { override } from './override';

export type SendingPeer = Pick<Peer, 'raft' | 'outbox'>;

export const EARLY = { early: true } as const;

/** Every message carries the term, so none may leave before the term is on disk (Raft, figure 2). */
export function isTermDurable({ raft }: SendingPeer): boolean {
  const { term, persisted } = raft.inspect();
  return persisted.term === term;
}

/**
 * Limits the commit index of a message that leaves before the write to the entries that are durable on the sender.
 *
 * A leader counts its own copy of an entry towards the quorum as soon as it appends the entry. That is safe only if
 * nobody learns the resulting commit index before the copy is synced. Otherwise the leader could crash and lose its
 * copy, and a follower would have applied an entry that no majority has.
 */
export function withDurableCommit(message: Message, durableIndex: number): Message {
  return { ...message, commit: Math.min(message.commit, durableIndex) };
}

/**
 * Runs a step of ReadIndex, and sends the messages that it produces at once. They are marked as `early`, so that a
 * response does not make the leader repeat appends that are still in flight.
 */
export function sendEarly(peer: SendingPeer, step: () => void): void {
  const { raft, outbox } = peer;
  const { length } = raft.inspect().messages;
  step();
  if (!isTermDurable(peer)) return;
  for (const message of raft.takeMessagesFrom(length))
    outbox.sendEnvelope(withDurableCommit(message, raft.inspect().log.stable), EARLY);
}

/** Lets peers receive `early` messages. The messages that they cause are sent early, too. */
export function withEarlyMessages(inner: StorePolicies): StorePolicies {
  return override(inner, {
    driver: (peer, driver) => ({
      receive(envelope) {
        const { message, early } = envelope;
        if (!early || message === undefined) driver.receive(envelope);
        else if (message.msgType === MessageType.MsgHeartbeat) sendEarly(peer, () => driver.receive(envelope));
        else sendEarly(peer, () => peer.raft.stepExpedited(message));
      },
    }),
  });
}
