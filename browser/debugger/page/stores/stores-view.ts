import { byId, element } from '#browser/report/element';
import type { Moment, PeerState } from '#cli/debug/messages';
import { regionFacts } from '#harness/report/story/boxes';
import { renderScene } from '#harness/report/story/html/render-story';
import { ACTORS_MAX } from '#harness/report/story/story';

import { withFailedKeyFirst } from '../failed-key';
import { momentStory } from './moment-story';
import type { PageSession } from '../session';
import { CELLS_MAX, type LogWindow, lastIndex } from './store-boxes';

/** The main view: the clients, the stores and their logs after the last event, drawn like a figure of a lesson. */
export class StoresView {
  private readonly figure = byId('stores');
  private readonly stage = byId('stage');
  private readonly regions = byId<HTMLSelectElement>('region');
  private region: number | undefined;
  /** How many of the newest indexes the user has scrolled past. */
  private skipped = 0;

  constructor(
    private readonly session: PageSession,
    redraw: () => void,
  ) {
    const scroll = (indexes: number): void => {
      this.skipped += indexes;
      redraw();
    };
    byId('earlier').addEventListener('click', () => scroll(CELLS_MAX - 1));
    byId('later').addEventListener('click', () => scroll(1 - CELLS_MAX));
    this.regions.addEventListener('change', () => scroll(-this.skipped));
  }

  /** @param actors the names of all actors of the run */
  draw(actors: readonly string[]): void {
    const { moment, branch } = this.session;
    const window = this.logWindow();
    const stores = withFailedKeyFirst(moment.stores, branch.explained);
    const story = momentStory({ moment: { ...moment, stores }, trace: branch.trace, actors, window });
    const machines = story.actors.filter(({ kind }) => kind === 'machine');
    const size = Math.min(ACTORS_MAX, machines.length);
    this.figure.className = `story-figure story-machines-${size}${window === undefined ? '' : ' story-numbered'}`;
    this.figure.style.setProperty('--machines', String(machines.length));
    // A box must be wide enough for the longest word of a name.
    const words = machines.flatMap(({ name }) => name.split(' '));
    this.figure.style.setProperty('--letters', String(Math.max(0, ...words.map(({ length }) => length))));
    this.stage.innerHTML = renderScene(story, 0, 'figure');
    // A long text is cut off, so it is repeated as a tooltip.
    for (const text of this.stage.querySelectorAll<HTMLElement>('.story-cell, .story-lane p'))
      text.title = text.textContent;
    const names = [...story.actors.filter(({ kind }) => kind === 'client'), ...machines].map(({ name }) => name);
    this.stage.querySelectorAll<HTMLElement>('.story-actor').forEach((box, i) => this.makeSelectable(box, names[i]!));
  }

  /** A click anywhere in a store's box selects the store. Its name becomes a button, for the keyboard. */
  private makeSelectable(box: HTMLElement, actor: string): void {
    const { session } = this;
    if (!session.moment.stores.some((store) => store.actor === actor)) return;
    const current = `${session.chosenStore?.actor === actor}`;
    const attributes = { type: 'button', class: 'actor', 'data-store': actor, 'aria-current': current };
    box.querySelector('b')!.replaceChildren(element('button', attributes, actor));
    box.addEventListener('click', () => session.choose({ kind: 'store', id: actor }));
  }

  /** Chooses the region and the indexes to show, and updates their controls. `undefined` if the run has no Raft. */
  private logWindow(): LogWindow | undefined {
    const { moment } = this.session;
    const all = moment.stores.flatMap(({ peers }) => peers);
    const picked = this.regions.value === '' ? undefined : Number(this.regions.value);
    const candidates = [picked, changedRegion(moment), this.region, all[0]?.region];
    const region = candidates.find((one) => all.some((peer) => peer.region === one));
    if (region !== this.region) this.skipped = 0;
    this.region = region;
    this.showRegions(all);
    const peers = all.filter((peer) => peer.region === region);
    const last = Math.max(0, ...peers.map(lastIndex));
    const first = Math.min(last, ...peers.flatMap(({ snapshot, log }) => (snapshot ?? log[0])?.index ?? []));
    const hidden = Math.max(0, last - first + 1 - CELLS_MAX);
    this.skipped = Math.max(0, Math.min(hidden, this.skipped));
    byId('log-pages').hidden = hidden === 0;
    byId('earlier').ariaDisabled = String(this.skipped === hidden);
    byId('later').ariaDisabled = String(this.skipped === 0);
    return region === undefined ? undefined : { region, last: last - this.skipped };
  }

  private showRegions(peers: readonly PeerState[]): void {
    const { regions } = this;
    const { value } = regions;
    // After a split, some peers still have the old range. A leader's is the one that counts, so it comes last.
    const ordered = [...peers, ...peers.filter(({ fields }) => fields['role'] === 'leader')];
    const ranges = [...new Map(ordered.map(({ region, range }) => [region, range]))].sort(([a], [b]) => a - b);
    const options = ranges.map(([region, range]) => {
      const keys = range && regionFacts({ ...range, name: '', tint: 1, facts: [] })[0]!.text;
      return element('option', { value: String(region) }, `Region ${region}${keys ? `: ${keys}` : ''}`);
    });
    const follow = value === '' ? `Region ${this.region}, which changed last` : 'The region that changed last';
    regions.hidden = options.length < 2;
    regions.replaceChildren(element('option', { value: '' }, follow), ...options);
    regions.value = options.some((option) => option.value === value) ? value : '';
  }
}

/** A region in which the last event has changed a role, a term, a commit index or the length of a log. */
function changedRegion({ stores, before }: Moment): number | undefined {
  const summary = (peer: PeerState | undefined): string =>
    String(peer && [peer.fields['role'], peer.fields['term'], peer.fields['commit'], lastIndex(peer)]);
  return before.flatMap(({ actor, peers: old }) => {
    const peers = stores.find((store) => store.actor === actor)?.peers ?? [];
    return peers.filter((peer) => summary(peer) !== summary(old.find(({ region }) => region === peer.region)));
  })[0]?.region;
}
