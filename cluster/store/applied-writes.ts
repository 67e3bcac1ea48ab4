import { cover } from '#cluster/coverage';
import type { WriteBatch, WriteOperation } from '#kit/engine';
import type { RaftCmdRequest } from '#kit/wire/raft-command';

/** A subscription is dropped if it is not polled for this many ticks. */
const UNPOLLED_TICKS_MAX = 1_200;

/** About the memory that a change needs besides its key and value. Without it, deletes would be almost free. */
export const CHANGE_BYTES = 256;

/**
 * The subscriptions of a store. If they buffer more than `maxBytes` together, the largest one is dropped. They get
 * their ticks from the store, because a peer that hibernates does not tick.
 */
export class StoreSubscriptions {
  /** The bytes that each open subscription buffers. */
  private readonly buffered = new Map<WriteSubscription, number>();
  private bytes = 0;

  constructor(private readonly maxBytes = 64 * 1024 * 1024) {}

  open(subscription: WriteSubscription): void {
    this.buffered.set(subscription, 0);
  }

  close(subscription: WriteSubscription): void {
    this.release(subscription);
    this.buffered.delete(subscription);
  }

  tick(): void {
    for (const subscription of this.buffered.keys()) subscription.tick();
  }

  add(subscription: WriteSubscription, bytes: number): void {
    this.buffered.set(subscription, this.buffered.get(subscription)! + bytes);
    this.bytes += bytes;
    while (this.bytes > this.maxBytes)
      [...this.buffered].reduce((max, next) => (next[1] > max[1] ? next : max))[0].lose();
  }

  release(subscription: WriteSubscription): void {
    const bytes = this.buffered.get(subscription);
    if (bytes === undefined) return;
    this.bytes -= bytes;
    this.buffered.set(subscription, 0);
  }
}

/** A subscription to the write batches that a peer applies, in their order. */
export class WriteSubscription {
  /** Is called when the subscription is dropped. */
  onLost: (() => void) | undefined;
  private batches: WriteBatch[] | undefined = [];
  private ticks = 0;

  /** @param unsubscribe removes the subscription from its publisher */
  constructor(
    private readonly ofStore = new StoreSubscriptions(),
    private readonly unsubscribe?: () => void,
  ) {
    ofStore.open(this);
  }

  /**
   * Takes the batches since the last call. `undefined` if the subscription was dropped: the caller must subscribe
   * again.
   */
  take(): readonly WriteBatch[] | undefined {
    const { batches } = this;
    if (batches !== undefined) this.batches = [];
    this.ticks = 0;
    this.ofStore.release(this);
    return batches;
  }

  /** Keeps the subscription for a subscriber that is still busy with earlier data. */
  renew(): void {
    this.ticks = 0;
  }

  get isLost(): boolean {
    return this.batches === undefined;
  }

  add(batch: WriteBatch): void {
    if (this.batches === undefined) return;
    this.batches.push(batch);
    let bytes = CHANGE_BYTES * batch.length;
    for (const operation of batch)
      bytes += operation.key.length + (operation.type === 'put' ? operation.value.length : 0);
    this.ofStore.add(this, bytes);
  }

  tick(): void {
    if (++this.ticks <= UNPOLLED_TICKS_MAX) return;
    cover('a feed session was dropped because nobody polled it');
    this.lose();
  }

  /** Drops the subscription. A subscriber calls it to unsubscribe. */
  lose(): void {
    this.batches = undefined;
    this.ofStore.close(this);
    this.unsubscribe?.();
    this.onLost?.();
  }
}

/** Publishes the writes that a peer applies to its subscribers, the change feeds. */
export class AppliedWrites {
  private readonly subscriptions = new Set<WriteSubscription>();
  /**
   * The commands that are being applied. They may not be in the engine yet, so they are not published yet. They are
   * recorded also without subscribers: one that subscribes now can take a snapshot that lacks them.
   */
  private accepted: WriteBatch[] = [];
  /** Raft's applied index when these commands were accepted. */
  private acceptedAt = 0;
  /** The last of these commands. lab2b may ask `checkApply` about it again. */
  private lastAccepted: RaftCmdRequest | undefined;

  follow(ofStore?: StoreSubscriptions): WriteSubscription {
    const subscription: WriteSubscription = new WriteSubscription(ofStore, () =>
      this.subscriptions.delete(subscription),
    );
    this.subscriptions.add(subscription);
    return subscription;
  }

  /**
   * Records a command that takes effect.
   * @param appliedIndex Raft's applied index. If it has advanced, the earlier commands are written. They are published
   *   at once, because a read that sees them can be answered before the store's round ends
   */
  accept(command: RaftCmdRequest, appliedIndex = 0): void {
    if (appliedIndex !== this.acceptedAt) this.written();
    this.acceptedAt = appliedIndex;
    if (command === this.lastAccepted) return;
    this.lastAccepted = command;
    // The command belongs to lab2b, which may change it while it applies it.
    const batch = toBatch(command);
    if (batch.length > 0) this.accepted.push(batch);
  }

  /** Publishes the accepted batches. Called when they are written, so that every new reader sees them. */
  written(): void {
    this.lastAccepted = undefined;
    if (this.accepted.length === 0) return;
    for (const subscription of this.subscriptions) for (const batch of this.accepted) subscription.add(batch);
    this.accepted = [];
  }

  /**
   * Drops all subscriptions, because they would miss changes: a snapshot replaces the data, or the peer was removed.
   */
  interrupt(): void {
    for (const subscription of this.subscriptions) subscription.lose();
    this.accepted = [];
  }
}

function toBatch({ requests }: RaftCmdRequest): WriteBatch {
  const batch: WriteOperation[] = [];
  for (const { put, delete: remove } of requests) {
    if (put !== undefined) batch.push({ type: 'put', cf: put.cf, key: put.key, value: put.value });
    else if (remove !== undefined) batch.push({ type: 'delete', cf: remove.cf, key: remove.key });
  }
  return batch;
}

/** The number of keys that a command deletes. Locks do not count: every transaction deletes the locks that it wrote. */
export function countDeletes({ requests }: RaftCmdRequest): number {
  return requests.reduce(
    (count, { delete: remove }) => count + Number(remove !== undefined && remove.cf !== 'lock'),
    0,
  );
}

/** The bytes of the keys and values that a command writes. */
export function countBytes({ requests }: RaftCmdRequest): number {
  return requests.reduce((bytes, { put }) => bytes + (put === undefined ? 0 : put.key.length + put.value.length), 0);
}
