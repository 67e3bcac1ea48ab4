import type { Frame, FrameButton, ToFigure } from '#browser/figures/messages';
import { drawPicture } from '#browser/figures/picture/draw';
import { MovingPicture } from '#browser/figures/picture/moving-picture';
import { element } from '#browser/report/element';
import { oncePerFrame } from '#browser/report/once-per-frame';

import { type Control, type ControlRow, Controls } from './controls';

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
  private readonly controls = new Controls();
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
  /** The button that had the focus before the controls were cleared. */
  private focusBefore: HTMLElement | null = null;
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
    this.still.after(this.controls.root);
    this.controls.show([
      { id: 'playback', controls: [{ id: 'pause', label: '▶ Run it', press: () => void this.start() }] },
    ]);
    new IntersectionObserver((entries) => this.changeVisibility(entries.at(-1)!.isIntersecting)).observe(root);
    addEventListener('resize', () => this.picture && this.drawSoon());
    const mayMove = !matchMedia('(prefers-reduced-motion: reduce)').matches;
    if (root.dataset['startsAtOnce'] !== undefined && mayMove) void this.start(true);
  }

  private async start(isScripted = false): Promise<void> {
    const scene = this.root.dataset['simulation']!;
    this.run?.end();
    this.focusBefore = this.controls.root.querySelector(':focus');
    this.root.classList.add('live');
    this.still.after(this.message);
    this.oldPicture = this.picture;
    this.still.setAttribute('aria-busy', 'true');
    this.controls.show([{ id: 'playback', controls: [], note: 'Starting …' }]);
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
    this.controls.show(this.rows(frame));
    this.focusBefore?.focus();
    this.focusBefore = null;
  }

  private draw(): void {
    if (this.picture !== this.oldPicture) this.still.removeAttribute('aria-busy');
    const { clientWidth, clientHeight, style } = this.still;
    // The picture keeps its greatest height, so that the buttons below it do not jump while the reader aims at them.
    style.minHeight = clientWidth === this.width ? `${clientHeight}px` : '';
    this.width = clientWidth;
    this.still.innerHTML = drawPicture(this.picture!, Math.max(280, clientWidth), this.title);
    this.send({ kind: 'drawn', now: this.picture!.now });
  }

  private rows({ buttons, end }: Frame): readonly ControlRow[] {
    const controlsFor = (actor: string | undefined): readonly Control[] =>
      buttons.filter((one) => one.actor === actor).map((one) => ({ ...one, press: () => this.press(one) }));
    const actors = [...new Set(buttons.flatMap(({ actor }) => actor ?? []))];
    return [
      { id: 'playback', controls: this.playback(), note: end },
      { id: 'scene', controls: controlsFor(undefined) },
      ...actors.map((actor) => ({ id: actor, name: actor, controls: controlsFor(actor) })),
    ].filter(({ controls }) => controls.length > 0);
  }

  private playback(): readonly Control[] {
    const speed = (change: number): void => {
      this.speed = Math.min(SPEEDS.length - 1, Math.max(0, this.speed + change));
      this.send({ kind: 'speed', factor: SPEEDS[this.speed]! });
    };
    return [
      { id: 'pause', label: this.isPlaying ? 'Pause' : 'Continue', press: () => this.setPlaying(!this.isPlaying) },
      { id: 'back', label: 'Back', press: () => this.send({ kind: 'back' }) },
      { id: 'step', label: 'One event', press: () => this.step() },
      { id: 'slower', label: 'Slower', press: () => speed(-1) },
      { id: 'faster', label: 'Faster', press: () => speed(1) },
      { id: 'again', label: 'Start again', press: () => void this.start() },
    ];
  }

  private press({ id, isOn }: FrameButton): void {
    this.send({ kind: 'press', button: id });
    // Selecting a recording also starts playing it.
    if (isOn !== undefined || this.isHeld) this.setPlaying(true);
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
