import { byId, element } from '#browser/report/element';
import type { Activity } from '#operations/cluster/status-page/activity-log';
import type { PageState } from '#operations/cluster/status-page/page-state';
import type { ClusterHealth } from '#server/supervisor/health';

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

type Tone = 'good' | 'neutral' | 'bad';

const TONES: Readonly<Record<ClusterHealth['verdict'], Tone>> = {
  healthy: 'good',
  starting: 'neutral',
  'catching up': 'neutral',
  degraded: 'bad',
  stalled: 'bad',
  unavailable: 'bad',
  'all stores down': 'bad',
  stopped: 'bad',
};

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
  /** When the values on the page were true. */
  private shownAt: number | undefined;
  private looks = 0;

  start(): void {
    document.addEventListener('visibilitychange', () => void this.look());
    void this.look();
  }

  private async look(): Promise<void> {
    window.clearTimeout(this.timer);
    const look = ++this.looks;
    if (document.hidden) return this.showUnknown('Connecting …', 'neutral');
    const state = await this.connection.state().catch((error: Error) => error);
    // A later look has begun, so this answer may be older than what the page shows.
    if (look !== this.looks) return;
    this.timer = window.setTimeout(() => void this.look(), INTERVAL_MS);
    if (state instanceof Error) this.showUnknown(state.message, 'bad');
    else if (state.health.verdict === 'stopped') this.showUnknown(state.headline, 'bad');
    else this.show(state);
  }

  /** Marks the values as old, turns the buttons off, and removes the advice, which may no longer work. */
  private showUnknown(headline: string, tone: Tone): void {
    showHealth(headline, tone);
    this.last = this.rates = undefined;
    this.stores.showUnknown();
    this.load.showUnknown();
    byId('warnings').hidden = byId('problem').hidden = true;
    if (this.shownAt === undefined) return;
    const time = timeOfDay(this.shownAt);
    this.chart.showEnd(time);
    document.body.classList.add('outdated');
    setText(byId('outdated'), `Everything below is out of date: it shows the cluster at ${time}.`);
    byId('outdated').hidden = false;
  }

  private show(state: PageState): void {
    if (this.last === undefined || state.at - this.last.at >= RATE_MS) {
      if (this.last !== undefined) this.rates = ratesBetween(this.last, state);
      this.last = state;
    }
    this.shownAt = state.at;
    document.body.classList.remove('outdated');
    byId('outdated').hidden = true;
    this.stores.show(state, this.rates?.stores ?? new Map());
    this.regions.show(state);
    this.load.show(state.load);
    if (this.rates !== undefined) this.chart.show(this.rates, state.activities);
    this.activities.show(state.activities.toReversed());
    const warnings = [...state.advice, ...state.cluster.warnings];
    setText(byId('warnings'), warnings.join('\n'));
    byId('warnings').hidden = warnings.length === 0;
    showHealth(state.headline, TONES[state.health.verdict]);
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

function showHealth(text: string, tone: Tone): void {
  setText(byId('health'), text);
  byId('health').className = tone;
}

function timeOfDay(at: number): string {
  return new Date(at).toLocaleTimeString('en-GB');
}

function activityView({ at, kind }: Activity): { node: HTMLElement; show: (activity: Activity) => void } {
  const text = element('span');
  const node = element('p', { class: kind }, element('time', {}, timeOfDay(at)), text);
  return { node, show: (activity) => setText(text, activity.text) };
}

new StatusPage().start();
