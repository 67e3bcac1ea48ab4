import type { ChoiceBar } from './choice-bar';
import type { Mark } from './marks';
import type { DebuggerPicture } from './picture';
import type { Playback } from './playback';
import type { PageSession } from './session';

/** The keyboard shortcuts of the page. Its help text lists them. */
export class DebuggerKeyboard {
  private readonly actions: Readonly<Record<string, () => void>> = {
    ArrowDown: () => this.choose(1),
    ArrowUp: () => this.choose(-1),
    ArrowLeft: () => this.chooseStore(),
    ArrowRight: () => this.choose(0),
    Enter: () => this.bar.confirm(),
    Backspace: () => this.session.back(),
    ' ': () => this.playback.toggle(),
    t: () => document.getElementById('timeline')!.click(),
    n: () => this.session.forward(),
    Home: () => this.session.go(() => 0),
    End: () => this.session.go(() => this.session.branch.steps),
    '[': () => this.jump(-1),
    ']': () => this.jump(1),
    Escape: () => this.session.searcher.stop(),
    s: () => document.getElementById('save')!.click(),
    '?': () => document.getElementById('help')!.click(),
  };

  constructor(
    private readonly session: PageSession,
    private readonly bar: ChoiceBar,
    private readonly picture: DebuggerPicture,
    private readonly playback: Playback,
    private readonly marks: () => readonly Mark[],
  ) {
    document.addEventListener('keydown', (event) => this.handle(event));
  }

  private handle(event: KeyboardEvent): void {
    if (event.ctrlKey || event.metaKey || event.altKey || document.querySelector('dialog[open]') !== null) return;
    // The story hides the run, so a key must not change the run.
    if (!document.getElementById('story')!.hidden || this.session.moment === undefined) return;
    const { target, key } = event;
    const isControl =
      target instanceof Element && target.closest('input, select, summary, [role="tab"], [role="tabpanel"]') !== null;
    // In a form control, these keys keep their usual meaning.
    if (isControl && (/^(Arrow|Home|End|Enter)/.test(key) || key === ' ')) return;
    if ((key === 'Enter' || key === ' ') && target instanceof HTMLButtonElement) return;
    if (key !== 'Tab' && key !== 'Shift') this.chooseFocused();
    const tab = /^[1-9]$/.test(key)
      ? document.querySelectorAll<HTMLElement>('[role="tab"]')[Number(key) - 1]
      : undefined;
    const action = tab === undefined ? this.actions[key] : () => tab.click();
    if (action !== undefined) action();
    else if (!this.bar.press(key)) return;
    if (key !== ' ') this.playback.pause();
    event.preventDefault();
  }

  /** A key acts on the event or the store that Tab has reached. */
  private chooseFocused(): void {
    const { pending, store } = (document.activeElement as HTMLElement).dataset;
    const id = pending ?? store;
    if (id !== undefined && id !== this.session.chosen?.id)
      this.session.choose({ kind: pending === undefined ? 'store' : 'event', id });
  }

  /**
   * Selects the previous or next pending event in the picture. If a store is selected instead of an event, selects that
   * store's first pending event.
   */
  private choose(direction: 1 | 0 | -1): void {
    const { session } = this;
    const events = this.picture.events;
    const { chosen } = session;
    const here = events.findIndex(({ id, actor }) => (chosen?.kind === 'event' ? id : actor) === chosen?.id);
    const to = events[Math.min(events.length - 1, Math.max(0, here + (chosen?.kind === 'event' ? direction : 0)))];
    if (to !== undefined) session.choose({ kind: 'event', id: to.id });
    this.picture.focus();
  }

  private chooseStore(): void {
    const { session } = this;
    const { moment, chosenEvent, chosen } = session;
    const stores = moment.stores.map(({ actor }) => actor);
    const own = stores.find((actor) => actor === chosenEvent?.actor || actor === chosenEvent?.from);
    // If a store is already selected, the key selects the next store.
    const next = stores[(stores.indexOf(chosen?.id ?? '') + 1) % stores.length];
    const store = own ?? next;
    if (store !== undefined) session.choose({ kind: 'store', id: store });
    this.picture.focus();
  }

  private jump(direction: 1 | -1): void {
    const { step } = this.session;
    const marks = this.marks();
    const to = direction === 1 ? marks.find((mark) => mark.step > step) : marks.findLast((mark) => mark.step < step);
    if (to !== undefined) this.session.go(() => to.step);
  }
}
