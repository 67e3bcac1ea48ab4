import type { ReportEvent } from '#harness/report/report-data';
import { type StoreStatus, shownFields } from '#harness/trace/vocabulary';

export type Condition = 'not started' | 'up' | 'paused' | 'down';

/**
 * How one actor changes during the run: whether it is up, down or paused (its condition), and its status. A store with
 * several regions has one timeline per peer.
 */
export interface ActorTimeline {
  readonly actor: string;
  /** The id of the peer's region; `undefined` if the actor's status events do not name a region. */
  readonly region: number | undefined;
  /** The spans, which cover the whole run without gaps. */
  readonly spans: readonly TimelineSpan[];
}

/** A part of a timeline in which the actor's condition (such as up or down) and its status stay the same. */
export interface TimelineSpan {
  readonly condition: Condition;
  /**
   * The latest value of each field of the actor's status and internal state. A store that is down keeps its last
   * values. Empty until the first status.
   */
  readonly status: StoreStatus;
  /** The index of the event at which the span begins; -1 for the first span of the run. */
  readonly fromIndex: number;
  readonly from: number;
  readonly to: number;
}

/** The beginning of the name of a field that stands for a snapshot or an iterator, until it is closed. */
const OPEN_READER = 'open reader';

/** The timelines of one actor, in the order of the regions; at least one. */
export function timelinesOf(actor: string, events: readonly ReportEvent[]): ActorTimeline[] {
  const own = events.flatMap((event, index) => (event.actor === actor ? [{ event, index }] : []));
  const regions = new Set(own.map(({ event }) => regionOf(event)).filter((region) => region !== undefined));
  const endOfRun = events.at(-1)?.at ?? 0;
  const timeline = (region: number | undefined): ActorTimeline => ({
    actor,
    region,
    spans: spansOf(own, region, endOfRun),
  });
  return regions.size === 0 ? [timeline(undefined)] : [...regions].sort((left, right) => left - right).map(timeline);
}

/** The region of a `status` event. */
function regionOf(event: ReportEvent): number | undefined {
  return statusOf(event)?.region;
}

function spansOf(
  own: readonly { event: ReportEvent; index: number }[],
  region: number | undefined,
  endOfRun: number,
): TimelineSpan[] {
  const spans: TimelineSpan[] = [];
  // An actor without a `start` event, such as the scheduler, is up from the beginning.
  const condition = own.some(({ event }) => event.kind === 'start') ? 'not started' : 'up';
  let open: Omit<TimelineSpan, 'to'> = { condition, status: {}, fromIndex: -1, from: 0 };
  for (const { event, index } of own) {
    const next = { condition: conditionAfter(event, open.condition), status: statusAfter(event, region, open.status) };
    if (next.condition === open.condition && next.status === open.status) continue;
    spans.push({ ...open, to: event.at });
    open = { ...next, fromIndex: index, from: event.at };
  }
  return [...spans, { ...open, to: endOfRun }];
}

function conditionAfter({ kind }: ReportEvent, before: Condition): Condition {
  switch (kind) {
    case 'start':
    case 'resume':
      return 'up';
    case 'crash':
      return 'down';
    case 'pause':
      return 'paused';
    default:
      // Any event of a store shows that the store is up, even if the trace has no `start` event for it.
      return before === 'not started' ? 'up' : before;
  }
}

function statusAfter(event: ReportEvent, region: number | undefined, before: StoreStatus): StoreStatus {
  // A new incarnation has not reported a status yet.
  if (event.kind === 'start') return {};
  if (event.kind === 'description') {
    const readers = Object.entries(before).filter(([name]) => name.startsWith(OPEN_READER));
    return { ...describedStatus(event), ...Object.fromEntries(readers) };
  }
  const status = statusOf(event);
  return status !== undefined && status.region === region ? { ...before, ...status } : before;
}

/** A solution chooses the fields of its description freely, so `role` and `region` may mean anything. */
export function describedStatus({ data: { role, region, ...rest } }: ReportEvent<'description'>): StoreStatus {
  return {
    ...(role !== undefined && { role: String(role) }),
    ...(region !== undefined && { 'its region': region }),
    ...rest,
  };
}

/**
 * Extracts what an event says about the state of its actor: the public status, the internal state, or an open reader.
 */
function statusOf({ kind, data }: ReportEvent): StoreStatus | undefined {
  if (kind === 'reader')
    return { [`${OPEN_READER} ${data.reader}`]: data.opened ? `by ${data.by || 'unknown code'}` : '' };
  return kind === 'status' || kind === 'state' ? shownFields(data) : undefined;
}

/** Whether the peer exists: after its first status, and before it is removed. */
export function peerExists({ region }: Pick<ActorTimeline, 'region'>, { status }: TimelineSpan): boolean {
  return region === undefined || (status.role !== undefined && status.role !== 'removed');
}

/**
 * Maps the index of each `status`, `state` or `description` event to the fields that the event changes. These fields
 * always include the region, if the event names one. If the role or the term changes, both are included.
 */
export function statusChanges(
  events: readonly ReportEvent[],
  timelines: readonly ActorTimeline[],
): Map<number, StoreStatus> {
  const changes = new Map<number, StoreStatus>();
  for (const { spans } of timelines) {
    spans.forEach((span, i) => {
      if (['status', 'state', 'description'].includes(events[span.fromIndex]?.kind ?? ''))
        changes.set(span.fromIndex, changed(spans[i - 1]?.status ?? {}, span.status));
    });
  }
  return changes;
}

function changed(before: StoreStatus, after: StoreStatus): StoreStatus {
  const standing = before.role !== after.role || before.term !== after.term;
  const isNews = (name: string): boolean =>
    name === 'region' || before[name] !== after[name] || (standing && (name === 'role' || name === 'term'));
  const removed = Object.keys(before).filter((name) => !(name in after));
  return Object.fromEntries([
    ...Object.entries(after).filter(([name]) => isNews(name)),
    ...removed.map((name) => [name, '']),
  ]) as StoreStatus;
}
