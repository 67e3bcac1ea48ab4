import { button, byId } from '#browser/report/element';

import type { Mark } from './marks';
import type { PageSession } from './session';
import { milliseconds } from './trace-steps';

const COLORS: Readonly<Record<Mark['kind'], string>> = {
  leader: 'leader',
  fault: 'crash',
  answer: 'operations',
  story: 'red',
  end: 'red',
};

const SEARCH_TITLE = 'Try all orders of the next events, and show the shortest way to a violation';

/** The controls for moving through time: back, next, and a slider with the notable steps above it. */
export class Travel {
  private readonly slider = byId<HTMLInputElement>('step');
  private readonly canvas = byId<HTMLCanvasElement>('marks');
  private readonly search = button('Search', { title: SEARCH_TITLE }, () =>
    this.session.searcher.isRunning ? this.session.searcher.stop() : this.session.search(),
  );
  private isDragged = false;

  constructor(private readonly session: PageSession) {
    byId('back').addEventListener('click', () => session.back());
    byId('next').addEventListener('click', () => session.forward());
    // Pass a function, so that a queued jump uses the slider's latest position.
    this.slider.addEventListener('input', () => session.go(() => this.slider.valueAsNumber));
    this.slider.addEventListener('pointerdown', () => (this.isDragged = true));
    this.slider.addEventListener('change', () => {
      this.isDragged = false;
      session.go(() => this.slider.valueAsNumber);
    });
    byId('until').append(
      'until',
      button('a leader', { id: 'until-leader', title: 'Continue until a store becomes leader' }, () =>
        session.until({ kind: 'leader' }),
      ),
      button('an answer', { title: 'Continue until a client has an answer' }, () => session.until({ kind: 'answer' })),
      button('a request', { title: 'Continue until a client is ready for its next request' }, () =>
        session.until({ kind: 'request' }),
      ),
      button('the end', { title: 'Continue until a property is violated or the test ends' }, () =>
        session.until({ kind: 'end' }),
      ),
      this.search,
    );
  }

  drawSearch(): void {
    const { moment, searcher } = this.session;
    this.search.disabled = !moment.allowed.has('run');
    this.search.textContent = searcher.isRunning ? 'Stop' : 'Search';
    byId('searched').textContent = searcher.status;
  }

  draw(marks: readonly Mark[]): void {
    const { branch, moment } = this.session;
    this.slider.min = String(this.session.firstStep);
    this.slider.max = String(branch.steps);
    if (!this.isDragged) this.slider.value = String(moment.step);
    const told = marks.findLast(({ kind, step }) => kind === 'story' && step === moment.step);
    const place = `${told === undefined ? '' : `${told.actor} · `}${milliseconds(moment.at)}`;
    byId('place').textContent = place;
    this.slider.setAttribute('aria-valuetext', place);
    this.drawMarks(marks, branch.steps);
  }

  private drawMarks(marks: readonly Mark[], steps: number): void {
    const { canvas } = this;
    const { firstStep } = this.session;
    const width = canvas.clientWidth;
    canvas.width = width * devicePixelRatio;
    canvas.height = 10 * devicePixelRatio;
    const context = canvas.getContext('2d')!;
    context.scale(devicePixelRatio, devicePixelRatio);
    const style = getComputedStyle(document.documentElement);
    for (const { step, kind } of marks) {
      context.fillStyle = style.getPropertyValue(`--${COLORS[kind]}`);
      // Inset the marks, because the centre of the slider's thumb does not reach the ends of the track.
      context.fillRect(
        8 + ((step - firstStep) / Math.max(1, steps - firstStep)) * (width - 16) - 1,
        kind === 'answer' ? 5 : 1,
        2,
        kind === 'answer' ? 5 : 9,
      );
    }
  }
}
