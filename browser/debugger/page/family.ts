import type { PendingEvent } from '#cli/debug/messages';
import { isClientActor } from '#harness/report/model/event-data';
import { messageFamily } from '#harness/trace/vocabulary';

const FAMILIES: ReadonlySet<string> = new Set(['append', 'vote', 'heartbeat', 'snapshot', 'operations']);

/** The class with the colour of a message, as in a report. */
export function classOfMessage(from: string, to: string, family: string): string {
  if (isClientActor(from) || isClientActor(to)) return 'operations';
  return FAMILIES.has(family) ? family : 'other';
}

/** The class of a pending event: only messages have a colour. */
export function familyOf({ kind, from = '', actor, summary }: PendingEvent): string {
  return kind === 'message' ? classOfMessage(from, actor, messageFamily(summary.split(/[:,#]/)[0]!.trim())) : '';
}

/** What happens, without the parts of a message's summary that the page shows already: its type and its ends. */
export function textOf({ kind, summary }: PendingEvent): string {
  return kind === 'message' ? summary.replace(/(^|; )([^:;]+): \2 (?:\d+→\d+ )?/g, '$1$2: ') : summary;
}
