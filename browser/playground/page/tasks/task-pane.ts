import { button, element } from '#browser/report/element';
import { PARTS, type Part } from '#kit/parts';

import { type Task, type Tasks, type Work, currentTask, isDone } from './task';

export interface TaskPaneOptions {
  readonly tasks: Tasks;
  readonly work: () => Work;
  /** Shows the code of a task in the editor. */
  readonly open: (task: Task) => void;
  /** Runs the tests with these ids. */
  readonly run: (tests: readonly string[]) => void;
}

/** Shows one task beside the editor, and moves on when the student has done it. */
export class TaskPane {
  private tasks: readonly Task[] = [];
  /** The position of the first task that was not done after the last run. */
  private current = 0;
  /** The position of the task that is shown. The student can choose any task. */
  private shown = 0;
  private readonly lesson = element('p', { class: 'lesson' });
  private readonly steps = element('div', { class: 'steps', role: 'group', 'aria-label': 'Tasks' });
  private readonly news = element('p', { class: 'news', role: 'status' });
  private readonly text = element('div');
  private readonly tests = element('div');
  private readonly scrolled = element('div', { class: 'task-text', tabindex: '0' }, this.news, this.text, this.tests);
  private readonly runButton = button('Test this task', { class: 'main' }, () =>
    this.options.run(this.task.tests.map(({ id }) => id)),
  );
  private readonly openButton = button('Open its file', {}, () => this.options.open(this.task));

  constructor(
    host: HTMLElement,
    private readonly options: TaskPaneOptions,
  ) {
    host.append(
      element('div', { class: 'task-head' }, this.steps, this.lesson),
      this.scrolled,
      element('div', { class: 'task-actions' }, this.runButton, this.openButton),
    );
  }

  private get task(): Task {
    return this.tasks[this.shown]!;
  }

  /** Shows the current task of a part, and opens its file. */
  showPart({ name, page }: Part): void {
    this.tasks = this.options.tasks.byPart[name]!;
    this.lesson.replaceChildren(element('a', { href: `${page}.html`, target: '_blank' }, 'Read the lesson'));
    this.steps.replaceChildren(...this.tasks.map((_, position) => button('', {}, () => this.choose(position))));
    this.current = currentTask(this.tasks, this.options.work());
    this.choose(this.current);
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
    const done = current === this.shown + 1 ? `“${before.title}”` : 'the tasks before this one';
    if (isTyping) this.show(current);
    else this.choose(current);
    this.news.textContent = `✓ You have done ${done}.`;
  }

  private choose(position: number): void {
    this.show(position);
    this.options.open(this.task);
  }

  private show(position: number): void {
    this.shown = position;
    const { title, address, html, tests, path } = this.task;
    this.news.textContent = '';
    this.text.replaceChildren(element('h2', {}, element('a', { href: address }, title)), rendered(html));
    if (this.task === this.options.tasks.byPart[PARTS[0]!.name]![0]) this.text.append(this.firstSteps());
    // A link must not replace the page: a grade may be running.
    for (const link of this.text.querySelectorAll('a')) link.target = '_blank';
    this.runButton.hidden = tests.length === 0;
    this.openButton.hidden = path === undefined;
    this.scrolled.scrollTop = 0;
    this.showProgress();
  }

  private firstSteps(): HTMLElement {
    const { title, html } = this.options.tasks.firstSteps;
    return element('div', { class: 'box note' }, element('p', { class: 'box-title' }, title), rendered(html));
  }

  private showProgress(): void {
    const work = this.options.work();
    for (const [position, task] of this.tasks.entries()) {
      const [step, done] = [this.steps.children[position]!, isDone(task, work)];
      step.textContent = `${/\d+/.exec(task.title)?.[0] ?? ''}${done ? ' ✓' : ''}`;
      step.setAttribute('aria-label', `${task.title}${done ? ' (done)' : ''}`);
      step.setAttribute('title', task.title);
      step.setAttribute('aria-current', position === this.shown ? 'step' : 'false');
    }
    this.tests.replaceChildren(...testList(this.task, work));
  }
}

/** @param html markup from the build of the site, never from a student */
function rendered(html: string): HTMLElement {
  const made = element('div');
  made.innerHTML = html;
  return made;
}

function testList({ tests }: Task, { passed }: Work): readonly HTMLElement[] {
  if (tests.length === 0)
    return [element('p', {}, 'This task has no tests of its own. When you have done it, choose the next one.')];
  const items = tests.map(({ id, title }) => {
    const [label, mark] = passed.has(id) ? ['passed', '✓'] : ['not passed', '○'];
    return element('li', { title: id }, element('span', { role: 'img', 'aria-label': label }, mark), title);
  });
  const count = tests.filter(({ id }) => passed.has(id)).length;
  return [
    element('h3', {}, count === 0 ? 'The tests of this task' : `Tests: ${count} of ${tests.length} passed`),
    element('ul', { class: 'tests' }, ...items),
  ];
}
