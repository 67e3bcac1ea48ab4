/**
 * The simulation calls every node a store, and so do decisions, because replay files contain them. The page shows the
 * nodes of the run's story, with the names that they have there.
 */
import type { Moment, Offer, StepEvent, StoreState } from '#cli/debug/messages';
import { failingPart } from '#harness/report/failing-part';
import { type NodeNames, renamed, withNames } from '#harness/trace/renamed';
import type { TraceEvent } from '#harness/trace/trace';

export interface ShownNodes {
  readonly names: NodeNames;
  /** The actors of the other cases of a scripted test, by their names in the simulation. */
  readonly hidden: ReadonlySet<string>;
  /** See `Opened.firstStep`. */
  readonly firstStep: number;
}

export const ALL_NODES: ShownNodes = { names: new Map(), hidden: new Set(), firstStep: 0 };

/** @param trace that of the whole run */
export function shownNodes(trace: readonly TraceEvent[], { isScripted }: { readonly isScripted: boolean }): ShownNodes {
  const { events, names } = failingPart(trace);
  if (!isScripted) return { ...ALL_NODES, names };
  const told = new Set(events.map(({ actor }) => actor));
  const hidden = new Set(trace.map(({ actor }) => actor).filter((actor) => !told.has(names.get(actor) ?? actor)));
  return { names, hidden, firstStep: events[0]?.step ?? 0 };
}

export function namedTrace(trace: readonly StepEvent[], { names, hidden, firstStep }: ShownNodes): StepEvent[] {
  return trace
    .filter(({ actor, step }) => step >= firstStep && !hidden.has(actor))
    .map((event) =>
      event.kind === 'fault' ? { ...event, data: { ...event.data, what: withNames(event.data.what, names) } } : event,
    )
    .map((event) => renamed(event, names));
}

export function namedMoment(moment: Omit<Moment, 'names'>, shown: ShownNodes): Moment {
  const { names, hidden } = shown;
  const name = (actor: string): string => names.get(actor) ?? actor;
  const offer = (one: Offer): Offer =>
    one.whyNot === undefined ? one : { ...one, whyNot: withNames(one.whyNot, names) };
  const stores = (all: readonly StoreState[]): StoreState[] =>
    all
      .filter(({ actor }) => !hidden.has(actor))
      .map((one) => ({
        ...one,
        actor: name(one.actor),
        offers: one.offers.map(offer),
        cuts: one.cuts && withNames(one.cuts, names),
      }));
  return {
    ...moment,
    names,
    trace: namedTrace(moment.trace, shown),
    lines: moment.lines.map((line) => ({ ...line, actor: name(line.actor) })),
    pending: moment.pending.map((event) => ({
      ...event,
      actor: name(event.actor),
      ...(event.from !== undefined && { from: name(event.from) }),
    })),
    stores: stores(moment.stores),
    before: stores(moment.before),
    links: moment.links
      .filter(({ from, to }) => !hidden.has(from) && !hidden.has(to))
      .map((link) => ({ ...link, from: name(link.from), to: name(link.to) })),
  };
}
