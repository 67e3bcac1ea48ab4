import type { RaftNode } from '#cluster/raft-node';
import type { DurableLog } from '#harness/checkers/raft/durable-log';
import { check } from '#harness/scenario/check';
import { actorName } from '#harness/simulation/address';
import { describeMessage } from '#kit/raft/message';
import type { Entry, Message } from '#kit/wire/raft';

/** Checks that a replicator does not act on an entry before the entry is on the disks of a majority. */
export class ReplicatorChecks {
  /** @param logs the durable log of each store, in the order of their ids */
  constructor(private readonly logs: readonly DurableLog[]) {}

  /** The durable log of a store, by its id. */
  durable(store: number): DurableLog {
    return this.logs[store - 1]!;
  }

  /**
   * Checks an entry that a store applies.
   * @param next the index that the store must apply next
   */
  applied(actor: string, { index, term }: Entry, next: number): void {
    check(
      index === next,
      'order of applying',
      () => `${actor} applies entry ${index}. Expected entry ${next}: each entry once, in the order of the log.`,
      () => ({ actors: [actor] }),
    );
    const copies = this.copiesOf(index, term);
    check(
      this.isMajority(copies),
      'committed before applied',
      () =>
        `${actor} applies entry ${index} of term ${term}, and answers its clients. ` +
        `Expected the entry on the disks of a majority, found it on ${copies} of ${this.logs.length}.`,
      () => ({ actors: [actor] }),
    );
  }

  /**
   * Checks that the entries up to a message's commit index are durable on a majority, because the receiver will apply
   * them.
   */
  commitIndex(message: Message, sender: RaftNode): void {
    const term = sender.termAt(message.commit);
    if (message.commit === 0 || term === undefined) return;
    const copies = this.copiesOf(message.commit, term);
    check(
      this.isMajority(copies),
      'commit index of a message',
      () =>
        `store ${message.from} sends the message "${describeMessage(message)}". Expected a commit index up to ` +
        `which a majority of the disks has the log, found that ${copies} of ${this.logs.length} have entry ` +
        `${message.commit}.`,
      () => ({ actors: [actorName(message.from)] }),
    );
  }

  private copiesOf(index: number, term: number): number {
    return this.logs.filter((log) => log.has(index, term)).length;
  }

  private isMajority(copies: number): boolean {
    return copies * 2 > this.logs.length;
  }
}
