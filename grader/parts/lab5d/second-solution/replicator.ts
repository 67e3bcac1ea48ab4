// Replicates commands with one entry in flight and one ready at a time; the state machine works beside the loop.
import type { Ready } from '#kit/raft/ready';
import type { ReplicatorHost } from '#kit/store/replicator-host';
import { type HardState, MessageType } from '#kit/wire/raft';

// Choice: the design is free. This one never advances a ready before it is on disk, so it needs no queues. An entry
// leaves with the ready that writes it, and whatever its responses cause is in a later ready. So each commit index in a
// ready is true when the ready is taken.
export class Replicator {
  readonly #host: ReplicatorHost;
  #durable: Pick<HardState, 'term' | 'vote'>;
  #isWriting = false;

  constructor(host: ReplicatorHost) {
    this.#host = host;
    const { term, vote } = host.raft.status();
    this.#durable = { term, vote };
  }

  wake(): void {
    while (!this.#isWriting) {
      this.#proposeWaiting();
      if (!this.#host.raft.hasReady()) return;
      this.#begin(this.#host.raft.ready());
    }
  }

  // Choice: no pipeline. Commands gather until the whole log is committed, and then share one entry.
  #proposeWaiting(): void {
    const host = this.#host;
    const count = Math.min(host.waiting(), host.maxPending - host.pending());
    const { commit, lastIndex } = host.raft.status();
    if (count > 0 && commit === lastIndex) host.propose(count);
  }

  #begin(ready: Ready): void {
    const host = this.#host;
    const { entries, hardState, committedEntries, messages } = ready;
    for (const message of messages) if (message.msgType === MessageType.MsgAppend) host.send(message);
    // Choice: an entry needs a majority of the disks, not this one. A follower applies it while it still writes it.
    if (committedEntries.length > 0) void host.apply(committedEntries).then(() => this.wake());

    const { term, vote } = hardState ?? this.#durable;
    const isNewPromise = term !== this.#durable.term || vote !== this.#durable.vote;
    if (entries.length === 0 && !isNewPromise) return this.#finish(ready);
    this.#isWriting = true;
    // Choice: a commit index need not be durable. It is only written together with a new term or vote.
    void host.persist({ entries, hardState: isNewPromise ? hardState : undefined }).then(() => {
      this.#durable = { term, vote };
      this.#finish(ready);
      this.#isWriting = false;
      this.wake();
    });
  }

  #finish(ready: Ready): void {
    for (const message of ready.messages) if (message.msgType !== MessageType.MsgAppend) this.#host.send(message);
    this.#host.raft.advance(ready);
  }
}
