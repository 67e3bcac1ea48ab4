import { DATA_ID, type FailureReport } from '#harness/report/report-data';
import { THEME_EVENT } from '#harness/theme/theme';

import { enableTabs, onStoryEvent } from './controls';
import { byId } from './element';
import { ReportKeyboard } from './keyboard';
import { Overview } from './overview';
import { Palette } from './palette';
import { Panel } from './panel';
import { ReportPicture } from './picture';
import { fillToolbar } from './toolbar';
import { View } from './view';

/** The entry point of the page's script. The story needs no script, and the trace is built when the reader opens it. */
function main(): void {
  const details = byId<HTMLDetailsElement>('trace');
  let trace: Trace | undefined;
  const open = (): Trace => {
    details.open = true;
    trace ??= buildTrace();
    // `scrollIntoView` would also scroll a page that shows the report in a frame.
    scrollBy(0, details.getBoundingClientRect().top);
    return trace;
  };
  details.querySelector('summary')!.addEventListener('click', (event) => {
    if (details.open) return;
    event.preventDefault();
    open();
  });
  // The browser itself opens the trace if a search finds text in it.
  details.addEventListener('toggle', () => details.open && (trace ??= buildTrace()));
  onStoryEvent(document.body, (index, fault) => (fault === undefined ? open().show(index) : open().showFault(fault)));
  addEventListener(THEME_EVENT, () => trace?.changeTheme());
}

interface Trace {
  /** Selects the event with this index, and gives the focus to the diagram. */
  show(index: number): void;
  /** Shows the beginning of the fault with this index, and marks it in the list of faults. */
  showFault(index: number): void;
  changeTheme(): void;
}

function buildTrace(): Trace {
  const report = JSON.parse(byId(DATA_ID).textContent ?? '') as FailureReport;
  const view = new View(report, innerWidth);
  const palette = new Palette();
  const picture = new ReportPicture(view, palette);
  const keyboard = new ReportKeyboard(view, picture.zoom);
  new Overview(view, palette, picture.zoom);
  new Panel(view, (index) => keyboard.select(index));
  fillToolbar(view, picture.zoom, () => keyboard.showEnd());
  enableTabs();
  return {
    show(index) {
      keyboard.select(index);
      markFault(undefined);
      byId('moment-tab').click();
      byId('lanes').focus({ preventScroll: true });
    },
    showFault(index) {
      view.select(undefined);
      picture.zoom.reveal(view.run.report.faults[index]!.fromMicros);
      markFault(index);
      byId('faults-tab').click();
      byId('faults-panel').focus({ preventScroll: true });
    },
    changeTheme() {
      palette.forget();
      view.changed('theme');
    },
  };
}

function markFault(index: number | undefined): void {
  for (const [i, item] of [...byId('faults-panel').querySelectorAll('li')].entries())
    item.setAttribute('aria-current', String(i === index));
}

main();
