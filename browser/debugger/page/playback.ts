import { byId } from '#browser/report/element';

import type { PageSession } from './session';
import { isRoutineStep } from './trace-steps';

/** How long each event is shown at normal speed. */
const EVENT_MS = 700;

/** The button Play and its speed. The run continues by itself until it ends, or until the user does something else. */
export class Playback {
  private readonly button = byId('play');
  private readonly speed = byId<HTMLSelectElement>('speed');
  private playing: AbortController | undefined;

  constructor(private readonly session: PageSession) {
    this.button.addEventListener('click', () => this.toggle());
    // Pause before the click is complete, because the next event would replace the element under the pointer.
    document.addEventListener('pointerdown', ({ target }) => {
      const control = (target as Element).closest('button, input, select, summary, .story-actor');
      if (control !== null && control !== this.button && control !== this.speed) this.pause();
    });
  }

  toggle(): void {
    if (this.playing !== undefined) return this.pause();
    this.playing = new AbortController();
    this.button.textContent = 'Pause';
    void this.play(this.playing.signal);
  }

  pause(): void {
    this.playing?.abort();
    this.playing = undefined;
    this.button.textContent = 'Play';
  }

  private async play(signal: AbortSignal): Promise<void> {
    const { session } = this;
    session.searcher.stop();
    await session.settled;
    // At the end of a run, Play starts again, as in a video player.
    if (session.moment.end !== undefined) session.go(() => 0);
    await session.settled;
    while (!signal.aborted) {
      const { step } = session;
      session.forward();
      await session.settled;
      if (signal.aborted) return;
      if (session.step === step || session.moment.end !== undefined) return this.pause();
      const milliseconds = isRoutineStep(session.branch.trace, session.step) ? 0 : EVENT_MS / Number(this.speed.value);
      await new Promise((resolve) => setTimeout(resolve, milliseconds));
    }
  }
}
