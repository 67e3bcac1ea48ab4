import { byId, element } from '#browser/report/element';
import type { Activity } from '#operations/cluster/status-page/activity-log';
import type { PageState } from '#operations/cluster/status-page/page-state';
import { quantity } from '#kit/quantity';

import { ClusterConnection } from './connection';
import { KeyedList, setText } from './keyed-list';
import { LoadButton } from './load-button';
import { RateChart } from './rate-chart';
import { type Rates, ratesBetween } from './rates';
import { RegionMap } from './region-map';
import { StoreCards } from './store-cards';

const INTERVAL_MS = 1_000;

/** The minimum interval for computing a rate. Shorter intervals are too noisy. */
const RATE_MS = 500;

/** Polls the state of the cluster while the page is visible, and shows it. */
class StatusPage {
  private readonly connection = new ClusterConnection();
  private readonly stores = new StoreCards((storeId, action) => this.change(`/stores/${storeId}/${action}`));
  private readonly load = new LoadButton((action) => this.change(`/load/${action}`));
  private readonly regions = new RegionMap();
  private readonly chart = new RateChart();
  private readonly activities = new KeyedList<Activity>(byId('activities'), ({ id }) => id, activityView);
  private last: PageState | undefined;
  private rates: Rates | undefined;
  private timer: number | undefined;

  start(): void {
    document.addEventListener('visibilitychange', () => void this.look());
    void this.look();
  }

  private async look(): Promise<void> {
    window.clearTimeout(this.timer);
    this.timer = undefined;
    if (document.hidden) return;
    try {
      this.show(await this.connection.state());
    } catch (error) {
      showHealth((error as Error).message, false);
    }
    window.clearTimeout(this.timer);
    this.timer = window.setTimeout(() => void this.look(), INTERVAL_MS);
  }

  private show(state: PageState): void {
    if (this.last === undefined || state.at - this.last.at >= RATE_MS) {
      if (this.last !== undefined) this.rates = ratesBetween(this.last, state);
      this.last = state;
    }
    this.stores.show(state, this.rates?.stores ?? new Map());
    this.regions.show(state);
    this.load.show(state.load);
    if (this.rates !== undefined) this.chart.show(this.rates, state.activities);
    this.activities.show(state.activities.toReversed());
    const { regions } = state.cluster;
    const warnings = [...state.advice, ...state.cluster.warnings];
    setText(byId('warnings'), warnings.join('\n'));
    byId('warnings').hidden = warnings.length === 0;
    const leaderless = regions.filter(({ leader }) => leader === null).length;
    if (leaderless === 0) showHealth(`${quantity(regions.length, 'region')}, each with a leader`, true);
    else
      showHealth(
        `${leaderless} of ${quantity(regions.length, 'region')} without a leader: requests for their keys wait`,
        false,
      );
  }

  private async change(path: string): Promise<void> {
    const problem = byId('problem');
    problem.hidden = true;
    try {
      await this.connection.change(path);
      await this.look();
    } catch (error) {
      problem.textContent = (error as Error).message;
      problem.hidden = false;
    }
  }
}

function showHealth(text: string, isGood: boolean): void {
  setText(byId('health'), text);
  byId('health').classList.toggle('bad', !isGood);
}

function activityView({ at, kind }: Activity): { node: HTMLElement; show: (activity: Activity) => void } {
  const text = element('span');
  const node = element('p', { class: kind }, element('time', {}, new Date(at).toLocaleTimeString('en-GB')), text);
  return { node, show: (activity) => setText(text, activity.text) };
}

new StatusPage().start();
