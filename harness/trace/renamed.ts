import type { TraceEvent } from './trace';

/** An event whose actor, sender and receiver have the names that a test has given them. */
export function renamed(event: TraceEvent, names: ReadonlyMap<string, string>): TraceEvent {
  const { from, to } = event.data;
  const nameOf = (actor: string): string => names.get(actor) ?? actor;
  const data = {
    ...event.data,
    ...(typeof from === 'string' ? { from: nameOf(from) } : {}),
    ...(typeof to === 'string' ? { to: nameOf(to) } : {}),
  };
  return { ...event, actor: nameOf(event.actor), data };
}

/** Replaces the stores in a description of a fault, which has no text of a test or a solution. */
export function withNames(text: string, names: ReadonlyMap<string, string>): string {
  return text.replace(/\bstore \d+/g, (actor) => names.get(actor) ?? actor);
}
