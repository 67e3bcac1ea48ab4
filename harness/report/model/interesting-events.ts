import { messageNumberIn } from '#harness/report/model/event-data';
import { isUntouched } from '#harness/report/model/files';
import { periodicMessages } from '#harness/report/model/periodic-messages';
import type { RunModel } from '#harness/report/model/run-model';
import type { ReportEvent } from '#harness/report/report-data';
import { DISK_KINDS, isHeartbeat } from '#harness/trace/vocabulary';

/**
 * A run with at most this many events shows disk events and internal state by default, because they often explain the
 * failure.
 */
export const FEW_EVENTS = 250;

/** The kind of a routine event, which the report folds or hides. */
export type Routine = 'Raft' | 'disk' | 'timer' | 'heartbeat' | 'periodic' | 'state' | 'refused';

/**
 * Classifies each event of a run as a kind of routine event, or `undefined` if it is interesting. These events are
 * routine:
 *
 * - the messages and the disk of Raft, if the story is about code above it;
 * - disk operations that succeed, timers and changes of internal state;
 * - heartbeats that did not change the receiver's public status;
 * - lost heartbeats, because the report already shows the fault that caused the loss;
 * - in a protocol of the solution's own design, periodic messages instead of heartbeats;
 * - changes of a description that concern only numbers, and files that a power failure did not change;
 * - the events of a request that was refused because the store was down.
 */
export function routineEvents(run: RunModel): (Routine | undefined)[] {
  const { events } = run.report;
  // If the test calls the solution directly, show when snapshots and iterators are opened and closed, because the
  // snapshot that a call uses often explains the failure.
  const showsReaders = events.some(({ kind }) => kind === 'call');
  const refused = eventsOfRefused(run);
  const changesStatus = statusChangingEvents(events);
  const periodic = run.hasOwnProtocol ? periodicMessages(run) : undefined;
  return events.map((event, index) => {
    if (event.isFolded && event.kind !== 'omitted') return 'Raft';
    if (refused.has(index)) return 'refused';
    if (DISK_KINDS.has(event.kind))
      return event.kind === 'file done' && event.data.error !== undefined ? undefined : 'disk';
    if (event.kind === 'crashed file') return isUntouched(event.data) ? 'state' : undefined;
    if (event.kind === 'description') return changesOnlyNumbers(run, index) ? 'state' : undefined;
    if (event.kind === 'raft' && event.data.call === 'follow') return 'Raft';
    if (event.kind === 'timer') return 'timer';
    if (event.kind === 'state') return Object.keys(event.data).every((field) => field === 'timer') ? 'timer' : 'state';
    if (event.kind === 'reader' && !showsReaders) return 'state';
    if (periodic !== undefined) return periodic.has(messageNumberIn(event)) ? 'periodic' : undefined;
    const type = run.messages.get(messageNumberIn(event))?.type ?? '';
    return isHeartbeat(type) && !changesStatus.has(index) ? 'heartbeat' : undefined;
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
    const [request, response] = [events[invokedIndex + 1]!, events[returnedIndex - 1]!];
    if (request.kind === 'send') messages.add(request.data.message);
    if (response.kind === 'receive') messages.add(response.data.message);
  }
  events.forEach((event, index) => {
    if (messages.has(messageNumberIn(event))) indexes.add(index);
  });
  return indexes;
}

/** Indexes and counters change all the time. A new role, term or leader is news. */
function changesOnlyNumbers({ statusChanges }: RunModel, index: number): boolean {
  const changes = Object.entries(statusChanges.get(index) ?? {});
  return changes.every(([name, value]) => typeof value === 'number' && name !== 'term' && name !== 'leader');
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
