import type { PendingEvent } from '#cli/debug/messages';
import { button, byId, element } from '#browser/report/element';
import { isClientActor } from '#harness/report/model/event-data';
import { actorsOf } from '#harness/report/report-events';
import { SIMULATION_ACTOR } from '#harness/trace/vocabulary';

import { familyOf } from './family';
import { drawHistory } from './history';
import { type Geometry, type Lane, Lanes, type Place, TEST_LANE } from './lanes';
import type { PageSession } from './session';
import { StoresView } from './stores/stores-view';
import { type Recent, recentSteps } from './window';

/**
 * The normal width of a step's column, in pixels. At the beginning of a run there are only a few columns, so they are
 * widened, up to `COLUMN_MAX`.
 */
const COLUMN = 30;
const COLUMN_MAX = 60;
/**
 * At most this many clients are drawn above the stores. With more, clients go below, so that the stores stay visible.
 */
const CLIENTS_ABOVE_MAX = 5;

/**
 * The debugger's picture. It shows the stores, with the pending events in a list. On request, it shows the timeline
 * instead: recent steps on the left, and pending events on the right, each in the lane where it will happen.
 */
export class DebuggerPicture {
  private readonly lanes = new Lanes();
  private readonly stores: StoresView;
  private readonly toggle = byId<HTMLButtonElement>('timeline');
  private wantsTimeline = false;
  /** The pending events, from the top. */
  events: readonly PendingEvent[] = [];
  private readonly seen = new Set<string>();
  /** The trace that was last scanned for actors. */
  private read: unknown;

  constructor(
    private readonly root: HTMLElement,
    private readonly session: PageSession,
    redraw: () => void,
  ) {
    this.stores = new StoresView(session, redraw);
    this.toggle.addEventListener('click', () => {
      this.wantsTimeline = !this.wantsTimeline;
      redraw();
    });
  }

  /** @returns the last steps, for use by other parts of the page */
  draw(): Recent {
    // A test that only calls functions has no stores to draw.
    this.toggle.disabled = this.session.moment.stores.length === 0;
    const isTimeline = this.wantsTimeline || this.toggle.disabled;
    const hadFocus = document.activeElement?.matches('.happen, .actor');
    this.toggle.ariaPressed = String(isTimeline);
    this.root.hidden = !isTimeline;
    for (const id of ['stores', 'log-tools', 'pending']) byId(id).hidden = isTimeline;
    (isTimeline ? byId('pending-events') : this.root).replaceChildren();
    const recent = isTimeline ? this.drawTimeline() : this.drawStores();
    if (hadFocus) this.focus();
    return recent;
  }

  private drawStores(): Recent {
    const { moment, branch } = this.session;
    const actors = this.actors();
    this.stores.draw(actors);
    this.events = moment.pending;
    const items = moment.pending.map((event) => {
      const { from, actor } = event;
      return this.event(event, `${from === undefined ? '' : `${from} → `}${actor}: `);
    });
    byId('pending-events').replaceChildren(...items);
    return recentSteps(branch.trace, moment.step, { columns: 1, actors });
  }

  private drawTimeline(): Recent {
    const { root, session } = this;
    const { moment, branch, chosen } = session;
    const actors = this.actors();
    const size = { width: Math.max(320, root.clientWidth), height: root.parentElement!.clientHeight - root.offsetTop };
    const geometry = this.lanes.place([...actors, TEST_LANE], moment.pending, size);
    const past = geometry.now - geometry.left;
    const recent = recentSteps(branch.trace, moment.step, {
      columns: Math.max(3, Math.floor(past / COLUMN) - 1),
      actors,
    });
    const column = Math.min(COLUMN_MAX, past / (recent.steps.length + 1));
    const drawn = document.createElement('template');
    drawn.innerHTML = drawHistory(recent, { ...geometry, column }, chosen);
    this.events = geometry.places.map(({ event }) => event);
    this.replace(geometry, drawn.content);
    return recent;
  }

  private replace({ height, lanes, places }: Geometry, drawn: Node): void {
    const { root } = this;
    root.style.height = `${height}px`;
    root.replaceChildren(drawn, ...lanes.map((lane) => this.name(lane)), ...places.map((place) => this.placed(place)));
  }

  /** Moves the keyboard focus to the selected element. */
  focus(): void {
    const chosen = [...document.querySelectorAll<HTMLElement>('.event.chosen .happen, .actor[aria-current="true"]')];
    const visible = chosen.find(({ offsetParent }) => offsetParent !== null);
    visible?.focus({ preventScroll: true });
    visible?.scrollIntoView({ block: 'nearest' });
  }

  /** All actors that were seen in any branch, so that a lane never disappears. */
  private actors(): readonly string[] {
    const { branch, moment } = this.session;
    const { trace } = branch;
    for (let i = trace === this.read ? trace.length : 0; i < trace.length; i++) this.seen.add(trace[i]!.actor);
    this.read = trace;
    for (const { actor } of moment.stores) this.seen.add(actor);
    for (const { kind, actor, from = actor } of moment.pending) if (kind !== 'test') this.seen.add(actor).add(from);
    this.seen.delete(SIMULATION_ACTOR);
    const actors = actorsOf([...this.seen].map((actor) => ({ at: 0, actor, kind: 'start' as const, data: {} })));
    const clients = actors.filter(isClientActor);
    return clients.length <= CLIENTS_ABOVE_MAX
      ? actors
      : [...actors.filter((actor) => !isClientActor(actor)), ...clients];
  }

  private name({ actor, top }: Lane): HTMLElement {
    const { session } = this;
    const isChosen = session.chosen?.kind === 'store' && session.chosen.id === actor;
    const made = button(actor, { class: 'actor', 'data-store': actor, 'aria-current': `${isChosen}` }, () =>
      session.choose({ kind: 'store', id: actor }),
    );
    made.disabled = !session.moment.stores.some((store) => store.actor === actor);
    made.style.top = `${top + 7}px`;
    return made;
  }

  private placed({ event, left, top, width, isSmall }: Place): HTMLElement {
    const made = this.event(event, event.from === undefined ? '' : `${event.from}: `, isSmall);
    Object.assign(made.style, { left: `${left}px`, top: `${top}px`, width: `${width}px` });
    return made;
  }

  /** @param where the text before the event's summary */
  private event(event: PendingEvent, where: string, isSmall = false): HTMLElement {
    const { session } = this;
    const { id, at, behind } = event;
    const isChosen = session.chosen?.kind === 'event' && session.chosen.id === id;
    const isFirst = session.moment.pending[0] === event;
    const later = Math.max(0, at - session.moment.at) / 1000;
    const text = `${where}${event.summary}${behind > 0 ? ` (+${behind})` : ''}`;
    const happen = button('', { class: 'happen', 'data-pending': id, title: text }, () =>
      session.take(event.offers[0]!),
    );
    happen.append(
      element('span', { class: 'what-text' }, isSmall ? 'timer' : text),
      element(
        'span',
        { class: isFirst ? 'first' : 'time' },
        isFirst ? 'next' : `+${later < 10 ? later.toFixed(1) : Math.round(later)} ms`,
      ),
    );
    const choose = (): void => session.choose({ kind: 'event', id });
    const more = button('⋯', { class: 'more', 'aria-label': `Other choices: ${text}`, tabindex: '-1' }, choose);
    return element(
      'div',
      { class: `event ${familyOf(event)}${isChosen ? ' chosen' : ''}` },
      happen,
      event.offers.length > 1 ? more : undefined,
    );
  }
}
