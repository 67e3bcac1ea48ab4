import type { Node } from 'typekv/kit/node';

import { type Message, type Outcome, TIMEOUT_MS } from './protocol';

export interface Coordinator {
  /** Runs the transaction, and returns its outcome. Each id is used once. */
  commit(id: number): Promise<Outcome>;
}

/**
 * Starts the coordinator, also after a crash.
 * @param participants the names of the nodes that must vote
 * @hint
 * Keep the set of missing votes of each open transaction. Write a commit to the disk before you announce it. Answer an
 * inquiry only if its transaction is not open: with commit if the disk has it, and otherwise with abort.
 */
export async function startCoordinator(node: Node<Message>, participants: readonly string[]): Promise<Coordinator> {
  const committed = new Set((await node.disk.entries()).map(([id]) => Number(id)));
  // The transactions that have no outcome yet, each with the function that counts a vote.
  const open = new Map<number, (from: string, yes: boolean) => void>();

  function collectVotes(id: number): Promise<Outcome> {
    const missing = new Set(participants);
    return new Promise((resolve) => {
      open.set(id, (from, yes) => {
        if (!yes) resolve('abort');
        missing.delete(from);
        if (missing.size === 0) resolve('commit');
      });
      node.runtime.setTimer(TIMEOUT_MS, () => resolve('abort'));
      for (const participant of participants) node.send(participant, { type: 'prepare', id });
    });
  }

  node.onMessage((from, message) => {
    const { id } = message;
    if (message.type === 'vote') open.get(id)?.(from, message.yes);
    // Presumed abort: a transaction that is neither open nor committed can never commit.
    if (message.type === 'inquiry' && !open.has(id))
      node.send(from, { type: 'decision', id, outcome: committed.has(id) ? 'commit' : 'abort' });
  });

  return {
    async commit(id) {
      const outcome = await collectVotes(id);
      if (outcome === 'commit') {
        await node.disk.put(String(id), outcome);
        committed.add(id);
      }
      open.delete(id);
      for (const participant of participants) node.send(participant, { type: 'decision', id, outcome });
      return outcome;
    },
  };
}
