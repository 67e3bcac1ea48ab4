import type { WriteBatch, WriteOperation } from '#kit/engine';
import type { RaftCmdRequest } from '#kit/wire/raft-command';

/** A subscription is dropped if it is not polled for this many ticks, or if it buffers more than this many bytes. */
const FOLLOWER_TICKS_MAX = 1_200;
const FOLLOWER_BYTES_MAX = 64 * 1024 * 1024;

/**
 * A subscription to the write batches that a peer applies, in their order. It is not a follower in the sense of Raft.
 */
export class WriteFollower {
  private batches: WriteBatch[] | undefined = [];
  private bytes = 0;
  private ticks = 0;

  /**
   * Takes the batches since the last call. `undefined` if the subscription was dropped: the caller must subscribe
   * again.
   */
  take(): readonly WriteBatch[] | undefined {
    const { batches } = this;
    if (batches !== undefined) this.batches = [];
    this.bytes = this.ticks = 0;
    return batches;
  }

  get isLost(): boolean {
    return this.batches === undefined;
  }

  add(batch: WriteBatch): void {
    this.batches?.push(batch);
    for (const operation of batch)
      this.bytes += operation.key.length + (operation.type === 'put' ? operation.value.length : 0);
    if (this.bytes > FOLLOWER_BYTES_MAX) this.lose();
  }

  tick(): void {
    if (++this.ticks > FOLLOWER_TICKS_MAX) this.lose();
  }

  /** Drops the subscription. A subscriber calls it to unsubscribe. */
  lose(): void {
    this.batches = undefined;
  }
}

/** Publishes the writes that a peer applies to its subscribers, the change feeds. Costs nothing without subscribers. */
export class AppliedWrites {
  private followers: WriteFollower[] = [];
  /**
   * The write batches of commands that are being applied. They may not be in the engine yet, so they are not published
   * yet.
   */
  private accepted: WriteBatch[] = [];

  follow(): WriteFollower {
    const follower = new WriteFollower();
    this.followers.push(follower);
    return follower;
  }

  /** Records the writes of a committed command that is being applied. */
  accept({ requests }: RaftCmdRequest): void {
    if (this.followers.length === 0) return;
    const batch = requests.flatMap(({ put, delete: remove }): WriteOperation[] =>
      put !== undefined ? [{ type: 'put', ...put }] : remove !== undefined ? [{ type: 'delete', ...remove }] : [],
    );
    if (batch.length > 0) this.accepted.push(batch);
  }

  /** Publishes the accepted batches. Called when they are written, so that every new reader sees them. */
  written(): void {
    if (this.accepted.length === 0) return;
    for (const follower of this.followers) for (const batch of this.accepted) follower.add(batch);
    this.accepted = [];
  }

  tick(): void {
    if (this.followers.length === 0) return;
    for (const follower of this.followers) follower.tick();
    this.followers = this.followers.filter(({ isLost }) => !isLost);
  }

  /**
   * Drops all subscriptions, because they would miss changes: a snapshot replaces the data, or the peer was removed.
   */
  interrupt(): void {
    for (const follower of this.followers) follower.lose();
    this.followers = [];
    this.accepted = [];
  }
}

/** The bytes of the keys and values that a command writes. */
export function sizeOf({ requests }: RaftCmdRequest): number {
  return requests.reduce((bytes, { put }) => bytes + (put === undefined ? 0 : put.key.length + put.value.length), 0);
}
