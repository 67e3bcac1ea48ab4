import { omittedEvents } from '#harness/report/decisive-part';
import type { FailureReport } from '#harness/report/report-data';

/** A sentence that tells the reader that events were omitted from the report. Empty if the report shows all events. */
export function omission({ events }: Pick<FailureReport, 'events'>): readonly string[] {
  const omitted = omittedEvents(events);
  if (omitted === 0) return [];
  const shown = events.filter(({ kind }) => kind !== 'omitted').length;
  return [
    `This run has ${omitted + shown} events, too many to show: ${omitted} are left out. ` +
      'The command under "Repeat" repeats all of them.',
  ];
}
