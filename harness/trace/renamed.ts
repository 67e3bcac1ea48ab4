import type { TraceEvent } from './trace';

/** The names that a test has given to its nodes, by their names in the simulation: `store 4` is `coordinator`. */
export type NodeNames = ReadonlyMap<string, string>;

/** An event whose actor, sender and receiver have the names that a test has given them. */
export function renamed<Event extends TraceEvent>(event: Event, names: NodeNames): Event {
  const { kind, data }: TraceEvent = event;
  const nameOf = (actor: string): string => names.get(actor) ?? actor;
  const to = kind === 'send' || kind === 'attempt' || kind === 'invoke' ? data.to : undefined;
  const ends = kind === 'receive' ? { from: nameOf(data.from) } : to !== undefined && { to: nameOf(to) };
  return { ...event, actor: nameOf(event.actor), data: { ...data, ...ends } };
}

/** Renames the nodes in a text of the simulation: `store 4 → store 1`. The text must contain no data of a user. */
export function withNames(text: string, names: NodeNames): string {
  return text.replace(/\bstore \d+/g, (actor) => names.get(actor) ?? actor);
}
