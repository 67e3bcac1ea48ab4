import type { LinkState, Offer, PendingEvent, StoreState } from '#cli/debug/messages';
import { button, element } from '#browser/report/element';
import type { Decision } from '#harness/simulation/decisions/decision';

import type { PageSession } from './session';

/** The keyboard shortcuts for decisions about the selected event or store. */
const KEYS: Readonly<Partial<Record<Decision['do'], string>>> = {
  run: '⏎',
  drop: 'x',
  duplicate: 'd',
  delay: 'l',
  crash: 'c',
  restart: 'r',
  pause: 'p',
  resume: 'p',
  heal: 'h',
  isolate: 'i',
  rejoin: 'i',
};

function keyOf(decision: Decision): string | undefined {
  return decision.do === 'crash' && decision.unsynced === 'kept' ? 'C' : KEYS[decision.do];
}

/**
 * The bar at the bottom of the page. It shows the selected event or store, and what the user can do with it.
 */
export class ChoiceBar {
  constructor(
    private readonly root: HTMLElement,
    private readonly session: PageSession,
  ) {}

  draw(): void {
    const { session } = this;
    const { chosenEvent: event, chosenStore: store, moment } = session;
    const content =
      event !== undefined
        ? this.event(event)
        : store !== undefined && moment.end === undefined
          ? this.store(store)
          : this.atEnd();
    const heal = moment.offers.map((offer) => this.offer(offer));
    const limit = moment.limit === undefined ? [] : [element('span', { class: 'muted' }, moment.limit)];
    this.root.replaceChildren(...content, ...(heal.length === 0 ? [] : [group('', heal)]), ...limit);
  }

  /**
   * Runs the action of a key for the selected event or store.
   * @returns whether the key has an action
   */
  press(key: string): boolean {
    const { chosenStore } = this.session;
    if (chosenStore !== undefined && key === 'u') this.session.until({ kind: 'actor', actor: chosenStore.actor });
    else if (chosenStore !== undefined && this.canElect(chosenStore) && /^e$/i.test(key))
      this.session.elect(chosenStore.actor, key === 'E' ? 'leader' : 'candidate');
    else return this.pressOffer(key);
    return true;
  }

  private pressOffer(key: string): boolean {
    const { chosenEvent, chosenStore, moment } = this.session;
    const offers = [...(chosenEvent?.offers ?? chosenStore?.offers ?? []), ...moment.offers].filter(
      ({ decision }) => keyOf(decision) === key,
    );
    const offer = offers.find(({ whyNot }) => whyNot === undefined) ?? offers[0];
    if (offer !== undefined) this.session.take(offer);
    return offer !== undefined;
  }

  /** Handles Enter: runs the default action (the first offer) of the selected event. */
  confirm(): void {
    const offer = this.session.chosenEvent?.offers[0];
    if (offer !== undefined) this.session.take(offer);
  }

  private event(event: PendingEvent): HTMLElement[] {
    const { from, actor, kind } = event;
    const route = kind === 'message' ? `${from} → ${actor}` : kind === 'test' ? 'test' : actor;
    // Next and Play run any event, so only a message, which can have several fates, needs buttons.
    const offers = kind === 'message' ? event.offers.map((offer) => this.offer(offer)) : [];
    return [
      element('span', { class: 'about' }, element('strong', {}, route), ` ${event.summary}`),
      ...(offers.length === 0 ? [] : [group('', offers)]),
    ];
  }

  /** Whether the store has a peer that does not lead its region. A leader of an old term only believes that it does. */
  private canElect({ condition, peers }: StoreState): boolean {
    const { moment, actor } = this.session;
    // An election disturbs a group as a fault does, so it needs a test that has faults to heal.
    if (actor !== 'store' || condition !== 'running' || !moment.allowed.has('heal')) return false;
    const all = moment.stores.flatMap((store) => store.peers);
    return peers.some(({ region, fields: { role, term } }) => {
      const isDeposed = all.some((other) => other.region === region && Number(other.fields['term']) > Number(term));
      return role !== undefined && (role !== 'leader' || isDeposed);
    });
  }

  private store(store: StoreState): HTMLElement[] {
    const { session } = this;
    const { actor, condition, offers } = store;
    const until = button('Run until it acts ', {}, () => session.until({ kind: 'actor', actor }));
    until.append(element('kbd', {}, 'u'));
    const elections = (['candidate', 'leader'] as const).map((role) => {
      const title = `The timers of the other stores are late, until ${actor} is ${role}`;
      const made = button(role === 'leader' ? 'Make it leader ' : 'Start an election ', { title }, () =>
        session.elect(actor, role),
      );
      made.append(element('kbd', {}, role === 'leader' ? 'E' : 'e'));
      return made;
    });
    const links = session.moment.links.filter(({ from, to }) => from === actor || to === actor);
    const linkButtons = links.flatMap((link) => this.link(link, actor));
    return [
      element('span', { class: 'about' }, element('strong', {}, actor), ` is ${condition}`),
      group('', [until, ...(this.canElect(store) ? elections : []), ...offers.map((offer) => this.offer(offer))]),
      ...(linkButtons.length === 0 ? [] : [group('cut', linkButtons)]),
    ];
  }

  /** The arrow button for one direction of a link. It appears pressed while the link is cut. */
  private link({ from, to, isCut, offers }: LinkState, actor: string): HTMLElement[] {
    return offers.map((offer) => {
      const title = `${offer.label}: messages from ${from} to ${to}`;
      const attributes = { title, 'aria-label': title, 'aria-pressed': `${isCut}` };
      return button(from === actor ? `→ ${to}` : `← ${from}`, attributes, () => this.session.take(offer));
    });
  }

  private atEnd(): HTMLElement[] {
    const { end } = this.session.moment;
    const text =
      end === undefined
        ? 'Nothing is left to happen.'
        : `The run ends here: ${end.verdict}${end.property === '' ? '' : `, ${end.property}`}.`;
    return [element('span', { class: 'about' }, `${text} Go back to see what led to it, or to decide something else.`)];
  }

  /**
   * The button for an offer (an action that the user can choose). If the action is not possible now, a click shows the
   * reason.
   */
  private offer(offer: Offer): HTMLButtonElement {
    const made = button(
      `${offer.label} `,
      offer.whyNot === undefined ? {} : { 'aria-disabled': 'true', title: offer.whyNot },
      () => this.session.take(offer),
    );
    const key = keyOf(offer.decision);
    if (key !== undefined && offer.whyNot === undefined) made.append(element('kbd', {}, key));
    return made;
  }
}

function group(label: string, content: readonly HTMLElement[]): HTMLElement {
  return element('span', { class: 'group' }, label === '' ? undefined : label, ...content);
}
