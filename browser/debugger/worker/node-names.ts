/**
 * The simulation calls every node a store, and so do decisions, because replay files contain them. The page shows the
 * names that a test has given to its nodes with `typekv/lab`.
 */
import type { Moment, Offer, StoreState } from '#cli/debug/messages';
import { type NodeNames, withNames } from '#harness/trace/renamed';
import type { ReportEvent } from '#harness/report/report-data';

/** The fields in which the simulation names actors, if not `from` and `to`. The solution chooses a description's. */
const NAMING_FIELDS: Readonly<Record<string, readonly string[]>> = { fault: ['what'], description: [] };

export function namedEvent<Event extends ReportEvent>(event: Event, names: NodeNames): Event {
  const fields = NAMING_FIELDS[event.kind] ?? ['from', 'to'];
  const data = { ...event.data };
  for (const field of fields) if (typeof data[field] === 'string') data[field] = withNames(data[field], names);
  return { ...event, actor: names.get(event.actor) ?? event.actor, data };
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
