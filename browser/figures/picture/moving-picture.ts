import type { Frame, FrameButton, Press } from '#browser/figures/messages';
import type { Box } from '#browser/figures/scene';
import { actorsOf } from '#harness/report/report-events';
import type { ReportEvent } from '#harness/report/report-data';
import { messageFamily } from '#harness/trace/vocabulary';

/** A copy of the simulation's constant, because a page does not load the simulation. */
export const MICROSECONDS_PER_MILLISECOND = 1000;

/** The window grows to at most this many times its normal length, to keep a button press in view. */
const SPANS_MAX = 4;

/** An interval in which an actor's state is constant: the same role and term, or down. */
export interface Span {
  readonly from: number;
  /** The end of the interval; `undefined` while it lasts. */
  to: number | undefined;
  readonly role: 'leader' | 'candidate' | 'follower' | 'down' | 'up';
  readonly term: number | undefined;
}

/** A message that is in flight, has arrived, or was lost. */
export interface Flight {
  readonly from: string;
  readonly to: string;
  readonly family: string;
  /** What the message says. */
  readonly label: string;
  readonly sentAt: number;
  /** When the message arrived or was lost; `undefined` while it is in flight. */
  endAt: number | undefined;
  isLost: boolean;
}

/** An operation of a client. */
export interface Call {
  readonly actor: string;
  /** The number of the operation among those of its client. */
  readonly number: number;
  readonly what: string;
  readonly from: number;
  to: number | undefined;
  result: string;
  outcome: string;
}

/** The contents of a figure: a sliding window over a continuing run. Events that leave the window are discarded. */
export class MovingPicture {
  now = 0;
  actors: readonly string[] = [];
  boxes: Readonly<Record<string, readonly Box[]>> = {};
  tableTitle = '';
  outcome = '';
  buttons: readonly FrameButton[] = [];
  end: string | undefined;
  readonly spans = new Map<string, Span[]>();
  readonly flights = new Map<number, Flight>();
  readonly calls = new Map<string, Call>();
  /** Describes the latest message event, for readers who step through a run. */
  lastMessage = '';
  /** The reader's button presses. */
  presses: readonly Press[] = [];

  /** The normal length of the visible time span, in virtual microseconds. */
  readonly span: number;

  constructor(spanMs: number) {
    this.span = spanMs * MICROSECONDS_PER_MILLISECOND;
  }

  add({ now, events, presses, boxes, tableTitle, outcome, buttons, end }: Frame): void {
    this.now = now;
    this.boxes = boxes;
    this.tableTitle = tableTitle;
    this.outcome = outcome;
    this.buttons = buttons;
    this.end = end;
    this.presses = [...this.presses, ...presses].filter(({ at }) => at >= now - SPANS_MAX * this.span);
    for (const event of events) this.addEvent(event);
    const found = actorsOf(events).filter((actor) => !this.actors.includes(actor));
    if (found.length > 0) this.actors = sorted([...this.actors, ...found]);
    this.forget();
  }

  /** The start of the window. It is before the recent button presses, so that a cause stays in view with its effect. */
  get from(): number {
    const beforePress = (this.presses[0]?.at ?? Infinity) - this.span / 10;
    return Math.max(0, Math.min(this.now - this.span, beforePress));
  }

  private addEvent({ at, actor, kind, data }: ReportEvent): void {
    const text = (name: string): string => String(data[name] ?? '');
    if (kind === 'status') this.change(actor, at, { role: roleOf(text('role')), term: Number(data['term']) });
    else if (kind === 'start') this.change(actor, at, { role: 'up', term: undefined });
    else if (kind === 'crash' && !actor.startsWith('world')) this.change(actor, at, { role: 'down', term: undefined });
    else if (kind === 'send') this.send(Number(data['message']), flightOf(actor, at, data));
    else if (kind === 'receive' || kind === 'drop') this.land(Number(data['message']), at, kind === 'drop');
    else if (kind === 'invoke') {
      const number = Number(data['operation']);
      const call = { actor, number, what: text('what'), from: at, to: undefined, result: '', outcome: '' };
      this.calls.set(`${actor} ${text('operation')}`, call);
    } else if (kind === 'return') {
      const call = this.calls.get(`${actor} ${text('operation')}`);
      if (call !== undefined) Object.assign(call, { to: at, result: text('result'), outcome: text('outcome') });
    }
  }

  private change(actor: string, at: number, state: Pick<Span, 'role' | 'term'>): void {
    const spans = this.spans.get(actor) ?? [];
    this.spans.set(actor, spans);
    const last = spans.at(-1);
    if (last !== undefined && last.role === state.role && last.term === state.term) return;
    if (last !== undefined) last.to = at;
    spans.push({ from: at, to: undefined, ...state });
  }

  private send(message: number, flight: Flight): void {
    this.flights.set(message, flight);
    this.lastMessage = `${flight.from} sends to ${flight.to}: ${flight.label}`;
  }

  private land(message: number, at: number, isLost: boolean): void {
    const flight = this.flights.get(message);
    if (flight === undefined) return;
    Object.assign(flight, { endAt: at, isLost });
    this.lastMessage = isLost
      ? `Lost, from ${flight.from} to ${flight.to}: ${flight.label}`
      : `${flight.to} receives: ${flight.label}`;
  }

  private forget(): void {
    const { from } = this;
    for (const spans of this.spans.values()) while (spans[0]?.to !== undefined && spans[0].to < from) spans.shift();
    for (const [message, { endAt }] of this.flights)
      if (endAt !== undefined && endAt < from) this.flights.delete(message);
    for (const [name, { to }] of this.calls) if (to !== undefined && to < from) this.calls.delete(name);
  }
}

function roleOf(role: string): Span['role'] {
  return role === 'leader' || role === 'candidate' || role === 'follower' ? role : 'up';
}

function flightOf(from: string, sentAt: number, data: ReportEvent['data']): Flight {
  const type = String(data['type'] ?? '');
  const to = String(data['to'] ?? '');
  const summary = String(data['summary'] ?? '');
  const isClient = from.startsWith('client') || to.startsWith('client');
  return {
    from,
    to,
    family: isClient ? 'operations' : messageFamily(type),
    label: summary || type,
    sentAt,
    endAt: undefined,
    isLost: false,
  };
}

/** Clients first, then stores, then the scheduler, as in a report. */
function sorted(actors: readonly string[]): readonly string[] {
  return actorsOf(actors.map((actor) => ({ at: 0, actor, kind: 'start', data: {} })));
}
