import { button, element } from '#browser/report/element';
import { describePass } from '#grader/output/describe-pass';
import type { TestResult } from '#grader/run/results';
import { isEndless } from '#harness/report/failure-view';
import { PARTS, type Part } from '#kit/parts';
import { quantity } from '#kit/quantity';
import type { ElsewhereTest, GradeOutcome } from '../program/interface';
import type { TypeError } from '../types/messages';
import { type FailureActions, failureCard, loopCard, markedLine, passedCard } from './failure-card';
import type { MarkedLine } from './linked-text';
import { nextTest, withNewResults } from './shown-results';
import { typeErrorList } from './type-error-list';

/** Shows the results of a grade beside the code. */
export class ResultView {
  private readonly status = element('p', { class: 'status', role: 'status' });
  private readonly elsewhere = element('p');
  private readonly progress = element('progress', { max: '1', 'aria-label': 'Progress of the tests' });
  private readonly typeErrors = element('div');
  private readonly loop = element('div');
  private readonly next = element('p');
  private readonly details = element('div', { class: 'details' });
  private readonly results = new Map<string, TestResult>();
  private readonly items = new Map<string, HTMLElement>();
  /** The outcome of the last full grade, updated with single tests that ran later on the same code. */
  private outcome: GradeOutcome | undefined;
  private failures: GradeOutcome['failures'] = {};
  /** The ids of the tests of the last grade; `undefined` if it ran all tests. */
  private chosen: readonly string[] | undefined;
  /** The failure that is shown while the grade runs, until the user selects a test. */
  private firstFailure: TestResult | undefined;
  /** The id of the test that the user has selected. */
  private selected: string | undefined;
  /** The id of the test whose card is shown. */
  private shown: string | undefined;
  private readonly tests = element('ul', { class: 'tests', 'aria-label': 'Tests' });

  constructor(
    private readonly host: HTMLElement,
    private readonly actions: FailureActions,
  ) {
    this.progress.hidden = true;
    host.append(
      this.status,
      this.elsewhere,
      this.progress,
      this.loop,
      this.next,
      this.typeErrors,
      this.details,
      this.tests,
    );
  }

  say(text: string): void {
    this.status.textContent = text;
  }

  /** The line that the shown failure points to. */
  markedLine(): MarkedLine | undefined {
    const test = this.results.get(this.shown ?? '');
    return test && markedLine(test, this.failures[test.id]);
  }

  /** Replaces the results with the introduction to this part. */
  showPart(part: Part): void {
    this.progress.hidden = true;
    this.clear();
    this.say('');
    this.details.replaceChildren(...introduction(part));
  }

  private clear(): void {
    this.outcome = undefined;
    this.failures = {};
    this.results.clear();
    this.items.clear();
    for (const shown of [this.elsewhere, this.loop, this.next, this.typeErrors, this.details, this.tests])
      shown.replaceChildren();
  }

  /**
   * Prepares the view for a grade that is starting.
   * @param tests the ids of the tests that run; `undefined` if all run
   * @param isSameCode whether the code is unchanged since the shown results. Only then do the other tests keep their
   *   results
   */
  begin(tests: readonly string[] | undefined, { isSameCode }: { readonly isSameCode: boolean }): void {
    this.say(tests?.length === 1 ? 'Running the test …' : 'Running the tests …');
    // Move the focus to the container, because the focused button may be removed.
    if (this.host.contains(document.activeElement)) this.host.focus();
    // Scroll to the results, because on a narrow screen they are below the editor.
    this.host.scrollIntoView({ block: 'nearest' });
    this.progress.value = 0;
    this.progress.hidden = false;
    this.selected = tests?.length === 1 ? tests[0] : undefined;
    this.chosen = tests;
    this.firstFailure = undefined;
    this.shown = undefined;
    if (tests === undefined || this.outcome === undefined || !isSameCode) this.clear();
    for (const shown of [this.loop, this.typeErrors, this.details]) shown.replaceChildren();
  }

  advance(share: number): void {
    this.progress.value = share;
  }

  /** @param place the location of the loop: `labs/lab1/raw-api.ts:33` */
  showLoop(place: string): void {
    if (this.loop.childElementCount === 0 && !hasEndlessLoop(this.firstFailure))
      this.loop.append(loopCard(place, this.actions));
  }

  /**
   * Handles a finished test. The first failure is shown immediately, because grading can take long if the code has an
   * endless loop. If a later test fails with an endless loop, that failure replaces the one that is shown. So does the
   * failure of an earlier test of the task, so that the card does not depend on which worker was faster.
   */
  finished(test: TestResult): void {
    this.list(test);
    if (test.failure === undefined || hasEndlessLoop(this.firstFailure)) return;
    const position = ({ id }: TestResult): number => this.chosen?.indexOf(id) ?? 0;
    const isLater = this.firstFailure !== undefined && position(test) >= position(this.firstFailure);
    if (isLater && !hasEndlessLoop(test)) return;
    this.firstFailure = test;
    if (this.selected !== undefined) return;
    if (hasEndlessLoop(test)) this.loop.replaceChildren();
    this.showTest(test.id);
  }

  private list(test: TestResult): void {
    this.results.set(test.id, test);
    const item = this.testItem(test);
    const before = this.items.get(test.id);
    if (before === undefined) this.tests.append(item);
    else before.replaceWith(item);
    this.items.set(test.id, item);
  }

  end(outcome: GradeOutcome | undefined): void {
    this.progress.hidden = true;
    if (outcome !== undefined) this.loop.replaceChildren();
    if (outcome !== undefined && this.outcome === undefined && this.chosen !== undefined)
      return this.showPartial(outcome);
    if (outcome !== undefined)
      this.outcome = this.outcome === undefined ? outcome : withNewResults(this.outcome, outcome);
    if (this.outcome !== undefined) this.show(this.outcome);
    if (outcome === undefined) this.say('Stopped.');
  }

  /** Shows the outcome of some tests, without the points of the part. */
  private showPartial(outcome: GradeOutcome): void {
    this.show(outcome);
    const ran = outcome.result.tests.length === 1 ? 'this test' : 'these tests';
    this.next.replaceChildren(`Only ${ran} ran. Press `, element('strong', {}, 'Run'), ' to grade the whole part.');
  }

  private show(outcome: GradeOutcome): void {
    const { result, elsewhere, seconds } = outcome;
    this.failures = outcome.failures;
    this.say(`${result.earned} of ${result.possible} points, in ${seconds.toFixed(1)} s`);
    this.elsewhere.replaceChildren(...pointsElsewhere(result.part, elsewhere));
    this.tests.replaceChildren();
    this.items.clear();
    for (const test of result.tests) this.list(test);
    this.tests.append(...elsewhere.map(elsewhereItem));
    const next = nextTest(outcome);
    this.showNext(outcome, next);
    const shown = this.selected ?? next;
    if (next === undefined && outcome.sample !== undefined) this.details.replaceChildren(passedCard(outcome.sample));
    else if (shown !== undefined) this.showTest(shown);
  }

  showTypeErrors(errors: readonly TypeError[]): void {
    if (errors.length > 0) this.typeErrors.replaceChildren(typeErrorList(errors, this.actions));
  }

  /** Tells the student what to do after this grade. */
  private showNext({ result }: GradeOutcome, next: string | undefined): void {
    if (next !== undefined) return this.next.replaceChildren(button('What to do next', {}, () => this.select(next)));
    const following = PARTS[PARTS.findIndex(({ name }) => name === result.part) + 1];
    if (following === undefined) return this.next.replaceChildren(`All tests of ${result.part} pass.`);
    const { name, title, optional } = following;
    this.next.replaceChildren(
      `All tests of ${result.part} pass. The next ${optional === true ? 'part, an optional one,' : 'part'} is `,
      element('a', { href: `#${name}` }, `${name}, ${title}`),
      '.',
    );
  }

  private select(id: string): void {
    this.selected = id;
    this.showTest(id);
    this.details.scrollIntoView({ block: 'nearest' });
    this.actions.selected();
  }

  private showTest(id: string): void {
    this.shown = id;
    this.details.replaceChildren(failureCard(this.results.get(id)!, this.failures[id], this.actions));
  }

  private testItem(test: TestResult): HTMLElement {
    const { id, name, verdict, earned, points } = test;
    const passed = verdict === 'pass';
    const title = button(name, { class: 'test', title: id }, () => this.select(id));
    title.append(...describePass(test).map((line) => element('small', {}, line)));
    return element(
      'li',
      { class: passed ? 'passed' : 'failed' },
      element('span', { class: 'mark', role: 'img', 'aria-label': verdict }, passed ? '✓' : '✗'),
      title,
      element('span', { class: 'points' }, `${earned}/${points}`),
    );
  }
}

function hasEndlessLoop(test: TestResult | undefined): boolean {
  return test?.failure !== undefined && isEndless(test.failure);
}

/** Explains that some tests need the command line, so the total here is smaller than on the part's page. */
function pointsElsewhere(part: string, tests: readonly ElsewhereTest[]): readonly (string | Node)[] {
  if (tests.length === 0) return [];
  const points = tests.reduce((sum, test) => sum + test.points, 0);
  const subject = `${points} more ${points === 1 ? 'point is' : 'points are'}`;
  return [
    `${subject} for what a browser cannot run. Earn them on the command line: `,
    element('code', {}, `npx typekv grade ${part}`),
    '.',
  ];
}

function elsewhereItem({ name, points }: ElsewhereTest): HTMLElement {
  return element(
    'li',
    { class: 'elsewhere' },
    element('span', { class: 'mark', 'aria-hidden': 'true' }, '–'),
    element('span', {}, `${name} (runs on the command line)`),
    element('span', { class: 'points' }, quantity(points, 'point')),
  );
}

/** The instructions that are shown until there are results. */
function introduction({ name }: Part): readonly HTMLElement[] {
  return [
    element(
      'p',
      {},
      'In the functions that a task names, your code replaces ',
      element('code', {}, 'throw new NotImplemented'),
      '. ',
      element('strong', {}, 'Run'),
      ' grades all tasks of the part, as ',
      element('code', {}, `npx typekv grade ${name}`),
      ' does. The results appear here.',
    ),
  ];
}
