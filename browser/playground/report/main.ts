/** The program of the frame that shows the report of a failure: the same page as the command line writes. */
import { reportBody } from '#harness/report/html/page';
import type { FailureReport } from '#harness/report/report-data';

export interface ShownReport {
  readonly report: FailureReport;
  /** The index of the event to select in the trace. */
  readonly event: number | undefined;
  /** The index of the fault to show instead, if the step tells of a fault without an event. */
  readonly fault: number | undefined;
}

/** The root of the course site, relative to this frame's page. */
const SITE = '../../';

addEventListener('message', ({ data }: MessageEvent<ShownReport>) => {
  document.body.innerHTML = reportBody(data.report, undefined, SITE);
  // Import the report's script only now, because it reads the page when it loads.
  void import('#browser/report/main').then(() => {
    // The playground has shown the story already, so the reader comes here for the trace.
    const fault = data.fault === undefined ? ':not([data-fault])' : `[data-fault="${data.fault}"]`;
    const opener = data.event === undefined ? '#trace > summary' : `[data-event="${data.event}"]${fault}`;
    document.querySelector<HTMLElement>(opener)!.click();
  });
});
// A page that was opened from disk has an opaque origin, so the target origin must be `*`.
parent.postMessage('ready', '*');
