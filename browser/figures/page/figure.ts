import type { Frame, FrameButton, ToFigure } from '#browser/figures/messages';
import { drawPicture } from '#browser/figures/picture/draw';
import { MovingPicture } from '#browser/figures/picture/moving-picture';
import { button, element } from '#browser/report/element';
import { oncePerFrame } from '#browser/report/once-per-frame';

/** A run that a figure shows: in a worker, or recorded. */
export interface FigureRun {
  send(message: ToFigure): void;
  end(): void;
}

/** Creates a run of a scene. The run begins when it gets the message `start`. */
export type OpenRun = (scene: string, show: (frame: Frame) => void) => Promise<FigureRun>;

const SPEEDS = [0.25, 0.5, 1, 2, 4] as const;

/**
 * A figure in a page: first a still picture with a start button, then the running system. Every interaction is a
 * button, so it works with the keyboard and on a phone.
 */
export class Figure {
  private readonly still: HTMLElement;
  private readonly controls = element('div', { class: 'controls' });
  /** Shows a message's text while the run is paused. With a mouse, the same text is available on the message's line. */
  private readonly message = element('p', { class: 'message-text', 'aria-live': 'polite' });
  private readonly title: string;
  private picture: MovingPicture | undefined;
  /** The picture of the previous run. It is shown until the new run has a picture. */
  private oldPicture: MovingPicture | undefined;
  private run: FigureRun | undefined;
  private isPlaying = false;
  /** Whether the run has paused itself. Then each of the scene's buttons resumes it. */
  private isHeld = false;
  private speed = SPEEDS.indexOf(1);
  private shownButtons = '';
  /** The id of the button that had the focus before the controls were cleared. */
  private focusBefore: string | undefined;
  private isVisible = true;
  /** The width at which the picture was last drawn, in pixels. */
  private width: number;
  private readonly drawSoon = oncePerFrame(() => this.draw());

  /**
   * @param root the figure's element in the page. The site generator has given it data attributes that describe the
   *   figure
   */
  constructor(
    private readonly root: HTMLElement,
    private readonly open: OpenRun,
  ) {
    this.still = root.querySelector<HTMLElement>('.picture')!;
    this.width = this.still.clientWidth;
    this.title = root.dataset['title'] ?? '';
    this.still.after(this.controls);
    this.controls.append(control('▶ Run it', () => void this.start(), 'pause'));
    new IntersectionObserver((entries) => this.changeVisibility(entries.at(-1)!.isIntersecting)).observe(root);
    addEventListener('resize', () => this.picture && this.drawSoon());
    const mayMove = !matchMedia('(prefers-reduced-motion: reduce)').matches;
    if (root.dataset['startsAtOnce'] !== undefined && mayMove) void this.start(true);
  }

  private async start(isScripted = false): Promise<void> {
    const scene = this.root.dataset['simulation']!;
    this.run?.end();
    this.shownButtons = '';
    this.focusBefore = this.focusedButton();
    this.root.classList.add('live');
    this.still.after(this.message);
    this.oldPicture = this.picture;
    this.still.setAttribute('aria-busy', 'true');
    this.controls.textContent = 'Starting …';
    this.run = await this.open(scene, (frame) => this.show(frame));
    this.isPlaying = true;
    this.isHeld = false;
    this.send({ kind: 'start', scene, isScripted });
    if (!this.isVisible) this.send({ kind: 'pause' });
    this.send({ kind: 'speed', factor: SPEEDS[this.speed]! });
  }

  private send(message: ToFigure): void {
    this.run?.send(message);
  }

  private show(frame: Frame): void {
    if (frame.isFirst === true) this.picture = new MovingPicture(Number(this.root.dataset['spanMs']));
    const picture = this.picture!;
    const hasNews = frame.events.length > 0 || frame.now !== picture.now || frame.outcome !== picture.outcome;
    if (frame.isHeld === true) [this.isHeld, this.isPlaying] = [true, false];
    picture.add(frame);
    this.message.textContent = this.isPlaying || this.isHeld ? '' : picture.lastMessage;
    if (hasNews) this.drawSoon();
    const buttons = JSON.stringify([frame.buttons, frame.end, this.isPlaying, this.speed]);
    if (buttons === this.shownButtons) return;
    this.shownButtons = buttons;
    this.showControls(frame);
  }

  private draw(): void {
    if (this.picture !== this.oldPicture) this.still.removeAttribute('aria-busy');
    const { clientWidth, clientHeight, style } = this.still;
    // The picture keeps its greatest height, so that the buttons below it do not jump while the reader aims at them.
    style.minHeight = clientWidth === this.width ? `${clientHeight}px` : '';
    this.width = clientWidth;
    this.still.innerHTML = drawPicture(this.picture!, Math.max(280, clientWidth), this.title);
  }

  private showControls({ buttons, end }: Frame): void {
    const focused = this.focusBefore ?? this.focusedButton();
    this.focusBefore = undefined;
    const own = buttons.filter(({ actor }) => actor === undefined);
    const actors = [...new Set(buttons.flatMap(({ actor }) => actor ?? []))];
    this.controls.replaceChildren(
      row('', [
        ...this.playing(),
        control('Start again', () => void this.start(), 'again'),
        document.createTextNode(end ?? ''),
      ]),
      ...(own.length === 0
        ? []
        : [
            row(
              '',
              own.map((one) => this.buttonOf(one)),
            ),
          ]),
      ...actors.map((actor) =>
        row(
          actor,
          buttons.filter((one) => one.actor === actor).map((one) => this.buttonOf(one)),
        ),
      ),
    );
    // The buttons were recreated, so restore the focus.
    if (focused !== undefined) this.controls.querySelector<HTMLElement>(`[data-id="${CSS.escape(focused)}"]`)?.focus();
  }

  /** The id of the focused element, if it is a button of this figure. */
  private focusedButton(): string | undefined {
    const focused = this.controls.querySelector<HTMLElement>(':focus');
    return focused?.dataset['id'];
  }

  private playing(): readonly Node[] {
    const speed = (change: number): void => {
      this.speed = Math.min(SPEEDS.length - 1, Math.max(0, this.speed + change));
      this.send({ kind: 'speed', factor: SPEEDS[this.speed]! });
    };
    return [
      control(this.isPlaying ? 'Pause' : 'Continue', () => this.setPlaying(!this.isPlaying), 'pause'),
      control('Back', () => this.send({ kind: 'back' }), 'back'),
      control('One event', () => this.step(), 'step'),
      control('Slower', () => speed(-1), 'slower'),
      control('Faster', () => speed(1), 'faster'),
    ];
  }

  /** Creates a button. An unavailable button is not `disabled`, because it would lose the keyboard focus. */
  private buttonOf({ id, label, canPress, isOn }: FrameButton): HTMLElement {
    const press = (): void => {
      if (!canPress) return;
      this.send({ kind: 'press', button: id });
      // Selecting a recording also starts playing it.
      if (isOn !== undefined || this.isHeld) this.setPlaying(true);
    };
    const made = control(label, press, id);
    if (!canPress) made.setAttribute('aria-disabled', 'true');
    if (isOn !== undefined) made.setAttribute('aria-pressed', `${isOn}`);
    return made;
  }

  private setPlaying(isPlaying: boolean): void {
    this.isPlaying = isPlaying;
    this.isHeld = false;
    this.send({ kind: isPlaying ? 'play' : 'pause' });
  }

  private step(): void {
    this.isPlaying = false;
    this.isHeld = false;
    this.send({ kind: 'step' });
  }

  /** Pauses the figure while it is not visible, to save processor time. */
  private changeVisibility(isVisible: boolean): void {
    if (isVisible === this.isVisible) return;
    this.isVisible = isVisible;
    if (this.isPlaying) this.send({ kind: isVisible ? 'play' : 'pause' });
  }
}

function row(name: string, content: readonly Node[]): HTMLElement {
  if (name === '') return element('div', {}, ...content);
  return element('div', { role: 'group', 'aria-label': name }, element('span', {}, name), ...content);
}

/**
 * Creates a button for the figure's controls.
 * @param id stays the same when the controls are recreated, so that the focus can be restored to the corresponding new
 *   button
 */
function control(label: string, press: () => void, id: string): HTMLButtonElement {
  return button(label, { 'data-id': id }, press);
}
