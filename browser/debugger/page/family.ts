import type { PendingEvent } from '#cli/debug/messages';
import { isClientActor } from '#harness/report/model/event-data';
import { messageFamily } from '#harness/trace/vocabulary';

const FAMILIES: ReadonlySet<string> = new Set(['append', 'vote', 'heartbeat', 'snapshot', 'operations']);

/** The CSS class that gives a message the same colour as in a report. */
export function classOfMessage(from: string, to: string, family: string): string {
  if (isClientActor(from) || isClientActor(to)) return 'operations';
  return FAMILIES.has(family) ? family : 'other';
}

/** The CSS class of a pending event. Only messages have a colour. */
export function familyOf({ kind, from = '', actor, type = '' }: PendingEvent): string {
  return kind === 'message' ? classOfMessage(from, actor, messageFamily(type)) : '';
}
