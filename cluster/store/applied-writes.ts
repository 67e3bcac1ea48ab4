import type { WriteBatch, WriteOperation } from '#kit/engine';
import type { RaftCmdRequest } from '#kit/wire/raft-command';

/** A follower that does not take its batches loses them after this many ticks, or when they have this many bytes. */
const FOLLOWER_TICKS_MAX = 1_200;
const FOLLOWER_BYTES_MAX = 64 * 1024 * 1024;

/** Gets the batches that a region applies, in their order. */
export class WriteFollower {
  private batches: WriteBatch[] | undefined = [];
  private bytes = 0;
  private ticks = 0;

  /**
   * The batches since the last call. `undefined` if some are missing: then the follower gets no others, and must begin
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

  /** Also ends a follower that is not needed any more. */
  lose(): void {
    this.batches = undefined;
  }
}

/** Shows the writes of a region to those who follow them. Without followers it costs nothing. */
export class AppliedWrites {
  private followers: WriteFollower[] = [];
  /** The batches that are accepted, and may not be written yet. */
  private accepted: WriteBatch[] = [];

  follow(): WriteFollower {
    const follower = new WriteFollower();
    this.followers.push(follower);
    return follower;
  }

  /** The command of a committed entry takes effect. */
  accept({ requests }: RaftCmdRequest): void {
    if (this.followers.length === 0) return;
    const batch = requests.flatMap(({ put, delete: remove }): WriteOperation[] =>
      put !== undefined ? [{ type: 'put', ...put }] : remove !== undefined ? [{ type: 'delete', ...remove }] : [],
    );
    if (batch.length > 0) this.accepted.push(batch);
  }

  /** The accepted batches are written: every reader from now on sees them. */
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

  /** The data change without the log: by a snapshot, or because the peer is gone. */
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
