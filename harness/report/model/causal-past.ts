import type { RunModel } from '#harness/report/model/run-model';

/**
 * The events that happened before the event with this index, in Lamport's sense (Time, Clocks, and the Ordering of
 * Events, 1978): earlier events of the same actor, the sending of messages that it received, and so on transitively.
 * The result has a 1 at the index of each such event.
 */
export function causalPast({ report, messages }: RunModel, index: number): Uint8Array {
  const { events } = report;
  const past = new Uint8Array(events.length);
  // For each actor, its last event in the causal past. All its earlier events are in the causal past, too.
  const reach = new Map([[events[index]!.actor, index]]);
  for (let i = index; i >= 0; i--) {
    const event = events[i]!;
    if (i > (reach.get(event.actor) ?? -1)) continue;
    past[i] = 1;
    const sent = event.kind === 'receive' ? messages.get(event.data.message) : undefined;
    if (sent !== undefined) reach.set(sent.from, Math.max(reach.get(sent.from) ?? -1, sent.sentIndex));
  }
  return past;
}
