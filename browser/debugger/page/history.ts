import { fit, textWidth } from '#browser/debugger/page/text-width';
import { colorOfRole } from '#browser/report/palette';
import { type ActorTimeline, type TimelineSpan, peerExists } from '#harness/report/model/actor-timelines';
import { isEndOfRun } from '#harness/report/model/event-data';
import { shortLabel, type Transmission } from '#harness/report/model/messages';
import { describeOperation, type ObservedOperation } from '#harness/report/model/operations';
import { STEP_LENGTH } from '#harness/report/model/step-axis';
import { escapeMarkup } from '#harness/report/story/html/escape';

import { classOfMessage, familyOf } from './family';
import type { Geometry, Lane } from './lanes';
import type { Choice } from './session';
import type { Recent } from './window';

interface Scene extends Geometry {
  /** The width of one step's column, in pixels. */
  readonly column: number;
}

/** The row of one region in a store's lane. */
interface Row {
  readonly top: number;
  readonly height: number;
  readonly region: number | undefined;
}

const BAND_TOP = 8;
const BAND = 20;
const EVENT_MIDDLE = 11;

/** Draws the recent past as SVG markup: the lanes with the stores' roles, the messages, and the clients' calls. */
export function drawHistory(recent: Recent, geometry: Scene, chosen: Choice | undefined): string {
  return (
    `<svg xmlns="http://www.w3.org/2000/svg" width="${geometry.width}" height="${geometry.height}" ` +
    `aria-hidden="true">${new HistoryPicture(recent, geometry, chosen).draw()}</svg>`
  );
}

class HistoryPicture {
  private readonly lanes: ReadonlyMap<string, Lane>;

  constructor(
    private readonly recent: Recent,
    private readonly geometry: Scene,
    private readonly chosen: Choice | undefined,
  ) {
    this.lanes = new Map(geometry.lanes.map((lane) => [lane.actor, lane]));
  }

  /** The order matters, because later shapes cover earlier ones. */
  draw(): string {
    const { lanes, now, height, width } = this.geometry;
    const { transmissions, timelines, operations } = this.recent.run;
    const edges = lanes.map(({ top }) => `<path class="edge" d="M0 ${top}H${width}"/>`);
    const present = `<path class="now" d="M${now} 4V${height}"/>`;
    const messages = transmissions.filter(({ end }) => end !== 'in flight').map((one) => this.message(one));
    const bands = [...timelines].flatMap(([actor, ofActor]) => this.band(actor, ofActor));
    const calls = operations.map((operation) => this.call(operation));
    const layers = [this.stripes(), this.axis(), edges, present, messages, this.waiting(), bands, calls, this.marks()];
    return layers.flat().join('');
  }

  /** Draws a background behind every second lane. */
  private stripes(): readonly string[] {
    const { lanes, width } = this.geometry;
    const striped = lanes.filter((_, i) => i % 2 === 1);
    return striped.map(
      ({ top, height }) => `<rect class="stripe" x="0" y="${top}" width="${width}" height="${height}"/>`,
    );
  }

  /**
   * The x coordinate of the centre of the column for position `at`. Events that precede the first column are placed at
   * the left edge. The last column ends at the line that marks the present.
   */
  private x(at: number): number {
    const { now, column, left } = this.geometry;
    const place = at / STEP_LENGTH;
    return place === 0 ? left : Math.max(left, now - (this.recent.steps.length - place + 0.5) * column);
  }

  private axis(): string {
    const { column, height } = this.geometry;
    const { steps, times } = this.recent;
    const last = this.x(steps.length * STEP_LENGTH);
    const current =
      steps.length === 0
        ? ''
        : `<rect class="current" x="${last - column / 2}" y="18" width="${column}" height="${height - 18}"/>`;
    const labels = times.map((time, i) =>
      (steps.length - 1 - i) % 3 === 1
        ? `<text x="${this.x((i + 1) * STEP_LENGTH)}" y="14" text-anchor="middle">${time}</text>`
        : '',
    );
    return current + labels.join('');
  }

  /** Draws the band that shows a store's role. With several regions, each region has a thin row. */
  private band(actor: string, timelines: readonly ActorTimeline[]): readonly string[] {
    const lane = this.lanes.get(actor);
    if (lane === undefined) return [];
    const height = BAND / timelines.length;
    return timelines.flatMap((timeline, row) =>
      stretchesOf(timeline.spans.filter((span) => peerExists(timeline, span))).map((span) =>
        this.role(span, { top: lane.top + BAND_TOP + row * height, height, region: timeline.region }),
      ),
    );
  }

  private role({ condition, status, from, to }: TimelineSpan, { top, height, region }: Row): string {
    const left = this.x(from);
    const wide = (to === this.recent.run.endOfRun ? this.geometry.now : this.x(to)) - left;
    if (wide <= 0 || condition === 'not started') return '';
    const isUp = condition === 'up';
    const color = isUp ? colorOfRole(status.role) : 'down';
    const label = labelOf({ condition, status });
    const labels = isUp ? [label, `${status.role ?? ''}`, `${status.term ?? ''}`] : [condition];
    const text = height < BAND ? '' : (labels.find((one) => textWidth(one) * 1.12 < wide - 8) ?? '');
    const title = `<title>${escapeMarkup(region === undefined ? label : `region ${region}: ${label}`)}</title>`;
    const band =
      `<rect class="${color}" x="${left}" y="${top}" width="${wide - 1}" ` +
      `height="${Math.max(1, height - (height < BAND ? 1 : 0))}" rx="${height < BAND ? 1 : 3}">${title}</rect>`;
    return `${band}<text class="on-${color}" x="${left + 6}" y="${top + 14}">${escapeMarkup(text)}</text>`;
  }

  private message({
    message: { from, to, family, sentAt, type, summary, content },
    end,
    endAt,
    endActor,
  }: Transmission): string {
    const [start, goal] = [this.lanes.get(from), this.lanes.get(to)];
    if (start === undefined || goal === undefined || endAt === 0) return '';
    const isDown = goal.top > start.top;
    const [x1, x2] = [this.x(sentAt), this.x(endAt)];
    const [y1, y2] = [edge(start, isDown), edge(goal, !isDown)];
    const isLost = end === 'dropped';
    const reach = isLost ? (endActor === from ? y1 + (y2 - y1) * 0.25 : y1 + (y2 - y1) * 0.8) : y2;
    const title = `<title>${escapeMarkup(`${from} → ${to}: ${shortLabel({ type, summary, content })}`)}</title>`;
    const head = isLost
      ? `<path class="lost" d="M${x2 - 4} ${reach - 4}l8 8m0-8l-8 8"/>`
      : `<path class="message ${classOfMessage(from, to, family)}" d="M${x2 - 3} ` +
        `${reach + (isDown ? -6 : 6)}L${x2} ${reach}L${x2 + 3} ${reach + (isDown ? -6 : 6)}"/>`;
    return (
      `<path class="message ${classOfMessage(from, to, family)}" d="M${x1} ${y1}L${x2} ` +
      `${reach}">${title}</path>${head}`
    );
  }

  /** Draws each message in flight as a line to the pending event that delivers it. */
  private waiting(): readonly string[] {
    const { places, now } = this.geometry;
    return places.map(({ event, left, top }) => {
      const [start, goal] = [this.lanes.get(event.from ?? ''), this.lanes.get(event.actor)];
      // A refused or broken connection is no message that a node has sent.
      if (start === undefined || goal === undefined || event.messages?.length === 0) return '';
      const sentAt = this.recent.run.messages.get(event.messages?.[0] ?? NaN)?.sentAt ?? 0;
      const isChosen = this.chosen?.kind === 'event' && this.chosen.id === event.id;
      const begin = edge(start, goal.top > start.top);
      return (
        `<path class="message waiting ${familyOf(event)}${isChosen ? ' chosen' : ''}" d="M${this.x(sentAt)} ` +
        `${begin}L${now} ${top + EVENT_MIDDLE}H${left}"/>`
      );
    });
  }

  private call(operation: ObservedOperation): string {
    const { actor, invokedAt, returnedAt, illegal, outcome } = operation;
    const lane = this.lanes.get(actor);
    if (lane === undefined) return '';
    const left = this.x(invokedAt);
    const right = outcome === 'open' ? this.geometry.now : this.x(returnedAt);
    if (right <= this.geometry.left) return '';
    const y = lane.top + BAND_TOP;
    const next = this.recent.run.operations
      .filter((other) => other.actor === actor && other.invokedAt > invokedAt)
      .map((other) => this.x(other.invokedAt));
    const whole = describeOperation(operation);
    const text = fit(whole.replaceAll('"', ''), Math.min(this.geometry.now, ...next) - left - 8);
    return (
      `<rect class="call${illegal ? ' illegal' : ''}" x="${left}" y="${y}" width="${Math.max(4, right - left)}" ` +
      `height="${BAND}" rx="3"><title>${escapeMarkup(whole)}</title></rect><text class="label" x="${left + 5}" ` +
      `y="${y + 14}">${escapeMarkup(text)}</text>`
    );
  }

  /** Draws the mark for the end of the run. */
  private marks(): readonly string[] {
    const { events } = this.recent.run.report;
    const end = events.findLast(isEndOfRun);
    if (end === undefined) return [];
    const left = this.geometry.now + 18;
    const text = fit(`The run ends here: ${end.data.property ?? end.kind}`, this.geometry.width - left);
    return [`<text class="end" x="${left}" y="15">${escapeMarkup(text)}</text>`];
  }
}

/** The y coordinate at which messages start and end: just below or above the lane's band. */
function edge({ top }: Lane, isBelow: boolean): number {
  return isBelow ? top + BAND_TOP + BAND : top + BAND_TOP;
}

/** Merges adjacent spans that differ only in fields that the band does not show. */
function stretchesOf(spans: readonly TimelineSpan[]): readonly TimelineSpan[] {
  const stretches: TimelineSpan[] = [];
  for (const span of spans) {
    const last = stretches.at(-1);
    if (last !== undefined && labelOf(last) === labelOf(span))
      stretches[stretches.length - 1] = { ...last, to: span.to };
    else stretches.push(span);
  }
  return stretches;
}

function labelOf({ condition, status: { role, term } }: Pick<TimelineSpan, 'condition' | 'status'>): string {
  if (condition !== 'up') return condition;
  return `${role ?? 'up'}${term === undefined ? '' : `, term ${term}`}`;
}
