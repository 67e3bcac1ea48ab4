import type { ClientBacklog } from '#cluster/services/caller';
import { payloadBytes } from '#cluster/services/payload-bytes';

import type { Hangup } from './remote-caller';

/** The limit of the answers that wait for all clients of a store, in bytes. */
const STORE_BYTES_MAX = 64 * 1024 * 1024;

/** Behind a backlog of this size, attempts could time out on a slow network, and their answers would be wasted. */
const LONG_BYTES = 8 * 1024 * 1024;

/** A client can always have this many bytes, so that clients which do not read cannot block the others. */
const CLIENT_BYTES_MIN = 256 * 1024;

/** The answers that wait for one client. */
export class Backlog implements ClientBacklog {
  readBytes = 0;
  /** The size of the answers that are complete. */
  bytes = 0;

  constructor(private readonly shared: { freeBytes: number }) {}

  /** A client gets half of what the other clients leave, as a region does in `RequestBudget`. */
  get isFull(): boolean {
    return this.bytes >= Math.max(CLIENT_BYTES_MIN, this.shared.freeBytes);
  }

  get isLong(): boolean {
    return this.isFull || this.bytes + this.readBytes >= LONG_BYTES;
  }

  resize(bytes: number): void {
    this.shared.freeBytes -= bytes - this.bytes;
    this.bytes = bytes;
  }
}

/** The part that one unary call has in the backlog of its connection. */
class CallBacklog implements ClientBacklog {
  readBytes = 0;

  constructor(
    private readonly backlogs: AnswerBacklogs,
    private readonly peer: string,
  ) {}

  get isLong(): boolean {
    return this.backlogs.isLong(this.peer);
  }
}

/** Counts the answers that a store has produced, and that have not left it yet. */
export class AnswerBacklogs {
  private readonly shared = { freeBytes: STORE_BYTES_MAX };
  /** The backlogs of unary calls, by the address and port of the client. None of them is empty. */
  private readonly byPeer = new Map<string, Backlog>();

  /** A backlog for a stream. Its owner resizes it to 0 at the end. */
  open(): Backlog {
    return new Backlog(this.shared);
  }

  ofCall(peer: string): ClientBacklog {
    return new CallBacklog(this, peer);
  }

  isLong(peer: string): boolean {
    return this.byPeer.get(peer)?.isLong === true;
  }

  /** Counts the response of a unary call until `hangup`, the end of the call. */
  add(peer: string, response: unknown, hangup: Hangup): void {
    const bytes = payloadBytes(response);
    if (hangup.hasHappened || bytes === 0) return;
    const backlog = this.byPeer.get(peer) ?? this.open();
    this.byPeer.set(peer, backlog);
    backlog.resize(backlog.bytes + bytes);
    hangup.listeners.add(() => {
      backlog.resize(backlog.bytes - bytes);
      if (backlog.bytes === 0) this.byPeer.delete(peer);
    });
  }
}
