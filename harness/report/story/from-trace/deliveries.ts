/** Compares each message with the others on its link, to tell news from repetitions. */
import { type IndexedEvent, type Reaction, changesState, contentOf, crossingIn, eventsOfKind } from './reactions';

/**
 * - `routine`: a periodic message that brings nothing new, or the loss of a message whose content arrives anyway.
 * - `duplicate`: the network delivers a message again.
 * - `overtaken`: a later message with another content has arrived first.
 * - `late`: the message has taken much longer than most.
 * - `held`: the message has waited for the end of a pause.
 */
export type Remark = 'routine' | 'duplicate' | 'overtaken' | 'late' | 'held';

/** A message is late if it takes this many times the median latency of the run. */
const LATE_FACTOR = 4;

/** More copies of a message or command show that its sender is stuck, so a step counts them. */
export const REPETITIONS_MIN = 5;

export function remarksOn(reactions: readonly Reaction[]): ReadonlyMap<Reaction, Remark> {
  const remarks = new Map<Reaction, Remark>();
  const uses = new Map<string, number>();
  for (const send of reactions.flatMap((each) => eventsOfKind(each, 'send')))
    uses.set(textOnLink(send), (uses.get(textOnLink(send)) ?? 0) + 1);
  const arrivals = reactions.filter(({ cause, input }) => cause === 'delivery' && input !== undefined);
  const median = arrivals.map(latencyOf).sort((left, right) => left - right)[arrivals.length >> 1]!;
  const inboxes = new Map<string, ReceivedMessages>();
  for (const reaction of reactions) {
    const { cause, node, input } = reaction;
    if (cause === 'start' || !inboxes.has(node)) inboxes.set(node, new ReceivedMessages());
    if (cause !== 'delivery' || input === undefined) continue;
    const inbox = inboxes.get(node)!;
    // A periodic message whose content is never sent again has a counter, such as a round or a time.
    const isCounted = uses.get(textOnLink(input.send)) === 1;
    const isOld = inbox.repeats(input.send) || isCounted;
    const remark = inbox.add(input.send) ?? (latencyOf(reaction) > LATE_FACTOR * median ? 'late' : undefined);
    const isStale = remark === 'overtaken' || (remark === 'late' && isCounted);
    if (reaction.resumedAt !== undefined) remarks.set(reaction, remark ?? 'held');
    else if (!isStale && input.isPeriodic && isOld && !changesState(reaction)) remarks.set(reaction, 'routine');
    else if (remark !== undefined) remarks.set(reaction, remark);
  }
  const lastArrivals = new Map(arrivals.map(({ input, index }) => [textOnLink(input!.send), index]));
  for (const loss of reactions.filter(({ cause }) => cause === 'loss'))
    if (loss.input === undefined || (lastArrivals.get(textOnLink(loss.input.send)) ?? -1) > loss.index)
      remarks.set(loss, 'routine');
  return remarks;
}

/** In virtual microseconds. */
export function latencyOf({ at, input }: Reaction): number {
  return at - input!.send.at;
}

export function textOnLink(send: IndexedEvent<'send'>): string {
  return `${send.actor}\n${send.data.to}\n${contentOf(send)}`;
}

/** Whether a later reaction gets the same message on the same link, or the same command in another entry. */
export function isRepeatedBy(first: Reaction, again: Reaction): boolean {
  if (first.cause !== again.cause || first.index >= again.index) return false;
  // Two calls of a client may be equal.
  if (first.serves && again.serves && first.serves !== again.serves) return false;
  if (first.cause === 'delivery' && first.input && again.input)
    return textOnLink(first.input.send) === textOnLink(again.input.send);
  const json = first.entry === again.entry ? undefined : crossingIn(first, 'apply')?.json;
  return json !== undefined && json === crossingIn(again, 'apply')?.json;
}

/** The messages that one incarnation of a node has received. */
class ReceivedMessages {
  /** By sender and type, the content of the message that has arrived last. */
  private readonly contents = new Map<string, string>();
  private readonly received = new Set<IndexedEvent<'send'>>();
  /** By sender, the message that was sent last. */
  private readonly newest = new Map<string, IndexedEvent<'send'>>();

  repeats(send: IndexedEvent<'send'>): boolean {
    return this.contents.get(`${send.actor}\n${send.data.type}`) === contentOf(send);
  }

  add(send: IndexedEvent<'send'>): Remark | undefined {
    const newest = this.newest.get(send.actor) ?? send;
    const isDuplicate = this.received.has(send);
    this.received.add(send);
    this.contents.set(`${send.actor}\n${send.data.type}`, contentOf(send));
    if (newest.index <= send.index) this.newest.set(send.actor, send);
    else if (contentOf(newest) !== contentOf(send)) return 'overtaken';
    return isDuplicate ? 'duplicate' : undefined;
  }
}
