import type { TraceEvent } from '#harness/trace/trace';
import { DISK_KINDS } from '#harness/trace/vocabulary';
import { quantity } from '#kit/quantity';

/** The sender and the type of a message. */
export interface Sent {
  readonly from: string;
  readonly type: string;
}

/** The maximum number of (sender, type) pairs in a description of traffic. */
const NAMED_MAX = 6;

/**
 * Summarizes the sent messages, most frequent first: `2000 pre-vote from node 1, 1990 pre-vote response from node 2`.
 */
export function describeTraffic(messages: readonly Sent[]): string {
  const counts = new Map<string, number>();
  for (const { from, type } of messages) {
    const what = `${type} from ${from}`;
    counts.set(what, (counts.get(what) ?? 0) + 1);
  }
  const sorted = [...counts].sort(([, left], [, right]) => right - left);
  const more = sorted.length > NAMED_MAX ? `, and ${quantity(sorted.length - NAMED_MAX, 'other kind')}` : '';
  return `${sorted
    .slice(0, NAMED_MAX)
    .map(([what, count]) => `${count} ${what}`)
    .join(', ')}${more}`;
}

/** The threshold for a flood: the last `events` events of a run happened within `micros` virtual microseconds. */
const FLOOD = { events: 5_000, micros: 50_000 };

/**
 * If the run ends in a flood of messages, returns a sentence that says so and a line that lists the messages. Otherwise
 * empty.
 */
export function describeFlood(events: readonly TraceEvent[]): string {
  const last = events.slice(-FLOOD.events);
  const micros = last.length < FLOOD.events ? Infinity : last.at(-1)!.at - last[0]!.at;
  const count = (isCounted: (kind: string) => boolean): number => last.filter(({ kind }) => isCounted(kind)).length;
  // An endless loop in the solution also produces many events in a short time, but is not a flood of messages. It is
  // recognized by having at least as many disk events as received messages.
  if (micros > FLOOD.micros || count((kind) => kind === 'receive') <= count((kind) => DISK_KINDS.has(kind))) return '';
  return ` ${FLOOD_SENTENCE}${describeLastMessages(events)}`;
}

/** Summarizes the messages that were sent at the end of a run, on a separate line. Empty if events are not kept. */
export function describeLastMessages(events: readonly TraceEvent[]): string {
  if (events.length === 0) return '';
  const start = events.findLastIndex(({ at }) => at < events.at(-1)!.at - FLOOD.micros) + 1;
  const sent = events
    .slice(start)
    .flatMap(({ actor, kind, data }) => (kind === 'send' ? [{ from: actor, type: data.type }] : []));
  return `\n  in the last ${FLOOD.micros / 1000} ms of virtual time: ${describeTraffic(sent)}`;
}

/**
 * The sentence that ends the first line of the failure message for a flood of messages. It tells the student that the
 * cause need not be an endless loop.
 */
export const FLOOD_SENTENCE = 'Perhaps each message causes new ones.';
