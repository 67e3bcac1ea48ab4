import type { PeerState, StepEvent, StoreState } from '#cli/debug/messages';
import { describedStatus } from '#harness/report/model/actor-timelines';

/**
 * Adds what servers and clients of a solution's own design say about themselves. Their state is known only from the
 * trace. A description is shown like the fields of a Raft peer.
 * @param step the stores are as they were after this step
 */
export function withDescriptions(
  stores: readonly StoreState[],
  trace: readonly StepEvent[],
  step: number,
): readonly StoreState[] {
  const latest = new Map<string, StepEvent<'description'>>();
  for (const event of trace) {
    if (event.step > step) break;
    if (event.kind === 'description') latest.set(event.actor, event);
    else if (event.kind === 'crash') latest.delete(event.actor);
  }
  return stores.map((store) => {
    const description = latest.get(store.actor);
    if (description === undefined) return store;
    const fields = describedStatus(description) as PeerState['fields'];
    return { ...store, peers: [{ region: 0, fields, log: [] }] };
  });
}
