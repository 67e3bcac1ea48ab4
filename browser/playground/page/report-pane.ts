import { button, element } from '#browser/report/element';
import type { FailureReport } from '#harness/report/report-data';

/** Shows the report of a failure in the place of the results, with its trace open. */
export class ReportPane {
  constructor(
    private readonly pane: HTMLElement,
    private readonly results: HTMLElement,
  ) {}

  /** @param event the index of the event to select */
  open(report: FailureReport, event: number | undefined): void {
    const back = button('Back to the results', {}, () => this.close());
    this.pane.replaceChildren(back, reportFrame(report, event));
    this.pane.hidden = false;
    this.results.hidden = true;
    this.pane.scrollIntoView({ block: 'nearest' });
    back.focus();
  }

  close(): void {
    const hadFocus = this.pane.contains(document.activeElement);
    this.pane.replaceChildren();
    this.pane.hidden = true;
    this.results.hidden = false;
    if (hadFocus) this.results.focus();
  }
}

/** An iframe with the report of a failure. The report has its own style sheet and keyboard shortcuts. */
function reportFrame(report: FailureReport, event: number | undefined): HTMLElement {
  const frame = element('iframe', { src: 'assets/playground/report.html', title: 'The failing run' });
  const send = ({ source }: MessageEvent): void => {
    if (source !== frame.contentWindow) return;
    removeEventListener('message', send);
    frame.contentWindow!.postMessage({ report, event }, '*');
  };
  addEventListener('message', send);
  return frame;
}
