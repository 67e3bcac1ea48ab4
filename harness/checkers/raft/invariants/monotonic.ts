import type { DurableLog } from '#harness/checkers/raft/durable-log';
import type { NodeChange } from '#harness/checkers/raft/node-view';
import { type ActorOfNode, type RaftInvariant, nodeActor, violated } from '#harness/checkers/raft/raft-invariant';

/**
 * The term and the commit index never decrease while a node runs. After a restart, they are at least the persisted
 * values.
 */
export class Monotonic implements RaftInvariant {
  constructor(
    private readonly durable: (node: number) => Pick<DurableLog, 'hardState' | 'split'>,
    private readonly actorOf: ActorOfNode = nodeActor,
  ) {}

  check({ before, after, isSameIncarnation }: NodeChange): void {
    const min = isSameIncarnation ? before! : this.durable(after.node).hardState();
    const split = isSameIncarnation ? undefined : this.durable(after.node).split;
    const since = isSameIncarnation ? '' : ` ${whyOnDisk(split?.description)}`;
    const compare = (what: 'term' | 'commit index', from: number, to: number, section: string): void => {
      if (to >= from) return;
      throw violated(
        `monotonic ${what}`,
        section,
        `The ${what} of ${this.actorOf(after.node)} went back from ${from} to ${to}.${since}`,
        // A commit index that is too low only delays entries. In an earlier term, a node can vote a second time.
        () => ({ unsafe: what === 'term' }),
      );
    };
    compare('term', Math.max(min.term, split?.termBefore ?? 0), after.term, 'section 5.1');
    compare('commit index', min.commit, after.commit, 'figure 2; section 5.3');
  }
}

/** Explains where the higher value came from, for a node that has just started with a lower one. */
function whyOnDisk(split: string | undefined): string {
  if (split === undefined) return 'It has restarted, and its disk has the higher value.';
  return (
    `It did not restart: ${split} has created it. Its store already had a hard state of this peer with the higher ` +
    'value, and the split must keep it.'
  );
}
