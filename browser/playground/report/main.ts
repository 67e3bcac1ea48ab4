/** The program of the frame that shows the report of a failure: the same page as the command line writes. */
import { reportBody } from '#harness/report/html/page';
import type { FailureReport } from '#harness/report/report-data';

export interface ShownReport {
  readonly report: FailureReport;
  /** `dark` or `light`; `undefined` for that of the system. */
  readonly theme: string | undefined;
}

/** The pages of the course, from the page of this frame. */
const SITE = '../../';

addEventListener('message', ({ data }: MessageEvent<ShownReport>) => {
  if (data.theme !== undefined) document.documentElement.dataset['theme'] = data.theme;
  document.body.innerHTML = reportBody(data.report, undefined, SITE);
  // It reads the page when it is loaded.
  void import('#browser/report/main');
});
// A page that was opened from disk has no origin that could be named.
parent.postMessage('ready', '*');
