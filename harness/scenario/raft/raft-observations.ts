import { type NodeChange, isElected } from '#harness/checkers/raft/node-view';
import type { RaftInvariant } from '#harness/checkers/raft/raft-invariant';
import type { TacticPlayer } from '#harness/simulation/faults/tactics/player';
import type { NodeInterfaces } from '#harness/simulation/simulated-node';

/**
 * Tells the tactics what the nodes of a Raft group do. A leader's commit counts as the answer to an update, and a
 * change of a node's term, vote or log counts as a write.
 */
export class RaftObservations implements RaftInvariant {
  constructor(private readonly tactics: TacticPlayer) {}

  check(change: NodeChange): void {
    const { before, after, firstChanged, isSameIncarnation } = change;
    const actor = after.node;
    if (before === undefined || !isSameIncarnation) return this.tactics.observe({ kind: 'ready', actor });
    if (isElected(change)) this.tactics.observe({ kind: 'lead', actor });
    if (firstChanged < Infinity || after.term !== before.term || after.vote !== before.vote)
      this.tactics.observe({ kind: 'write', actor });
    if (after.role === 'leader' && after.commit > before.commit)
      this.tactics.observe({ kind: 'answer', actor, isUpdate: true });
  }

  /** The same interfaces, except that they report each message that the node sends. */
  reportingSends(interfaces: NodeInterfaces): NodeInterfaces {
    const { address: actor, messages, isAlive } = interfaces;
    const send: typeof messages.send = (other, type, body, options) => {
      messages.send(other, type, body, options);
      if (isAlive()) this.tactics.observe({ kind: 'send', actor, other, type });
    };
    return { ...interfaces, messages: { ...messages, send } };
  }
}
