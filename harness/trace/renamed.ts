import type { TraceEvent } from './trace';

/** The names that a test has given to its nodes, by their names in the simulation: `store 4` is `coordinator`. */
export type NodeNames = ReadonlyMap<string, string>;

/** An event whose actor, sender and receiver have the names that a test has given them. */
export function renamed(event: TraceEvent, names: NodeNames): TraceEvent {
  const { from, to } = event.data;
  const nameOf = (actor: string): string => names.get(actor) ?? actor;
  const data = {
    ...event.data,
    ...(typeof from === 'string' ? { from: nameOf(from) } : {}),
    ...(typeof to === 'string' ? { to: nameOf(to) } : {}),
  };
  return { ...event, actor: nameOf(event.actor), data };
}

/** Renames the nodes in a text of the simulation: `store 4 → store 1`. The text must contain no data of a user. */
export function withNames(text: string, names: NodeNames): string {
  return text.replace(/\bstore \d+/g, (actor) => names.get(actor) ?? actor);
}
