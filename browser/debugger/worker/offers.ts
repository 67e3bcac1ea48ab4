import type { LinkState, Offer, PendingEvent, StoreState } from '#cli/debug/messages';
import type { ScenarioContext } from '#harness/scenario/context';
import { actorName, isClient } from '#harness/simulation/address';
import type { Channel, DecidedEvents } from '#harness/simulation/decisions/decided-events';
import type { LocalEvent, MessagesInFlight, ScheduledEvent } from '#harness/simulation/event-queue';
import type { SimulatedNode } from '#harness/simulation/simulated-node';
import { asMessageNote, messageDetail } from '#harness/trace/facts';

/** The extra delay of a message that the user delays, in milliseconds. */
const DELAY_MS = 20;

/** The events that the user can choose to run next. If an action of the test script is due next, it is listed first. */
export function pendingEvents(decided: DecidedEvents): readonly PendingEvent[] {
  const next = decided.next();
  const ofTest = next !== undefined && next.subject === undefined ? [testStep(next)] : [];
  return [...ofTest, ...decided.channels().map(pendingEvent)];
}

function testStep({ at }: ScheduledEvent): PendingEvent {
  const whyNot = 'The test acts when its time has come. It is next now, so click Next.';
  return {
    id: 'test',
    kind: 'test',
    actor: 'test',
    summary: 'the test continues',
    at,
    behind: 0,
    offers: [{ decision: { do: 'run', event: 'test' }, label: 'Run', whyNot }],
  };
}

function pendingEvent({ name, subject, events }: Channel): PendingEvent {
  const about =
    subject.kind === 'message'
      ? aboutMessages(events[0]!.subject as MessagesInFlight)
      : aboutStore(events[0]!.subject as LocalEvent);
  const run: Offer = { decision: { do: 'run', event: name }, label: subject.kind === 'message' ? 'Deliver' : 'Run' };
  const more = subject.kind === 'message' ? messageOffers(name, subject) : [];
  return { id: name, ...about, at: events[0]!.at, behind: events.length - 1, offers: [run, ...more] };
}

function aboutMessages({
  link,
  messages,
}: MessagesInFlight): Pick<PendingEvent, 'kind' | 'actor' | 'from' | 'messages' | 'type' | 'summary'> {
  const texts = messages.map(({ type, body, summary }) =>
    [type, messageDetail(asMessageNote(summary?.(body)))].filter(Boolean).join(': '),
  );
  return {
    kind: 'message',
    actor: actorName(link.to),
    from: actorName(link.from),
    messages: messages.map(({ number }) => number!),
    type: messages[0]!.type,
    summary: texts.join('; '),
  };
}

const WHAT = {
  timer: 'a timer expires',
  disk: 'a read is complete',
  arrival: 'something that waited arrives',
  request: 'the client sends a request',
} as const;

function aboutStore({ kind, actor, about }: LocalEvent): Pick<PendingEvent, 'kind' | 'actor' | 'summary'> {
  return { kind: kind === 'disk' ? 'disk' : 'timer', actor, summary: about?.() ?? WHAT[kind] };
}

function messageOffers(event: string, { link }: MessagesInFlight): readonly Offer[] {
  const isOfClient = isClient(link.from) || isClient(link.to);
  const whyNot = 'A client uses a connection, which delivers nothing twice.';
  return [
    { decision: { do: 'drop', event }, label: 'Drop' },
    { decision: { do: 'duplicate', event }, label: 'Duplicate', ...(isOfClient && { whyNot }) },
    { decision: { do: 'delay', event, ms: DELAY_MS }, label: `Delay by ${DELAY_MS} ms` },
  ];
}

export function conditionOf(node: SimulatedNode<unknown>): StoreState['condition'] {
  if (!node.isUp) return 'down';
  if (node.isPaused) return 'paused';
  return node.service === undefined ? 'starting' : 'running';
}

export function storeOffers(
  node: SimulatedNode<unknown>,
  { nodes, decisions }: Pick<ScenarioContext, 'nodes' | 'decisions'>,
): readonly Offer[] {
  const { id: store, actor, isUp, isPaused } = node;
  const down = isUp ? {} : { whyNot: `${actor} is down.` };
  const up = isUp ? { whyNot: `${actor} is up.` } : {};
  const stopped = node.staysDown ? { whyNot: `The test has stopped ${actor} for good.` } : {};
  return [
    { decision: { do: 'crash', store, unsynced: 'lost' }, label: 'Crash, lose unsynced writes', ...down },
    { decision: { do: 'crash', store, unsynced: 'kept' }, label: 'Crash, keep unsynced writes', ...down },
    { decision: { do: 'restart', store }, label: 'Restart', ...up, ...stopped },
    isPaused
      ? { decision: { do: 'resume', store }, label: 'Resume' }
      : { decision: { do: 'pause', store }, label: 'Pause', ...down },
    ...(nodes.size === 1
      ? []
      : [
          decisions!.isIsolated(store)
            ? ({ decision: { do: 'rejoin', store }, label: 'Connect' } as const)
            : ({ decision: { do: 'isolate', store }, label: 'Cut off' } as const),
        ]),
  ];
}

/** Both directions of each link between stores. */
export function linkStates({ nodes, decisions }: ScenarioContext): readonly LinkState[] {
  const ids = [...nodes.keys()].sort((left, right) => left - right);
  return ids.flatMap((from) =>
    ids
      .filter((to) => to !== from)
      .map((to) => {
        const isCut = decisions!.isCut(from, to);
        const offer: Offer = isCut
          ? { decision: { do: 'connect', from, to }, label: 'Connect' }
          : { decision: { do: 'cut', from, to }, label: 'Cut' };
        return { from: actorName(from), to: actorName(to), isCut, offers: [offer] };
      }),
  );
}
