import { button, element } from '#browser/report/element';
import { PARTS, type Part } from '#kit/parts';

import { LessonReader } from '../panes/lesson-reader';
import { taskHash } from './bookmark';
import { type Task, type Tasks, type Work, currentTask, isDone, wasDone } from './task';

export interface TaskPaneOptions {
  readonly tasks: Tasks;
  readonly work: () => Work;
  /** Shows the code of a task in the editor. */
  readonly open: (task: Task) => void;
  /** Runs the tests with these ids. */
  readonly run: (tests: readonly string[]) => void;
  /** Called when another task is shown, or its text has scrolled. */
  readonly moved: () => void;
}

/** Shows one task beside the editor, and moves on when the student has done it. */
export class TaskPane {
  readonly reader = new LessonReader();
  private part = PARTS[0]!;
  /** The position of the first task that was not done after the last run. */
  private current = 0;
  /** The position of the task that is shown. The student can choose any task. */
  private shown = 0;
  private readonly lesson = element('p', { class: 'lesson' });
  private readonly steps = element('div', { class: 'steps', role: 'group', 'aria-label': 'Tasks' });
  private readonly news = element('p', { class: 'news', role: 'status' });
  private readonly text = element('div');
  private readonly tests = element('div');
  private readonly sections = element('div');
  private readonly scrolled = element('div', { class: 'task-text', tabindex: '0' });
  private readonly runButton = button('Test this task', { class: 'main' }, () =>
    this.options.run(this.task.tests.map(({ id }) => id)),
  );
  private readonly openButton = button('Open its file', {}, () => this.options.open(this.task));

  constructor(
    host: HTMLElement,
    private readonly options: TaskPaneOptions,
  ) {
    const manual = options.tasks.manual.map(({ title, html }) =>
      element('details', {}, element('summary', {}, title), rendered(html, '')),
    );
    this.scrolled.append(this.news, this.text, this.tests, this.sections);
    this.scrolled.append(element('h3', {}, 'About the playground'), ...manual);
    this.scrolled.addEventListener('scroll', options.moved);
    host.append(
      element('div', { class: 'task-head' }, this.steps, this.lesson),
      this.scrolled,
      this.reader.pane,
      element('div', { class: 'task-actions' }, this.runButton, this.openButton),
    );
  }

  get scrollTop(): number {
    return this.scrolled.scrollTop;
  }

  set scrollTop(pixels: number) {
    this.scrolled.scrollTop = pixels;
  }

  private get tasks(): readonly Task[] {
    return this.options.tasks.byPart[this.part.name]!;
  }

  private get task(): Task {
    return this.tasks[this.shown]!;
  }

  /**
   * Shows a task of a part, and opens its file.
   * @param number the task's number. If the part has no such task, its current task is shown
   */
  showPart(part: Part, number: number | undefined): void {
    this.part = part;
    const links = this.options.tasks.sections[part.name]!.map(({ title, address }) =>
      element('li', {}, element('a', { href: address }, title)),
    );
    this.sections.replaceChildren(element('h3', {}, 'In the lesson'), element('ul', {}, ...links));
    this.steps.replaceChildren(...this.tasks.map((_, position) => button('', {}, () => this.choose(position))));
    this.current = currentTask(this.tasks, this.options.work());
    const named = this.tasks.findIndex((task) => task.number === number);
    const position = named < 0 ? this.current : named;
    // Complete the address without a new entry in the history. Otherwise Back would lead here again.
    history.replaceState(null, '', taskHash(part, this.tasks[position]!.number));
    this.choose(position);
  }

  /**
   * Follows the student's progress after a run: shows the next task, and opens its file. A task that the student has
   * chosen stays until it is done. If the student has typed during the run, the editor keeps its file.
   */
  follow({ isTyping }: { readonly isTyping: boolean }): void {
    const work = this.options.work();
    const [before, current] = [this.task, currentTask(this.tasks, work)];
    const hasAdvanced = current > this.current && current > this.shown;
    this.current = current;
    if (!hasAdvanced) return this.showProgress();
    const areAllDone = current > this.shown + 1 && this.tasks.slice(0, current).every((task) => isDone(task, work));
    const done = areAllDone ? 'the tasks before this one' : `“${before.title}”`;
    if (isTyping) return this.show(current);
    this.choose(current);
    if (isDone(before, work)) this.news.textContent = `✓ You have done ${done}.`;
  }

  /** Removes the ticks that other code has earned. Call it after each change of the code. */
  codeChanged(): void {
    this.news.textContent = '';
    this.showProgress();
  }

  private choose(position: number): void {
    this.show(position);
    this.options.open(this.task);
  }

  private show(position: number): void {
    this.shown = position;
    const { number, title, address, html, tests, path } = this.task;
    const [hash, page] = [taskHash(this.part, number), address.split('#')[0]!];
    if (location.hash !== hash) history.pushState(null, '', hash);
    document.title = `${this.part.name}, ${title} · TypeKV`;
    this.reader.close();
    this.news.textContent = '';
    this.lesson.replaceChildren(element('a', { href: page }, 'Read the lesson'));
    this.text.replaceChildren(element('h2', {}, element('a', { href: address }, title)), rendered(html, page));
    if (position === 0) this.text.prepend(this.part === PARTS[0] ? this.firstSteps(page) : readFirst(page));
    this.runButton.hidden = tests.length === 0;
    this.openButton.hidden = path === undefined;
    this.scrolled.scrollTop = 0;
    this.showProgress();
    this.options.moved();
  }

  private firstSteps(page: string): HTMLElement {
    const { title, html } = this.options.tasks.firstSteps;
    return element('div', { class: 'box note' }, element('p', { class: 'box-title' }, title), rendered(html, page));
  }

  showProgress(): void {
    const work = this.options.work();
    for (const [position, task] of this.tasks.entries()) {
      const step = this.steps.children[position]!;
      const [mark, state] = progressOf(task, work);
      step.textContent = `${task.number}${mark}`;
      step.setAttribute('aria-label', `${task.title}${state}`);
      step.setAttribute('title', `${task.title}${state}`);
      step.setAttribute('aria-current', position === this.shown ? 'step' : 'false');
    }
    this.tests.replaceChildren(...testList(this.task, work));
  }
}

function progressOf(task: Task, work: Work): readonly [mark: string, state: string] {
  if (isDone(task, work)) return [' ✓', ' (done)'];
  return wasDone(task, work) ? [' ?', ' (not tested since the code changed)'] : ['', ''];
}

function readFirst(page: string): HTMLElement {
  const link = element('a', { href: page }, 'the lesson');
  return element('p', { class: 'elsewhere' }, 'Before you begin, read ', link, ' up to this task.');
}

/**
 * @param html markup from the build of the site, never from a student
 * @param page the page that the markup comes from, and to which its links with only an anchor lead
 */
function rendered(html: string, page: string): HTMLElement {
  const made = element('div');
  made.innerHTML = html;
  // The id of a heading could equal an id of the playground.
  for (const heading of made.querySelectorAll(':is(h3, h4, h5, h6)[id]')) heading.removeAttribute('id');
  for (const link of made.querySelectorAll('a')) {
    const href = link.getAttribute('href') ?? '';
    if (href.startsWith('#')) link.href = page + href;
    else if (/^\w+:/.test(href)) link.target = '_blank';
  }
  return made;
}

function testList({ tests }: Task, { passed }: Work): readonly HTMLElement[] {
  if (tests.length === 0)
    return [element('p', {}, 'This task has no tests of its own. When you have done it, choose the next one.')];
  const items = tests.map(({ id, title }) => {
    const [label, mark] = passed.has(id) ? ['passed', '✓'] : ['not passed with this code', '○'];
    return element('li', { title: id }, element('span', { role: 'img', 'aria-label': label }, mark), title);
  });
  const count = tests.filter(({ id }) => passed.has(id)).length;
  return [
    element('h3', {}, count === 0 ? 'The tests of this task' : `Tests: ${count} of ${tests.length} passed`),
    element('p', {}, 'You need no command here: ', element('strong', {}, 'Test this task'), ' runs these tests.'),
    element('ul', { class: 'tests' }, ...items),
  ];
}
