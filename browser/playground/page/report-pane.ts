import { button, element } from '#browser/report/element';

import type { ShownReport } from '../report/main';

/** Shows the report of a failure in the place of the results, with its trace open. */
export class ReportPane {
  constructor(
    private readonly pane: HTMLElement,
    private readonly results: HTMLElement,
  ) {}

  open(shown: ShownReport): void {
    const back = button('Back to the results', {}, () => this.close());
    this.pane.replaceChildren(back, reportFrame(shown));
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
function reportFrame(shown: ShownReport): HTMLElement {
  const frame = element('iframe', { src: 'assets/playground/report.html', title: 'The failing run' });
  const send = ({ source }: MessageEvent): void => {
    if (source !== frame.contentWindow) return;
    removeEventListener('message', send);
    frame.contentWindow!.postMessage(shown, '*');
  };
  addEventListener('message', send);
  return frame;
}
