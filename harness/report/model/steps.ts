import { END_KINDS } from '#harness/trace/vocabulary';

import type { ReportEvent } from '#harness/report/report-data';

/**
 * The kinds of events that start a new step, because the previous event did not cause them. The following events of the
 * same actor at the same time are their consequences.
 */
const CAUSES: ReadonlySet<string> = new Set([
  ...['call', 'receive', 'invoke', 'return', 'crash', 'start', 'pause', 'resume', 'timer', 'written'],
  ...END_KINDS,
]);

/**
 * The step of each event. A step is an event and its direct consequences. Two events belong to one step if they are at
 * the same time, of the same actor, and no cause is between them. Steps are counted from 0, in the order of the run.
 */
export function stepsOf(events: readonly ReportEvent[]): number[] {
  let step = -1;
  let before: ReportEvent | undefined;
  return events.map((event) => {
    const isNext =
      before === undefined || event.at !== before.at || event.actor !== before.actor || CAUSES.has(event.kind);
    if (isNext) step++;
    before = event;
    return step;
  });
}
