import { onStoryEvent } from '#browser/report/controls';
import { byId } from '#browser/report/element';
import type { Explained } from '#cli/debug/messages';
import { renderView } from '#harness/report/html/render-view';

import { focusOn } from './focus';
import type { PageSession } from './session';

/** The story of the current branch's failure. While it is shown, it takes the place of the run and its controls. */
export class StoryView {
  private readonly section = byId('story');
  private drawn: Explained | undefined;

  constructor(private readonly session: PageSession) {
    byId('to-story').addEventListener('click', () => {
      this.show(true);
      byId('to-run').focus({ preventScroll: true });
    });
    byId('to-run').addEventListener('click', () => this.show(false));
    onStoryEvent(this.section, (position) => {
      this.show(false);
      session.go(() => position);
    });
  }

  show(isShown: boolean): void {
    const hadFocus = this.section.contains(document.activeElement);
    this.section.hidden = !isShown;
    if (hadFocus && !isShown) focusOn(byId('picture'));
  }

  /** See `DebuggedRun.notes`. */
  showOrigin(notes: readonly string[]): void {
    byId('origin').textContent = notes.join(' ');
    byId('origin').hidden = notes.length === 0;
  }

  draw(): void {
    const { explained } = this.session.branch;
    byId('to-story').hidden = explained === undefined;
    if (explained === undefined || explained === this.drawn) return;
    this.drawn = explained;
    byId('story-steps').innerHTML = renderView(explained.view);
  }
}
