/**
 * The simulation calls every node a store, and so do decisions, because replay files contain them. The page shows the
 * names that a test has given to its nodes with `typekv/lab`.
 */
import type { Moment, Offer, StepEvent, StoreState } from '#cli/debug/messages';
import { type NodeNames, renamed, withNames } from '#harness/trace/renamed';

export function namedEvent(event: StepEvent, names: NodeNames): StepEvent {
  if (event.kind !== 'fault') return renamed(event, names);
  return renamed({ ...event, data: { ...event.data, what: withNames(event.data.what, names) } }, names);
}

export function namedMoment(moment: Moment): Moment {
  const { names } = moment;
  if (names.size === 0) return moment;
  const name = (actor: string): string => names.get(actor) ?? actor;
  const offer = (one: Offer): Offer =>
    one.whyNot === undefined ? one : { ...one, whyNot: withNames(one.whyNot, names) };
  const store = (one: StoreState): StoreState => ({ ...one, actor: name(one.actor), offers: one.offers.map(offer) });
  return {
    ...moment,
    trace: moment.trace.map((event) => namedEvent(event, names)),
    lines: moment.lines.map((line) => ({ ...line, actor: name(line.actor) })),
    pending: moment.pending.map((event) => ({
      ...event,
      actor: name(event.actor),
      ...(event.from !== undefined && { from: name(event.from) }),
    })),
    stores: moment.stores.map(store),
    before: moment.before.map(store),
    links: moment.links.map((link) => ({ ...link, from: name(link.from), to: name(link.to) })),
  };
}
