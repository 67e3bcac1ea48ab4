import { bytesOf, equalBytes } from '#kit/bytes';
import type { Message } from '#kit/wire/raft';

/** The context of the vote requests of a leader transfer, as in etcd's raft. */
export const TRANSFER_CONTEXT: Uint8Array = bytesOf('CampaignTransfer');

/**
 * Encodes the number of a round of pre-votes or heartbeats for the `context` field of its requests. The receivers send
 * it back, so that the sender knows to which round an answer belongs.
 */
export function contextOf(round: number): Uint8Array {
  return bytesOf(`${round}`);
}

/** Whether the `context` field of the message has exactly these bytes. */
export function hasContext(message: Message, context: Uint8Array): boolean {
  return message.context !== undefined && equalBytes(message.context, context);
}
