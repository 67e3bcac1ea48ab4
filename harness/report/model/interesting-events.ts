import { dataOf } from '#harness/report/model/event-data';
import type { RunModel } from '#harness/report/model/run-model';
import type { ReportEvent } from '#harness/report/report-data';
import { DISK_KINDS } from '#harness/trace/vocabulary';

/**
 * A run with at most this many events shows disk events and internal state by default, because they often explain the
 * failure.
 */
export const FEW_EVENTS = 250;

/** The kind of a routine event, which the report folds or hides. */
export type Routine = 'disk' | 'timer' | 'heartbeat' | 'state' | 'refused';

/**
 * Classifies each event of a run as a kind of routine event, or `undefined` if it is interesting. These events are
 * routine:
 *
 * - disk operations, timers and changes of internal state;
 * - heartbeats that did not change the receiver's public status;
 * - lost heartbeats, because the report already shows the fault that caused the loss;
 * - the events of a request that was refused because the store was down.
 */
export function routineEvents(run: RunModel): (Routine | undefined)[] {
  const { events } = run.report;
  // If the test calls the solution directly, show when snapshots and iterators are opened and closed, because the
  // snapshot that a call uses often explains the failure.
  const showsReaders = events.some(({ kind }) => kind === 'call');
  const refused = eventsOfRefused(run);
  const changesStatus = statusChangingEvents(events);
  return events.map((event, index) => {
    if (refused.has(index)) return 'refused';
    if (DISK_KINDS.has(event.kind)) return 'disk';
    if (event.kind === 'timer') return 'timer';
    if (event.kind === 'state') return Object.keys(event.data).every((field) => field === 'timer') ? 'timer' : 'state';
    if (event.kind === 'reader' && !showsReaders) return 'state';
    return isHeartbeat(run, event) && !changesStatus.has(index) ? 'heartbeat' : undefined;
  });
}

/** The indexes of the events of refused requests: their invocations, messages and returns. */
function eventsOfRefused({ operations, report: { events } }: RunModel): ReadonlySet<number> {
  const indexes = new Set<number>();
  const messages = new Set<number>();
  for (const { outcome, result, illegal, invokedIndex, returnedIndex } of operations) {
    if (outcome !== 'refused' || result !== '' || illegal || returnedIndex === undefined) continue;
    indexes.add(invokedIndex).add(returnedIndex);
    // The request leaves directly after the invocation, and the response arrives directly before the return.
    for (const neighbour of [
      dataOf(events[invokedIndex + 1]!, 'send'),
      dataOf(events[returnedIndex - 1]!, 'receive'),
    ]) {
      if (neighbour?.message !== undefined) messages.add(neighbour.message);
    }
  }
  events.forEach((event, index) => {
    const data = dataOf(event, 'send') ?? dataOf(event, 'receive') ?? dataOf(event, 'drop');
    if (data?.message !== undefined && messages.has(data.message)) indexes.add(index);
  });
  return indexes;
}

function isHeartbeat({ messages }: RunModel, event: ReportEvent): boolean {
  const number = (dataOf(event, 'send') ?? dataOf(event, 'receive') ?? dataOf(event, 'drop'))?.message;
  return number !== undefined && /heartbeat/i.test(messages.get(number)?.family ?? '');
}

/** The indexes of the `receive` events after which their actor reported a changed status at the same time. */
function statusChangingEvents(events: readonly ReportEvent[]): ReadonlySet<number> {
  const found = new Set<number>();
  const nextStatusAt = new Map<string, number>();
  for (let index = events.length - 1; index >= 0; index--) {
    const { at, actor, kind } = events[index]!;
    if (kind === 'status') nextStatusAt.set(actor, at);
    else if (kind === 'receive' && nextStatusAt.get(actor) === at) found.add(index);
  }
  return found;
}
