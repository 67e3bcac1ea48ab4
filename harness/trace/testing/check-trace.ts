/**
 * The oracle of a trace. It says why the events could not have happened in a real system. It knows no protocol, and
 * shares no code with the simulation or the reports.
 */
import type { ReportEvent } from '#harness/report/report-data';
import type { TraceEvent } from '#harness/trace/trace';
import { END_KINDS } from '#harness/trace/vocabulary';

type Event = TraceEvent | ReportEvent;
type Send = Extract<Event, { readonly kind: 'send' }>;

/** What can happen to a node that is down. The node does none of these things itself, except that it starts. */
const WHILE_DOWN: ReadonlySet<string> = new Set([
  'start',
  'drop',
  'fault',
  'pause',
  'resume',
  'crashed file',
  'crashed name',
  'subject',
]);

/** Each event of a run, or of its end, that is impossible. Empty if the run is possible. */
export function impossibleEventsIn(events: readonly Event[]): string[] {
  const sent = new Map<number, Send>();
  const down = new Set<string>();
  const communicating = new Set<string>();
  // A gap may have had the sending of any message, and the start of any node.
  const firstGap = events.findIndex(({ kind }) => kind === 'omitted');
  return events.flatMap((event, i) => {
    const { actor, kind, at } = event;
    const faults = [
      at < (events[i - 1]?.at ?? 0) && 'happens before the previous event',
      down.has(actor) && !WHILE_DOWN.has(kind) && 'happens while the node is down',
      kind === 'drop' && event.data.why === 'receiver down' && isRunning(actor, events, i) && 'names a running node',
      kind === 'subject' &&
        communicating.has(actor) &&
        !beginsFailingGroup(events, i) &&
        'puts the node into a second group',
      checkMessage(event, sent, firstGap >= 0 && i > firstGap),
    ];
    if (kind === 'send') sent.set(event.data.message, event);
    if (kind === 'send' || kind === 'receive') communicating.add(actor);
    if (kind === 'crash') down.add(actor);
    if (kind === 'start') down.delete(actor);
    if (kind === 'omitted') down.clear();
    return faults.flatMap((fault) => (typeof fault === 'string' ? `event ${i}: the ${kind} of ${actor} ${fault}` : []));
  });
}

/**
 * A test may move a node into another group to inspect it. That belongs to the run only if it has failed, so the run
 * must fail before it creates any further group.
 */
function beginsFailingGroup(events: readonly Event[], position: number): boolean {
  const lastSubject = events.findLastIndex(({ kind }) => kind === 'subject');
  const isLastGroup = events.slice(position, lastSubject).every(({ kind }) => kind === 'subject');
  return isLastGroup && END_KINDS.has(events.at(-1)!.kind);
}

function isRunning(node: string, events: readonly Event[], position: number): boolean {
  for (let i = position; i >= 0 && events[i]!.kind !== 'omitted'; i--) {
    const { actor, kind } = events[i]!;
    if (actor === node && (kind === 'start' || kind === 'crash')) return kind === 'start';
  }
  return false;
}

function checkMessage(event: Event, sent: ReadonlyMap<number, Send>, followsGap: boolean): string | undefined {
  const { actor, kind, data } = event;
  if (kind !== 'send' && kind !== 'receive' && kind !== 'drop') return undefined;
  const send = sent.get(data.message);
  if (kind === 'send') return send && `reuses the number ${data.message}`;
  if (send === undefined) return followsGap ? undefined : `has message ${data.message}, which has not been sent`;
  const isRight =
    kind === 'receive'
      ? actor === send.data.to && data.from === send.actor
      : [send.actor, send.data.to].includes(actor);
  return isRight ? undefined : `has message ${data.message}, which ${send.actor} has sent to ${send.data.to}`;
}

/**
 * The nodes among the events of a report that the test does not have. A report adds a number to the name of a node if
 * another one has the same name: `node 3 (2)`.
 *
 * @param trace the whole run, in which the test names its nodes
 */
export function unknownNodesIn(shown: readonly Event[], trace: readonly Event[]): string[] {
  const known = new Set(trace.flatMap((event) => (event.kind === 'subject' ? event.data.name : nodesIn(event))));
  return [...new Set(shown.flatMap(nodesIn))].flatMap((node) => (known.has(node) ? [] : `the test has no ${node}`));
}

function nodesIn({ actor, kind, data }: Event): string[] {
  if (kind === 'send') return [actor, data.to];
  return kind === 'receive' ? [actor, data.from] : [actor];
}
