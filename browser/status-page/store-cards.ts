import { button, byId, element } from '#browser/report/element';
import type { PageState, ProcessState } from '#operations/cluster/status-page/page-state';
import type { RegionStatus, StoreStatus } from '#server/supervisor/cluster-status';
import type { StoreCondition } from '#server/supervisor/health';

import { type ItemView, isOff, KeyedList, setOff, setText } from './keyed-list';
import type { StoreRates } from './rates';

interface Card {
  readonly store: StoreStatus;
  /** `unknown` if the cluster does not answer. */
  readonly condition: StoreCondition | 'unknown';
  readonly isScheduler: boolean;
  readonly knowsRegions: boolean;
  readonly process: ProcessState | undefined;
  readonly rates: StoreRates | undefined;
  /**
   * The number of log entries by which the store lags behind the leaders of its regions; `undefined` if one of these
   * leaders does not know the store's progress.
   */
  readonly lag: number | undefined;
}

/** The CSS class of a card. */
const LOOKS: Readonly<Record<Card['condition'], string>> = {
  up: 'up',
  starting: 'busy',
  'catching up': 'busy',
  leaving: 'leaving',
  stalled: 'paused',
  'does not answer': 'paused',
  unreachable: 'paused',
  down: 'down',
  tombstone: 'down',
  unknown: 'unknown',
};

export type Change = (storeId: number, action: string) => Promise<void>;

/** One card per store, with its statistics and the buttons that inject faults. */
export class StoreCards {
  private readonly list: KeyedList<Card>;
  private cards: readonly Card[] = [];

  constructor(change: Change) {
    this.list = new KeyedList(
      byId('stores'),
      ({ store }) => store.id,
      ({ store }) => cardView(store.id, change),
    );
  }

  show({ cluster, health, processes }: PageState, rates: ReadonlyMap<number, StoreRates>): void {
    const present = cluster.stores.filter(({ state }) => state !== 'tombstone');
    this.cards = present.map((store) => ({
      store,
      condition: health.stores[store.id]!,
      isScheduler: cluster.scheduler === store.id,
      knowsRegions: cluster.regions.length > 0,
      // The measurements of a silent store come from its last answer.
      process: store.answers ? processes[store.id] : undefined,
      rates: store.answers ? rates.get(store.id) : undefined,
      lag: lagOf(store.id, cluster.regions),
    }));
    this.list.show(this.cards);
  }

  showUnknown(): void {
    const unknown = { isScheduler: false, knowsRegions: false, process: undefined, rates: undefined, lag: undefined };
    this.list.show(this.cards.map(({ store }) => ({ store, condition: 'unknown', ...unknown })));
  }
}

function lagOf(storeId: number, regions: readonly RegionStatus[]): number | undefined {
  const followed = regions.filter(({ stores, leader }) => stores.includes(storeId) && leader !== storeId);
  if (regions.length === 0 || followed.some(({ leader }) => leader === null)) return undefined;
  const lags = followed.map(({ lag }) => lag.find((known) => known.storeId === storeId)?.entries);
  return lags.reduce((sum, entries) => (sum === undefined || entries === undefined ? undefined : sum + entries), 0);
}

function cardView(storeId: number, change: Change): ItemView<Card> {
  const badge = element('span', { class: 'badge state' });
  const scheduler = element('span', { class: 'badge' }, 'scheduler');
  const names = ['Regions', 'Regions it leads', 'Entries behind', 'Requests/s', 'CPU', 'Memory'];
  const values = names.map(() => element('dd'));
  const figures = names.map((name, i) => element('div', {}, element('dt', {}, name), values[i]));
  let [isPaused, isBusy, last] = [false, false, undefined as Card | undefined];
  const press = (action: () => string) => async (): Promise<void> => {
    isBusy = true;
    show(last!);
    await change(storeId, action());
    isBusy = false;
    show(last!);
  };
  const named = (label: string, action: () => string): HTMLButtonElement => {
    const made = button(label, { 'aria-label': `${label} store ${storeId}` }, () => {
      if (!isOff(made)) void press(action)();
    });
    return made;
  };
  const kill = named('Kill', () => 'kill');
  const pause = named('Pause', () => (isPaused ? 'resume' : 'pause'));
  const restart = named('Restart', () => 'restart');
  const node = element(
    'article',
    {},
    element('h3', {}, `Store ${storeId}`, badge, scheduler),
    element('dl', {}, ...figures),
    element('div', { class: 'buttons' }, kill, pause, restart),
  );
  const show = (card: Card): void => {
    last = card;
    const { store, condition, process, rates } = card;
    isPaused = condition === 'does not answer';
    node.className = `store ${LOOKS[condition]}`;
    setText(badge, condition);
    scheduler.hidden = !card.isScheduler;
    [
      card.knowsRegions ? store.regions : '–',
      card.knowsRegions ? store.leaders : '–',
      card.lag ?? '–',
      rates === undefined ? '–' : Math.round(rates.requests),
      rates === undefined ? '–' : `${Math.round(rates.cpu * 100)} %`,
      process === undefined ? '–' : `${Math.round(process.memoryBytes / 2 ** 20)} MiB`,
    ].forEach((value, i) => setText(values[i]!, value.toLocaleString('en')));
    setText(pause, isPaused ? 'Resume' : 'Pause');
    pause.setAttribute('aria-label', `${isPaused ? 'Resume' : 'Pause'} store ${storeId}`);
    const mustWait = isBusy || condition === 'unknown' || condition === 'starting';
    for (const each of [kill, pause]) setOff(each, mustWait || store.process === null);
    setOff(restart, mustWait);
  };
  return { node, show };
}
