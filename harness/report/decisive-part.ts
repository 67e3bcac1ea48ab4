import { type FailingPart, failingPart } from '#harness/report/failing-part';
import { foldRaft } from '#harness/report/fold-raft';
import type { CheckSubject } from '#harness/verdict/subject';
import type { ClientOperation } from '#harness/verdict/verdict';
import { type TraceEvent, omission } from '#harness/trace/trace';

/**
 * The limits for the events of a report, by count and by characters. A longer run is truncated, or its page would have
 * many megabytes.
 */
const EVENTS_MAX = 10_000;
const CHARACTERS_MAX = 1_500_000;
const WHOLE = { events: EVENTS_MAX, characters: CHARACTERS_MAX };

/** Folded events fill a report up to this share. The rest is for older events to which they refer. */
const FILLED = 0.9;

/**
 * If a report shows an earlier section of the run as well as its end, each of the two may use this share of
 * `EVENTS_MAX` and `CHARACTERS_MAX`.
 */
const SHARE = 1 / 2;

/**
 * The number of events that are shown as context before the first illegal operation, or before the start of a flood of
 * events.
 */
const EVENTS_BEFORE = 100;

/** At least `events` events within `micros` virtual microseconds count as a flood of events. */
const FLOOD = { events: 1_000, micros: 1_000 };

/** A range of event indexes, from `from` (inclusive) to `to` (exclusive). */
interface Range {
  readonly from: number;
  readonly to: number;
}

/** The part of a trace that a report and its story are made from. */
export function reportedPart(
  trace: readonly TraceEvent[],
  illegal: readonly ClientOperation[] | undefined,
  {
    isAboveRaft = false,
    subject,
  }: { readonly isAboveRaft?: boolean; readonly subject?: CheckSubject | undefined } = {},
): FailingPart {
  const part = failingPart(trace, subject);
  const events = isAboveRaft ? withoutOldFolded(foldRaft(part.events)) : part.events;
  return { ...part, events: decisivePart(events, illegal) };
}

/** A long run loses its oldest folded events first, because its story may need any of the others. */
function withoutOldFolded(events: readonly TraceEvent[]): readonly TraceEvent[] {
  const folded = events.filter(({ isFolded }) => isFolded);
  const shown = events.filter(({ isFolded }) => !isFolded);
  const sizes = [...folded, ...shown].map(({ data }) => sizeOf(data));
  if (folded.length === 0 || startOf(sizes, WHOLE) === 0) return events;
  const count = startOf(sizes, { events: EVENTS_MAX * FILLED, characters: CHARACTERS_MAX * FILLED });
  const gap = folded.slice(0, count);
  const needed = new Set(stillTrue(gap, referredBy(folded.slice(count))));
  const end = events.indexOf(gap.at(-1)!) + 1;
  const before = events.slice(0, end).filter((event) => !event.isFolded || needed.has(event));
  const placeholder = omission(gap, gap.length - (end - before.length));
  return [...before, { ...placeholder, isFolded: true }, ...events.slice(end)];
}

/**
 * Selects the events that explain a run's failure. A short run is kept whole. Of a long run, it keeps the last events,
 * and those around the first illegal operation or around the start of a final flood.
 *
 * Each gap is replaced by an `omitted` event, preceded by the events of the gap that later events refer to.
 */
export function decisivePart(
  events: readonly TraceEvent[],
  illegal: readonly ClientOperation[] = [],
): readonly TraceEvent[] {
  const sizes = events.map(({ data }) => sizeOf(data));
  if (startOf(sizes, WHOLE) === 0) return events;
  const focus = firstIllegal(events, illegal) ?? floodStart(events);
  const half = { events: EVENTS_MAX * SHARE, characters: CHARACTERS_MAX * SHARE };
  const last = { from: startOf(sizes, focus === undefined ? WHOLE : half), to: events.length };
  if (focus === undefined || focus >= last.from) return withoutGaps(events, [last]);
  const from = Math.max(0, focus - EVENTS_BEFORE);
  return withoutGaps(events, [{ from, to: Math.min(last.from, endOf(sizes, from, half)) }, last]);
}

/** The number of events that `decisivePart` has left out. */
export function omittedEvents(events: readonly TraceEvent[]): number {
  return events.reduce((sum, { kind, data }) => (kind === 'omitted' ? sum + data.events : sum), 0);
}

type Budget = Record<'events' | 'characters', number>;

/** The start index of the longest suffix of events that fits into the budget. The suffix has at least one event. */
function startOf(sizes: readonly number[], { events, characters }: Budget): number {
  let [start, left] = [sizes.length - 1, characters - sizes.at(-1)!];
  while (start > 0 && sizes.length - start < events && (left -= sizes[start - 1]!) >= 0) start--;
  return Math.max(0, start);
}

function endOf(sizes: readonly number[], from: number, { events, characters }: Budget): number {
  let [end, left] = [from, characters];
  while (end < sizes.length && end - from < events && (left -= sizes[end]!) >= 0) end++;
  return end;
}

/** The number of characters and bytes in a value, without the names of its fields. */
function sizeOf(value: unknown): number {
  if (typeof value === 'string' || value instanceof Uint8Array) return value.length;
  if (typeof value !== 'object' || value === null) return 0;
  return Object.values(value).reduce((size: number, part) => size + sizeOf(part), 0);
}

function firstIllegal(events: readonly TraceEvent[], illegal: readonly ClientOperation[]): number | undefined {
  const names = new Set(illegal.map(({ actor, operation }) => `${actor} ${operation}`));
  const first = events.findIndex(
    ({ actor, kind, data }) => kind === 'invoke' && names.has(`${actor} ${data.operation}`),
  );
  return first < 0 ? undefined : first;
}

/** If the run ends in a flood of events, the index at which the flood begins; otherwise `undefined`. */
function floodStart(events: readonly TraceEvent[]): number | undefined {
  let start = events.length - FLOOD.events;
  const isFlood = (from: number): boolean =>
    from >= 0 && events[from + FLOOD.events - 1]!.at - events[from]!.at < FLOOD.micros;
  if (!isFlood(start)) return undefined;
  while (isFlood(start - 1)) start--;
  return start;
}

function withoutGaps(events: readonly TraceEvent[], ranges: readonly Range[]): TraceEvent[] {
  return ranges.flatMap(({ from, to }, i) => {
    const gap = events.slice(ranges[i - 1]?.to ?? 0, from);
    const shown = events.slice(from, to);
    return gap.length === 0 ? shown : [...summaryOf(gap, shown), ...shown];
  });
}

/**
 * Summarizes a range of omitted events. It keeps the events that describe a state that is still current, and those that
 * later events refer to. One `omitted` event counts the rest.
 */
function summaryOf(gap: readonly TraceEvent[], next: readonly TraceEvent[]): TraceEvent[] {
  const kept = stillTrue(gap, referredBy(next));
  return [...kept, omission(gap, kept.length)];
}

function referredBy(events: readonly TraceEvent[]): ReadonlySet<string> {
  return new Set(events.filter(({ kind }) => ENDS.has(kind)).map(subjectOf));
}

const CONDITIONS: ReadonlySet<string> = new Set(['start', 'crash', 'pause', 'resume']);
const STATES: ReadonlySet<string> = new Set(['status', 'region', 'description', 'started', 'clause']);
const BEGINNINGS: ReadonlySet<string> = new Set(['send', 'invoke', 'file']);
/** The kinds of events that end a message or a call. */
export const ENDS: ReadonlySet<string> = new Set(['receive', 'drop', 'return', 'file done']);

/**
 * A key for what an event describes: a message, an operation, or the status of an actor. A later event with the same
 * key supersedes the earlier one.
 */
export function subjectOf({ actor, kind, data }: TraceEvent): string {
  if (kind === 'status' || kind === 'region') return `${actor} ${kind} ${data.region}`;
  if (kind === 'raft') return `${actor} ${data.call === 'start' ? 'group' : 'role'} ${data.region}`;
  if (kind === 'file' || kind === 'file done') return `${actor} file ${data.number}`;
  if (kind === 'invoke' || kind === 'return') return `${actor} operation ${data.operation}`;
  if (kind === 'send' || kind === 'receive' || kind === 'drop') return `message ${data.message}`;
  return `${actor} ${CONDITIONS.has(kind) ? 'condition' : kind}`;
}

function stillTrue(gap: readonly TraceEvent[], referred: ReadonlySet<string>): TraceEvent[] {
  const seen = new Set<string>();
  const isNew = (name: string): boolean => !seen.has(name) && seen.add(name) === seen;
  return gap
    .toReversed()
    .flatMap((event) => {
      if (event.kind === 'state') return newFields(event, isNew);
      const isStanding =
        CONDITIONS.has(event.kind) ||
        STATES.has(event.kind) ||
        (event.kind === 'raft' && event.data.index === undefined);
      const isReferred = BEGINNINGS.has(event.kind) && referred.has(subjectOf(event));
      return (isStanding || isReferred) && isNew(subjectOf(event)) ? [event] : [];
    })
    .reverse();
}

/**
 * Reduces a `state` event to the fields that `isNew` accepts. A `state` event has only the fields that changed, so some
 * fields of an older event may still be current.
 */
function newFields(event: TraceEvent<'state'>, isNew: (name: string) => boolean): TraceEvent[] {
  const { region } = event.data;
  const fields = Object.entries(event.data).filter(
    ([name]) => name !== 'region' && isNew(`${event.actor} state ${String(region)} ${name}`),
  );
  return fields.length === 0
    ? []
    : [{ ...event, data: Object.fromEntries([...(region === undefined ? [] : [['region', region]]), ...fields]) }];
}
