import type { Node } from 'typekv/kit/node';

import { type Message, type Outcome, TIMEOUT_MS } from './protocol';

/**
 * `prepared`: the participant has voted yes, and waits for the outcome. `unknown`: it has no record of the transaction.
 */
export type State = Outcome | 'prepared' | 'unknown';

export interface Participant {
  /** Tests call it after every event, so it must change nothing. */
  state(id: number): State;
}

/**
 * Starts a participant, also after a crash.
 * @param canCommit decides the vote
 * @hint
 * Write the state to the disk before you vote, and read all states at the start. Send an inquiry for each prepared
 * transaction every `TIMEOUT_MS`.
 */
export async function startParticipant(node: Node<Message>, canCommit: (id: number) => boolean): Promise<Participant> {
  const states = new Map((await node.disk.entries<State>()).map(([id, state]) => [Number(id), state]));
  const state = (id: number): State => states.get(id) ?? 'unknown';

  async function enter(id: number, next: State): Promise<void> {
    states.set(id, next);
    await node.disk.put(String(id), next);
  }

  function inquire(): void {
    for (const id of states.keys()) if (state(id) === 'prepared') node.send('coordinator', { type: 'inquiry', id });
    node.runtime.setTimer(TIMEOUT_MS, inquire);
  }

  node.onMessage(async (from, message) => {
    const { id } = message;
    if (message.type === 'decision') await enter(id, message.outcome);
    if (message.type === 'prepare' && state(id) === 'unknown') {
      const yes = canCommit(id);
      await enter(id, yes ? 'prepared' : 'abort');
      node.send(from, { type: 'vote', id, yes });
    }
  });
  node.onDescribe(() => Object.fromEntries(Array.from(states, ([id, each]) => [`transaction ${id}`, each])));
  inquire();
  return { state };
}
