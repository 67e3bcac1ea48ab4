import { escapeMarkup } from '#harness/report/html/escape';

import type { Box } from '#browser/figures/scene';

import { type Call, type Flight, MICROSECONDS_PER_MILLISECOND, type MovingPicture, type Span } from './moving-picture';
import { fit, textWidth } from './text-width';

const LANE_HEIGHT = { store: 74, other: 40 } as const;
const BAND_HEIGHT = 22;
const BOX_HEIGHT = 17;
/** The height of the area for the time axis and the reader's button presses, in pixels. */
const TOP = 38;
/** Pixels for the names of the actors. */
const GUTTER = 68;
/**
 * The height of a call's bar, in pixels. The call's text is drawn above the bar, because it may be longer than the bar.
 */
const CALL_HEIGHT = 7;
/** The width of bold text relative to normal text. */
const BOLD = 1.12;
/** The number of colours for boxes in the style sheet. */
const COLORS = 6;

/**
 * If a picture is narrower than this many pixels, it shows a proportionally shorter time span, but at least the
 * fraction `SMALL_SPAN` of the full span.
 */
const WHOLE_SPAN_WIDTH = 600;
const SMALL_SPAN = 0.55;

/** The possible intervals between labels of the time axis, in microseconds. */
const TIME_STEPS = [50, 100, 200, 500, 1_000].map((milliseconds) => milliseconds * MICROSECONDS_PER_MILLISECOND);

interface Lane {
  readonly actor: string;
  readonly top: number;
  readonly height: number;
  readonly bandTop: number;
  readonly middle: number;
}

/** The picture as the text of an SVG element, `width` pixels wide. Time goes to the right, as in a report. */
export function drawPicture(picture: MovingPicture, width: number, title: string): string {
  const lanes = lanesOf(picture.actors);
  const height = Math.max(120, (lanes.at(-1)?.top ?? 0) + (lanes.at(-1)?.height ?? 0) + 4);
  const span = picture.span * Math.min(1, Math.max(SMALL_SPAN, width / WHOLE_SPAN_WIDTH));
  const x = (at: number): number => round(GUTTER + (1 - (picture.now - at) / span) * (width - GUTTER - 4));
  const inside = new Drawing(picture, lanes, x, { width, height, span });
  return (
    `<svg xmlns="http://www.w3.org/2000/svg" class="moving-picture" viewBox="0 0 ${width} ${height}" ` +
    `width="${width}" height="${height}" role="img" aria-label="${escapeMarkup(title)}">${inside.draw()}</svg>`
  );
}

function lanesOf(actors: readonly string[]): readonly Lane[] {
  let top = TOP;
  return actors.map((actor) => {
    const height = actor.startsWith('store') ? LANE_HEIGHT.store : LANE_HEIGHT.other;
    const bandTop = top + 7;
    const lane = { actor, top, height, bandTop, middle: bandTop + BAND_HEIGHT / 2 };
    top += height;
    return lane;
  });
}

class Drawing {
  private readonly width: number;
  private readonly height: number;
  /** The virtual time that is drawn, in microseconds. */
  private readonly span: number;
  private readonly byActor: ReadonlyMap<string, Lane>;

  constructor(
    private readonly picture: MovingPicture,
    private readonly lanes: readonly Lane[],
    private readonly x: (at: number) => number,
    { width, height, span }: { width: number; height: number; span: number },
  ) {
    [this.width, this.height, this.span] = [width, height, span];
    this.byActor = new Map(lanes.map((lane) => [lane.actor, lane]));
  }

  draw(): string {
    const { spans, flights, calls } = this.picture;
    return [
      ...this.axis(),
      ...this.lanes.map((lane) => this.background(lane)),
      ...[...flights.values()].map((flight) => this.flight(flight)),
      ...this.lanes.flatMap((lane) => (spans.get(lane.actor) ?? []).map((span) => this.role(lane, span))),
      ...[...calls.values()].map((call) => this.call(call, this.roomOf(call))),
      ...this.presses(),
      ...this.lanes.map((lane) => this.boxes(lane)),
      // Draw the names last, so that they cover everything that is older than the visible time span.
      ...this.lanes.map((lane) => this.name(lane)),
    ].join('');
  }

  /** Draws the time axis: grid lines with their virtual time, spaced so that the labels fit. */
  private axis(): readonly string[] {
    const { now } = this.picture;
    const { span } = this;
    const from = now - span;
    const room = (this.width - GUTTER) / span;
    const step = TIME_STEPS.find((candidate) => candidate * room > 70) ?? span;
    const lines: string[] = [];
    for (let at = Math.max(0, Math.ceil(from / step)) * step; at <= now; at += step) {
      const left = this.x(at);
      const isInside = left > GUTTER && left < this.width - 48;
      if (isInside)
        lines.push(
          `<path class="time" d="M${left} 4V${this.height}"/><text class="more" x="${left + 3}" ` +
            `y="13">${at / MICROSECONDS_PER_MILLISECOND} ms</text>`,
        );
    }
    return lines;
  }

  /** Draws the reader's button presses, above the stores. */
  private presses(): readonly string[] {
    const presses = this.picture.presses.filter(({ at }) => this.x(at) >= GUTTER);
    const lefts = presses.map(({ at }) => this.x(at));
    return presses.map(({ actor, label }, i) => {
      const left = lefts[i]!;
      const text = actor === undefined ? label : `${label}: ${actor}`;
      // A new button press appears at the right edge of the picture, where its label has no room. So the label of the
      // first visible press may be drawn to the left of that press's line.
      const room = (lefts[i + 1] ?? this.width) - left - 6;
      const before = left - (lefts[i - 1] ?? GUTTER) - 6;
      const isLeft = i === 0 && room < textWidth(text) * BOLD && before > room;
      const place = isLeft ? `text-anchor="end" x="${left - 4}"` : `x="${left + 4}"`;
      return (
        `<path class="press" d="M${left} 20V${this.height}"/><text class="pressed" ${place} ` +
        `y="31">${escapeMarkup(fit(text, (isLeft ? before : room) / BOLD))}</text>`
      );
    });
  }

  private background({ top, height }: Lane): string {
    return `<path class="lane" d="M0 ${top + height}H${this.width}"/>`;
  }

  private name({ actor, top, height, middle }: Lane): string {
    return (
      `<rect class="gutter" x="0" y="${top}" width="${GUTTER - 2}" height="${height - 1}"/><text class="name" ` +
      `x="2" y="${middle + 4}">${escapeMarkup(actor)}</text>`
    );
  }

  private role({ bandTop }: Lane, { from, to, role, term }: Span): string {
    const left = Math.max(GUTTER, this.x(from));
    const wide = round(this.x(to ?? this.picture.now) - left);
    if (wide <= 0) return '';
    const label = role === 'down' ? 'down' : role === 'up' ? '' : `${role}, term ${term}`;
    const shown = [label, `${role} ${term}`, `${term}`].find((text) => textWidth(text) * BOLD < wide - 10) ?? '';
    const text = role === 'up' ? '' : `<text class="on-${role}" x="${left + 6}" y="${bandTop + 15}">${shown}</text>`;
    return `<rect class="${role}" x="${left}" y="${bandTop}" width="${wide}" height="${BAND_HEIGHT}" rx="3"/>${text}`;
  }

  /** The distance in pixels from the start of a call to the start of the same client's next call. */
  private roomOf({ actor, from }: Call): number {
    const later = [...this.picture.calls.values()]
      .filter((call) => call.actor === actor && call.from > from)
      .map((call) => call.from);
    return (later.length === 0 ? this.width : this.x(Math.min(...later))) - Math.max(GUTTER, this.x(from));
  }

  private call({ actor, what, from, to, result, outcome }: Call, room: number): string {
    const lane = this.byActor.get(actor);
    if (lane === undefined) return '';
    const left = Math.max(GUTTER, this.x(from));
    const wide = Math.max(3, round(this.x(to ?? this.picture.now) - left));
    const told = what.replaceAll('"', '').replace(/ \(transaction \d+\)/, '');
    const whole = outcome === '' ? told : `${told} → ${shortResult(outcome, result)}`;
    const text = textWidth(whole) <= room - 4 ? whole : told;
    const bar =
      `<rect class="call ${outcome}" x="${left}" y="${lane.bandTop + BAND_HEIGHT - CALL_HEIGHT}" width="${wide}" ` +
      `height="${CALL_HEIGHT}" rx="2"/>`;
    return `${bar}<text class="told" x="${left}" y="${lane.bandTop + 11}">${escapeMarkup(fit(text, room - 4))}</text>`;
  }

  /** Draws a message as a line from the sender's lane toward the receiver's, as far as the message has travelled. */
  private flight({ from, to, family, label, sentAt, endAt, isLost }: Flight): string {
    const [start, end] = [this.byActor.get(from), this.byActor.get(to)];
    if (start === undefined || end === undefined) return '';
    const isDown = end.top > start.top;
    const begin = isDown ? start.bandTop + BAND_HEIGHT : start.bandTop;
    const goal = isDown ? end.bandTop : end.bandTop + BAND_HEIGHT;
    // The arrival time of a message in flight is unknown, so its line ends halfway until it arrives.
    const reach = endAt === undefined || isLost ? begin + (goal - begin) / 2 : goal;
    const [left, right] = [this.x(sentAt), this.x(endAt ?? this.picture.now)];
    if (right < GUTTER) return '';
    const line =
      `<path class="message ${classOf(family)}" d="M${left} ${begin}L${right} ` +
      `${round(reach)}"><title>${escapeMarkup(label)}</title></path>`;
    const head = isLost
      ? `<path class="lost" d="M${right - 4} ${round(reach) - 4}l8 8m0-8l-8 8"/>`
      : `<circle class="head ${classOf(family)}" cx="${right}" cy="${round(reach)}" ` +
        `r="${endAt === undefined ? 4 : 2.5}"/>`;
    return line + head;
  }

  /** Draws as many of an actor's latest boxes as fit, aligned to the right. */
  private boxes({ actor, bandTop }: Lane): string {
    const boxes = this.picture.boxes[actor] ?? [];
    const top = bandTop + BAND_HEIGHT + 6;
    const drawn: string[] = [];
    let right = this.width - 4;
    for (const box of [...boxes].reverse()) {
      const wide = Math.max(16, Math.round(textWidth(box.text)) + 7);
      if (right - wide < GUTTER + 14) {
        drawn.push(`<text class="more" x="${right - 12}" y="${top + 12}">…</text>`);
        break;
      }
      drawn.push(drawBox(box, { left: right - wide, top, wide }));
      right -= wide + 3;
    }
    // An opaque background hides the message lines behind the boxes.
    const plate =
      `<rect class="gutter" x="${right}" y="${top - 2}" width="${this.width - right}" ` +
      `height="${BOX_HEIGHT + 4}"/>`;
    return boxes.length === 0 ? '' : plate + drawn.reverse().join('');
  }
}

/**
 * Shortens the result of a client's call for display. It omits timestamps and long answers, such as those to
 * administrative requests, which would not help the reader.
 */
function shortResult(outcome: string, result: string): string {
  if (result.endsWith('the client crashed')) return 'crashed';
  if (outcome !== 'answered') return outcome;
  if (result.startsWith('committed')) return 'committed';
  return result === '' || result.length > 40 || result.startsWith('read at') ? 'ok' : result;
}

function drawBox(
  { text, color, state }: Box,
  { left, top, wide }: { left: number; top: number; wide: number },
): string {
  const box =
    `<rect class="box color-${color % COLORS} ${state ?? ''}" x="${left}" y="${top}" width="${wide}" ` +
    `height="${BOX_HEIGHT}" rx="3"/>`;
  return `${box}<text class="in-box" x="${left + wide / 2}" y="${top + 12.5}">${escapeMarkup(text)}</text>`;
}

const FAMILIES = new Set(['append', 'vote', 'heartbeat', 'snapshot', 'operations']);

function classOf(family: string): string {
  return FAMILIES.has(family) ? family : 'other';
}

function round(value: number): number {
  return Math.round(value * 10) / 10;
}
