import { byId, element } from '#browser/report/element';
import type { Activity } from '#operations/cluster/status-page/activity-log';

import { setText } from './keyed-list';
import type { Rates } from './rates';

const SHOWN_MS = 120_000;

/**
 * The activities that are marked in the chart, because they explain changes of the rate. Elections are too frequent to
 * mark.
 */
const MARKED: readonly string[] = ['killed', 'ended', 'paused', 'resumed', 'started'];

const [WIDTH, HEIGHT, TOP] = [1000, 100, 2];

/** A chart of the request rate over the last two minutes. */
export class RateChart {
  private rates: Rates[] = [];
  private readonly svg = document.createElementNS('http://www.w3.org/2000/svg', 'svg');
  private readonly most = element('p', { class: 'most' });
  private readonly legend = element('p', { class: 'marks', hidden: '' }, '┆ a store stops or starts');
  private readonly end = element('p', { class: 'to' }, 'now');

  constructor() {
    this.svg.setAttribute('viewBox', `0 0 ${WIDTH} ${HEIGHT}`);
    this.svg.setAttribute('preserveAspectRatio', 'none');
    this.svg.setAttribute('aria-hidden', 'true');
    byId('rates').append(
      this.svg,
      this.most,
      this.legend,
      element('p', { class: 'from' }, '2 minutes earlier'),
      this.end,
    );
  }

  show(latest: Rates, activities: readonly Activity[]): void {
    this.rates = [...this.rates.filter((rates) => rates !== latest && latest.at - rates.at <= SHOWN_MS), latest];
    const most = roundUp(Math.max(10, ...this.rates.map(({ requests }) => requests)));
    const x = (at: number): number => WIDTH * (1 - (latest.at - at) / SHOWN_MS);
    const points = this.rates
      .map(({ at, requests }) => `${x(at)},${HEIGHT - (requests / most) * (HEIGHT - TOP)}`)
      .join(' ');
    const marks = activities.filter(({ kind, at }) => MARKED.includes(kind) && at >= this.rates[0]!.at);
    this.svg.replaceChildren(
      shape('polygon', { class: 'area', points: `${x(this.rates[0]!.at)},${HEIGHT} ${points} ${WIDTH},${HEIGHT}` }),
      shape('polyline', { class: 'line', points }),
      ...marks.map(({ kind, at }) => shape('line', { class: `mark ${kind}`, x1: x(at), x2: x(at), y1: 0, y2: HEIGHT })),
    );
    this.legend.hidden = marks.length === 0;
    setText(this.most, `${most.toLocaleString('en')} per second`);
    setText(byId('rate'), `${Math.round(latest.requests).toLocaleString('en')} now`);
    setText(this.end, 'now');
  }

  /** Says that the chart has ended at this time of day. It begins again, because the rates since then are unknown. */
  showEnd(time: string): void {
    this.rates = [];
    setText(this.end, time);
    setText(byId('rate'), '');
  }
}

/** Rounds up to 1, 2 or 5 times a power of ten. */
function roundUp(value: number): number {
  const power = 10 ** Math.floor(Math.log10(value));
  return power * [1, 2, 5, 10].find((factor) => factor * power >= value)!;
}

function shape(name: string, attributes: Readonly<Record<string, string | number>>): SVGElement {
  const made = document.createElementNS('http://www.w3.org/2000/svg', name);
  for (const [key, value] of Object.entries(attributes)) made.setAttribute(key, String(value));
  return made;
}
