import { onStoryEvent } from '#browser/report/controls';
import { button, element } from '#browser/report/element';
import { resultFacts } from '#grader/output/failure-facts';
import type { TestResult } from '#grader/run/results';
import { type FailureView, failureView } from '#harness/report/failure-view';
import { renderView } from '#harness/report/html/render-view';
import type { FailureReport } from '#harness/report/report-data';
import { renderStory } from '#harness/report/story/html/render-story';
import { siteAddress } from '#harness/report/what-to-read';
import { visibleText } from '#kit/visible-text';

import type { FailedRun, FailureDetails, FailureHelp, PassedRun } from '../program/interface';
import { type MarkedLine, type Place, linkedText } from './linked-text';

export interface FailureActions {
  /** Shows a source location of the solution in the editor. */
  show(place: Place): void;
  /**
   * Shows the trace of the failing run.
   * @param event the index of the event to select
   */
  showTrace(report: FailureReport, event?: number, fault?: number): void;
  /** Opens the failing run in the debugger. */
  debug(run: FailedRun): void;
  /**
   * Runs only one test.
   * @param id the test's id: `lab1/scan-bounds`
   */
  run(id: string): void;
  /** Called when the user has selected a test. */
  selected(): void;
}

/**
 * Creates the card that shows the result of one test.
 * @param details `undefined` if the test passed, or if grading is still in progress
 */
export function failureCard(
  test: TestResult,
  details: FailureDetails | undefined,
  actions: FailureActions,
): HTMLElement {
  const report = details?.report;
  const view =
    test.failure && failureView({ ...resultFacts(test, TYPEKV_GRADER.help, report), nameOfPage: siteAddress });
  const card = element(
    'section',
    { class: test.verdict === 'pass' ? 'card passed' : 'card failed', 'aria-label': 'Test' },
    element('h2', {}, view?.title ?? test.name),
    element('p', { class: 'verdict' }, verdictLabel(test, view)),
  );
  if (view !== undefined) card.append(...explanation(test, view, report, actions));
  // Code that does not load fails every test, so the lesson and the hint about this test would mislead.
  if (details !== undefined && test.failure?.rule !== 'does not load') card.append(help(details.help, actions));
  if (details !== undefined) card.append(...runButtons(details, actions));
  card.append(button('Run only this test', { title: test.id }, () => actions.run(test.id)));
  return card;
}

function verdictLabel({ verdict }: TestResult, view: FailureView | undefined): string {
  if (view === undefined) return verdict;
  if (view.isStub) return 'to do';
  return view.symptom.name;
}

/** The notices and the evidence of a test that has failed. */
function explanation(
  { verdict, failure }: TestResult,
  view: FailureView,
  report: FailureReport | undefined,
  actions: FailureActions,
): HTMLElement[] {
  const notices = view.notices.map((notice) => element('p', {}, ...withPageLinks(notice)));

  const evidence = [picture(view, report, actions), message(failure!.message, actions)];
  // The message of an exception says more than the steps that led to it.
  if (verdict === 'crash') evidence.reverse();
  if (view.isShrunk) evidence.push(element('p', {}, 'These values come from a shrunk run.'));

  return [...notices, ...evidence];
}

/** The buttons that open the failing run. */
function runButtons({ report, run }: FailureDetails, actions: FailureActions): HTMLElement[] {
  const buttons: HTMLElement[] = [];
  if (report !== undefined) buttons.push(button('Raw trace', {}, () => actions.showTrace(report)));
  if (run !== undefined) {
    const title = 'Go through its events, and decide what happens next';
    buttons.push(button('Debug the run', { title }, () => actions.debug(run)));
  }
  return buttons;
}

/** The line that the editor underlines. A stub is no mistake. */
export function markedLine(test: TestResult, details: FailureDetails | undefined): MarkedLine | undefined {
  if (details === undefined || details.help.stub !== undefined) return undefined;
  const place = failureView(resultFacts(test, TYPEKV_GRADER.help, details.report)).underlined;
  return place && { path: place.file.replace(/^labs\//, ''), line: place.line, isGuess: place.isGuess };
}

/** The card that shows what correct code did in one run. */
export function passedCard({ title, story }: PassedRun): HTMLElement {
  const picture = element('div');
  picture.innerHTML = renderStory({ ...story, steps: story.steps.map(({ event: _, ...step }) => step) });
  return element(
    'section',
    { class: 'card passed', 'aria-label': 'A run of your code' },
    element('h2', {}, title),
    element('p', { class: 'verdict' }, 'Your code passes this test. These steps are from one of its runs.'),
    picture,
  );
}

/**
 * The card for a suspected endless loop. The grader waits a few more seconds before it gives a verdict.
 * @param place the location of the loop: `labs/lab1/raw-api.ts:33`
 */
export function loopCard(place: string, { show }: FailureActions): HTMLElement {
  return element(
    'section',
    { class: 'card warning', 'aria-label': 'Loop' },
    element('h2', {}, 'The code may be in an endless loop'),
    element('p', {}, 'A test has done too much work without a pause, at ', ...linkedText(place, show), '.'),
  );
}

/** Turns the addresses of our pages in a text into links. */
function withPageLinks(text: string): (string | HTMLElement)[] {
  const pieces = text.split(/(\w+\.html#[\w-]+)/);
  return pieces.map((piece, i) => (i % 2 === 0 ? piece : element('a', { href: piece }, 'the lesson')));
}

/** The story and the clues of a failure. A click on the place of a clue shows that line in the editor. */
function picture(view: FailureView, report: FailureReport | undefined, actions: FailureActions): HTMLElement {
  const made = element('div');
  made.innerHTML = renderView(view);
  for (const place of made.querySelectorAll('.story-place'))
    place.replaceChildren(...linkedText(place.textContent ?? '', actions.show));
  if (report !== undefined) onStoryEvent(made, (event, fault) => actions.showTrace(report, event, fault));
  return made;
}

function message(text: string, { show }: FailureActions): HTMLElement {
  return element('pre', { class: 'message', tabindex: '0' }, ...linkedText(visibleText(text), show));
}

/** Renders the help for a failure: a link to the relevant section of the lab's instructions, and a collapsed hint. */
function help({ docs, heading, quote, hint, stub }: FailureHelp, { show }: FailureActions): HTMLElement {
  const link = element('a', { href: siteAddress(docs) }, heading);
  return element(
    'div',
    { class: 'help' },
    stub === undefined ? undefined : element('p', {}, 'Write ', ...linkedText(stub, show)),
    element('p', {}, 'Read: ', link),
    stub === undefined || quote === '' ? undefined : element('p', { class: 'quote' }, quote),
    hint === undefined
      ? undefined
      : element('details', { class: 'hint' }, element('summary', {}, 'Hint'), element('p', {}, hint)),
  );
}
