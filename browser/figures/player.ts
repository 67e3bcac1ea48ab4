/** The program of a page with figures. It turns each of them into a story that the reader steps through. */
import { type Figure, playsByItself } from '#harness/report/story/figure';
import { renderQuestion, renderReply, renderSentences } from '#harness/report/story/html/render-figure';
import { renderScene } from '#harness/report/story/html/render-story';

/** How long a figure that plays by itself shows each step. */
const STEP_MS = 4000;

const SIDE = `<div class="story-text"></div><p class="story-spoken" aria-live="polite"></p><div class="story-controls">\
<button type="button" class="story-button story-back">Back</button><span class="story-dots" role="img"></span>\
<button type="button" class="story-button story-main"></button></div>`;

class FigurePlayer {
  private readonly figure: Figure;
  private index = 0;
  /** The reader's choice for each question, by the index of its step. */
  private readonly chosen = new Map<number, number>();
  private timer: ReturnType<typeof setTimeout> | undefined;

  constructor(private readonly root: HTMLElement) {
    this.figure = JSON.parse(root.querySelector('script')!.textContent) as Figure;
    this.part('side').innerHTML = SIDE;
    root.addEventListener('click', ({ target }) => this.click((target as Element).closest('button')));
    root.addEventListener('keydown', (event) => this.press(event));
    this.show(0, false);
  }

  private part(name: string): HTMLElement {
    return this.root.querySelector(`.story-${name}`)!;
  }

  private get isLast(): boolean {
    return this.index === this.figure.steps.length - 1;
  }

  private get waitsForChoice(): boolean {
    return this.figure.steps[this.index]!.ask !== undefined && !this.chosen.has(this.index);
  }

  /** Whether steps follow each other without a click. With reduced motion, nothing happens by itself. */
  private get isAutomatic(): boolean {
    return playsByItself(this.figure) && !matchMedia('(prefers-reduced-motion: reduce)').matches;
  }

  /** The step that the main button leads to. In an automatic figure, the reader need not wait for the next cause. */
  private get target(): number {
    const cause = this.figure.steps.findIndex(({ button }, i) => i > this.index && button !== undefined);
    if (this.isAutomatic && cause >= 0) return cause;
    return this.isLast ? 0 : this.index + 1;
  }

  private click(button: HTMLElement | null): void {
    if (button === this.part('back')) this.back();
    else if (button === this.part('main')) this.forward();
    else if (button?.dataset['choice'] !== undefined) {
      this.chosen.set(this.index, Number(button.dataset['choice']));
      this.forward();
    }
  }

  private press(event: KeyboardEvent): void {
    if (event.altKey || event.ctrlKey || event.metaKey || event.shiftKey) return;
    if (event.key === 'ArrowLeft') this.back();
    else if (event.key !== 'ArrowRight') return;
    else if (!this.isLast) this.forward();
    event.preventDefault();
  }

  private back(): void {
    if (this.index > 0) this.go(this.index - 1, false);
  }

  private forward(): void {
    if (this.waitsForChoice) return this.root.querySelector<HTMLElement>('[data-choice]')!.focus();
    if (this.isLast) this.chosen.clear();
    this.go(this.target, true);
  }

  /** Shows a step that the reader has asked for. The old text is gone, so the focus must not stay in it. */
  private go(index: number, isMoving: boolean): void {
    this.show(index, isMoving);
    if (this.waitsForChoice) this.part('ask').focus({ preventScroll: true });
    else if (document.activeElement !== this.part('back')) this.part('main').focus({ preventScroll: true });
    this.announce();
  }

  private announce(): void {
    const texts = [...this.root.querySelectorAll('.story-now, .story-reply')].map(({ textContent }) => textContent);
    this.root.querySelector('[aria-live]')!.textContent = texts.join(' ');
  }

  private show(index: number, isMoving: boolean): void {
    const { figure } = this;
    const { ask } = figure.steps[index]!;
    const asked = figure.steps[index - 1]?.ask;
    const choice = asked?.choices[this.chosen.get(index - 1)!];
    const reply = asked && choice ? renderReply(asked, choice) : '';
    this.index = index;
    this.part('stage').innerHTML = renderScene(figure, index, 'figure');
    this.part('stage').classList.toggle('story-moving', isMoving);
    this.part('text').innerHTML = renderSentences(figure, index) + reply + (ask ? renderQuestion(ask) : '');
    this.showControls();
    this.scheduleNext();
  }

  private showControls(): void {
    const { steps } = this.figure;
    const [dots, main] = [this.part('dots'), this.part('main')];
    dots.innerHTML = steps.map((_, i) => (i <= this.index ? '<i class="story-seen"></i>' : '<i></i>')).join('');
    dots.ariaLabel = `Step ${this.index + 1} of ${steps.length}`;
    // A button with the attribute `disabled` would lose the focus.
    this.part('back').ariaDisabled = String(this.index === 0);
    main.ariaDisabled = String(this.waitsForChoice);
    const cause = this.waitsForChoice ? undefined : steps[this.target]!.button;
    main.textContent = this.waitsForChoice ? 'Choose first' : this.isLast ? 'Start again' : (cause ?? 'Next →');
    main.classList.toggle('story-cause', cause !== undefined && playsByItself(this.figure));
  }

  private scheduleNext(): void {
    clearTimeout(this.timer);
    const next = this.figure.steps[this.index + 1];
    if (!this.isAutomatic || next === undefined || next.button !== undefined) return;
    this.timer = setTimeout(() => {
      this.show(this.index + 1, true);
      // Do not interrupt someone who listens to another part of the page.
      if (this.root.contains(document.activeElement)) this.announce();
    }, STEP_MS);
  }
}

for (const root of document.querySelectorAll<HTMLElement>('.story-figure')) new FigurePlayer(root);
