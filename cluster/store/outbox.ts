import { cover } from '#cluster/coverage';
import type { RaftNode } from '#cluster/raft-node';
import { hasPeer } from '#kit/store/region';
import type { StorePeer } from '#kit/store/store-peer';
import type { Transport } from '#kit/transport';
import type { Peer as PeerId } from '#kit/wire/meta';
import { type Message, MessageType } from '#kit/wire/raft';
import type { RaftMessage } from '#kit/wire/raft-server';

import { earlyHeartbeats, earlyResponse } from '#cluster/production/early-heartbeats';
import { flaggedCopyOf } from './legacy-pre-vote';
import { envelope } from './envelope';
import { fixFields } from '#cluster/raft/fix-fields';
import type { SnapshotSender } from './snapshots/snapshot-sender';

interface SendingPeer extends StorePeer {
  readonly raft: RaftNode;
}

export interface OutboxEnvironment {
  readonly transport: Transport;
  readonly snapshots: SnapshotSender;
  /** Whether a message says that the region hibernates. */
  readonly announcesHibernation: (message: Message) => boolean;
}

type Marks = Pick<RaftMessage, 'preVote' | 'early' | 'hibernates'>;

/**
 * Addresses the messages of a peer to other peers of its region, and sends them. The parts use only `send`, through
 * their peer.
 */
export class Outbox {
  readonly #peer: SendingPeer;
  readonly #environment: OutboxEnvironment;
  /** The senders of messages that the region does not name: it can be outdated. By id. */
  readonly #senders = new Map<number, PeerId>();

  constructor(peer: SendingPeer, environment: OutboxEnvironment) {
    this.#peer = peer;
    this.#environment = environment;
    fixFields(this, []);
  }

  /** A message from this peer has arrived, so it can be answered. */
  learnSender(sender: PeerId): void {
    if (!hasPeer(this.#peer.region, sender.id)) this.#senders.set(sender.id, sender);
  }

  send(message: Message): void {
    if (message.msgType === MessageType.MsgSnapshot) return this.#environment.snapshots.send(this.#peer, message);
    this.sendMarked(message, this.#environment.announcesHibernation(message) ? { hibernates: true } : {});
    if (message.msgType === MessageType.MsgPreVote) this.sendMarked(flaggedCopyOf(message), { preVote: true });
  }

  /** For messages that no ready contains. */
  sendMarked(message: Message, marks: Marks): void {
    const { region } = this.#peer;
    const whole = envelope(
      this.#peer,
      message,
      region.peers.find(({ id }) => id === message.to) ?? this.#senders.get(message.to),
    );
    if (whole !== undefined) this.#environment.transport.send({ ...whole, ...marks });
  }

  /**
   * Handles an event of reads without the log, and sends the messages that it adds at once. They are marked as early,
   * so that they do not make a leader repeat its appends, which may be in flight.
   */
  sendMessagesOf(event: () => void): void {
    for (const message of this.#peer.raft.takeMessagesOf(event)) this.sendMarked(message, { early: true });
  }

  /** A tick may have made heartbeats, and the store is busy. */
  sendHeartbeatsEarly(): void {
    for (const message of earlyHeartbeats(this.#peer.raft.inspect())) {
      cover('a heartbeat did not wait for the disk');
      this.send(message);
    }
  }

  /** A round begins, in which the store writes the entries of these appends. */
  sendAppendsEarly(): void {
    for (const message of this.#peer.raft.takeEarlyAppends()) {
      if (message.entries.length > 0) cover('an append was sent before its entries were durable');
      this.send(message);
    }
  }

  /** The peer has handled a message, and the store is busy. */
  answerEarly({ message }: RaftMessage): void {
    const response =
      message?.msgType === MessageType.MsgHeartbeat ? earlyResponse(this.#peer.raft.inspect(), message) : undefined;
    if (response === undefined) return;
    cover('a heartbeat response did not wait for the disk');
    this.sendMarked(response, { early: true });
  }

  /** Asks another peer whether this one is outdated, or was removed. Wakes a peer that hibernates. */
  ask(toPeer: PeerId): void {
    const { region, self } = this.#peer;
    const { id: regionId, regionEpoch, startKey, endKey } = region;
    this.#environment.transport.send({
      regionId,
      fromPeer: self,
      toPeer,
      regionEpoch,
      isTombstone: false,
      startKey,
      endKey,
    });
  }

  askOthers(): void {
    const { region, self } = this.#peer;
    for (const other of region.peers) if (other.id !== self.id) this.ask(other);
  }
}

Object.freeze(Outbox.prototype);
