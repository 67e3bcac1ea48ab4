import { END_KINDS } from '#harness/trace/vocabulary';

import type { ReportEvent } from '#harness/report/report-data';

/**
 * The kinds of events that always start a new step, because they are not a consequence of the previous event. The
 * events that follow at the same actor and time belong to that step.
 */
const CAUSES: ReadonlySet<string> = new Set([
  ...['call', 'receive', 'invoke', 'return', 'crash', 'start', 'pause', 'resume', 'timer', 'written'],
  'file done',
  ...END_KINDS,
]);

/**
 * The step of each event. A step is an event and its direct consequences. Two events belong to one step if they have
 * the same time and the same actor, and no event of a kind in `CAUSES` lies between them. Steps are counted from 0, in
 * the order of the run.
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
