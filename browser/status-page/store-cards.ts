import { button, byId, element } from '#browser/report/element';
import type { PageState, ProcessState } from '#operations/cluster/status-page/page-state';
import type { RegionStatus, StoreStatus } from '#server/supervisor/cluster-status';

import { type ItemView, KeyedList, setText } from './keyed-list';
import type { StoreRates } from './rates';

interface Card {
  readonly store: StoreStatus;
  readonly isScheduler: boolean;
  readonly process: ProcessState | undefined;
  readonly rates: StoreRates | undefined;
  /**
   * The number of log entries by which the store lags behind the leaders of its regions; `undefined` if one of these
   * leaders does not know the store's progress.
   */
  readonly lag: number | undefined;
}

export type Change = (storeId: number, action: string) => Promise<void>;

/** One card per store, with its statistics and the buttons that inject faults. */
export class StoreCards {
  private readonly list: KeyedList<Card>;

  constructor(change: Change) {
    this.list = new KeyedList(
      byId('stores'),
      ({ store }) => store.id,
      ({ store }) => cardView(store.id, change),
    );
  }

  show({ cluster, processes }: PageState, rates: ReadonlyMap<number, StoreRates>): void {
    const present = cluster.stores.filter(({ state }) => state !== 'tombstone');
    this.list.show(
      present.map((store) => ({
        store,
        isScheduler: cluster.scheduler === store.id,
        process: processes[store.id],
        rates: rates.get(store.id),
        lag: lagOf(store.id, cluster.regions),
      })),
    );
  }
}

function lagOf(storeId: number, regions: readonly RegionStatus[]): number | undefined {
  const followed = regions.filter(({ stores, leader }) => stores.includes(storeId) && leader !== storeId);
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
  const named = (label: string, action: () => string): HTMLButtonElement =>
    button(label, { 'aria-label': `${label} store ${storeId}` }, () => void press(action)());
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
    const { store, process, rates } = card;
    isPaused = store.process !== null && process?.answers === false;
    const isSilent = isPaused || store.heardBy !== undefined;
    node.className = `store ${isSilent ? 'paused' : store.state}`;
    setText(badge, isSilent ? 'does not answer' : store.state);
    scheduler.hidden = !card.isScheduler;
    [
      store.regions,
      store.leaders,
      card.lag ?? '–',
      rates === undefined ? '–' : Math.round(rates.requests),
      rates === undefined ? '–' : `${Math.round(rates.cpu * 100)} %`,
      process === undefined ? '–' : `${Math.round(process.memoryBytes / 2 ** 20)} MiB`,
    ].forEach((value, i) => setText(values[i]!, value.toLocaleString('en')));
    setText(pause, isPaused ? 'Resume' : 'Pause');
    pause.setAttribute('aria-label', `${isPaused ? 'Resume' : 'Pause'} store ${storeId}`);
    kill.disabled = pause.disabled = isBusy || store.process === null;
    restart.disabled = isBusy;
  };
  return { node, show };
}
