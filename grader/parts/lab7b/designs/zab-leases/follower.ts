/** The follower of one leader in one epoch. It takes over the leader's state, and then its transactions in order. */
import type { Node } from '#kit/design/replicated-store';
import { isLater, type Message, type MessageOf, type Transaction } from './messages';
import type { Store } from './store';

export class Follower {
  /** Transactions that have overtaken an earlier one, or the snapshot, by their counter. */
  private readonly early = new Map<number, Transaction>();

  constructor(
    private readonly node: Node<Message>,
    private readonly store: Store,
    readonly leader: number,
    readonly epoch: number,
  ) {}

  receive(message: MessageOf<'ping' | 'snap' | 'propose'>): void {
    const { node, store, epoch } = this;
    if (message.type === 'ping') {
      const stuckAt = isLater({ epoch, counter: message.counter }, store.zxid) ? store.zxid : null;
      node.send(this.leader, { type: 'pong', epoch, sentAt: message.sentAt, stuckAt });
      this.acknowledge(); // The last acknowledgment may be lost.
    } else if (message.type === 'snap') {
      // A late snapshot must not take back what was acknowledged.
      if (isLater(message.snapshot.zxid, store.zxid)) store.install(message.snapshot);
    } else {
      for (const transaction of message.transactions) this.early.set(transaction.counter, transaction);
    }
    if (store.zxid.epoch === epoch) this.applyInOrder();
  }

  acknowledge(): void {
    this.node.send(this.leader, { type: 'ack', durable: this.store.durable });
  }

  private applyInOrder(): void {
    const { store, early } = this;
    while (early.has(store.zxid.counter + 1)) store.apply(early.get(store.zxid.counter + 1)!);
    for (const counter of early.keys()) if (counter <= store.zxid.counter) early.delete(counter);
  }
}
