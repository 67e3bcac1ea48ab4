import type { RaftNode } from '#cluster/raft-node';
import type { DurableLog } from '#harness/checkers/raft/durable-log';
import { check } from '#harness/scenario/check';
import { actorName } from '#harness/simulation/address';
import { describeMessage } from '#kit/raft/message';
import type { Entry, Message } from '#kit/wire/raft';

/** Whether a command is skipped or repeated if entry `index` is applied instead of `next`. An empty entry has none. */
export function misplacesCommand(log: readonly Pick<Entry, 'index' | 'data'>[], index: number, next: number): boolean {
  const [from, to] = [Math.min(index, next), Math.max(index, next)];
  return log.some((entry) => from <= entry.index && entry.index < to && entry.data.length > 0);
}

/** Whether entries are missing if `entries` follow a log that ends at `lastIndex`. A repeated index loses none. */
export function leavesGap(lastIndex: number, entries: readonly Pick<Entry, 'index'>[]): boolean {
  return entries.some(({ index }, i) => index > (entries[i - 1]?.index ?? lastIndex) + 1);
}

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
   * @param node the store's node. Its log shows whether a wrong order does harm
   */
  applied(actor: string, { index, term }: Entry, next: number, node?: RaftNode): void {
    check(
      index === next,
      'order of applying',
      () => `${actor} applies entry ${index}. Expected entry ${next}: each entry once, in the order of the log.`,
      () => ({ actors: [actor], unsafe: misplacesCommand(node?.inspect().log.entries ?? [], index, next) }),
    );
    const copies = this.copiesOf(index, term);
    check(
      this.isMajority(copies),
      'committed before applied',
      () =>
        `${actor} applies entry ${index} of term ${term}, and answers its clients. ` +
        `Expected the entry on the disks of a majority, found it on ${copies} of ${this.logs.length}.`,
      () => ({ actors: [actor], unsafe: true }),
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
      () => ({ actors: [actorName(message.from)], unsafe: true }),
    );
  }

  private copiesOf(index: number, term: number): number {
    return this.logs.filter((log) => log.has(index, term)).length;
  }

  private isMajority(copies: number): boolean {
    return copies * 2 > this.logs.length;
  }
}
