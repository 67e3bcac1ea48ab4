import { FigureClock, LEAD_SECONDS } from '#browser/figures/clock';
import type { Frame, FrameButton, ToFigure } from '#browser/figures/messages';

import { type Recording, unpack } from './pack';

const FRAME_MS = 33;

/** Plays recorded runs. It has the same interface as a live run in a worker, but its buttons select a recording. */
export class RecordedRun {
  private readonly clock: FigureClock;
  private frames: readonly Frame[] = [];
  /** The number of frames that were sent to the page. */
  private shown = 0;
  private run = 0;
  private readonly timer = setInterval(() => this.showNews(), FRAME_MS);

  constructor(
    private readonly recording: Recording,
    private readonly show: (frame: Frame) => void,
  ) {
    this.clock = new FigureClock(recording.speed);
  }

  send(message: ToFigure): void {
    if (message.kind === 'start') this.select(this.run);
    else if (message.kind === 'press') this.select(Number(message.button));
    else if (message.kind === 'speed') this.clock.setSpeed(message.factor);
    else if (message.kind === 'drawn') this.clock.setDrawn(message.now);
    else if (message.kind === 'back') this.continueFrom(this.clock.before(this.now));
    else if (message.kind === 'step') this.step();
    else this.clock[message.kind]();
  }

  end(): void {
    clearInterval(this.timer);
  }

  /** The playback time. The clock itself keeps running past the end of the recording. */
  private get now(): number {
    return Math.min(this.clock.now, this.frames.at(-1)!.now);
  }

  private select(run: number): void {
    this.run = run;
    this.frames = unpack(this.recording.runs[run]!.rows, this.recording.words);
    const firstPress = this.frames.find(({ presses }) => presses.length > 0)?.now ?? 0;
    this.continueFrom(this.clock.before(firstPress, LEAD_SECONDS));
  }

  private continueFrom(at: number): void {
    this.clock.set(at);
    this.shown = 0;
    this.showNews(true);
  }

  private step(): void {
    this.clock.pause();
    const next = this.frames.slice(this.shown).find(({ events }) => events.length > 0);
    if (next !== undefined) this.clock.set(next.now);
  }

  private showNews(isFirst = false): void {
    const { now } = this;
    const count = this.frames.findIndex((frame) => frame.now > now);
    const news = this.frames.slice(this.shown, count < 0 ? undefined : count);
    this.shown += news.length;
    const last = this.frames[this.shown - 1];
    this.show({
      isFirst,
      now,
      events: news.flatMap(({ events }) => events),
      presses: news.flatMap(({ presses }) => presses),
      boxes: last?.boxes ?? {},
      tableTitle: last?.tableTitle ?? '',
      outcome: last?.outcome ?? '',
      buttons: this.buttons(),
      end: this.shown === this.frames.length ? 'The end of the recording.' : undefined,
    });
  }

  private buttons(): readonly FrameButton[] {
    const { runs } = this.recording;
    if (runs.length === 1) return [];
    return runs.map(({ label }, i) => ({ id: `${i}`, label, actor: undefined, canPress: true, isOn: i === this.run }));
  }
}
