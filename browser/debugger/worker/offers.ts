import type { LinkState, Moment, Offer, PendingEvent, StoreState } from '#cli/debug/messages';
import type { ScenarioContext } from '#harness/scenario/context';
import { type Address, actorName, isClient } from '#harness/simulation/address';
import type { Decision } from '#harness/simulation/decisions/decision';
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
  return {
    id: 'test',
    kind: 'test',
    actor: 'test',
    summary: 'the test continues',
    at,
    behind: 0,
    offers: [{ decision: { do: 'run', event: 'test' }, label: 'Run' }],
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
  const texts = messages.map(({ type, body, summary, isConnectionError }) =>
    [!isConnectionError && type, messageDetail(asMessageNote(summary?.(body)))].filter(Boolean).join(': '),
  );
  return {
    kind: 'message',
    actor: actorName(link.to),
    from: actorName(link.from),
    messages: messages.flatMap(({ number, isConnectionError }) => (isConnectionError ? [] : number!)),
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
  // A test waits for the operations of its clients, so their nodes must keep running.
  if (isClient(store)) return [];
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
    ...(nodes.size === 1 ? [] : [isolationOffer(store, decisions!.isolated)]),
  ];
}

function isolationOffer(store: Address, isolated: ReadonlySet<Address>): Offer {
  if (!isolated.has(store)) return { decision: { do: 'isolate', store }, label: 'Cut off' };
  // The other stores that were cut off stay so.
  const except = [...isolated].filter((other) => other !== store);
  return { decision: { do: 'rejoin', store, ...(except.length > 0 && { except }) }, label: 'Connect' };
}

/** Both directions of each link between stores. */
export function linkStates({ nodes, decisions, active }: ScenarioContext): readonly LinkState[] {
  const ids = [...nodes.keys()].sort((left, right) => left - right);
  return ids.flatMap((from) =>
    ids
      .filter((to) => to !== from)
      .map((to) => {
        const isCut = active.link(from, to).cut;
        const ofTest = decisions!.isCut(from, to) ? {} : { whyNot: 'A fault of the test has cut this link.' };
        const offer: Offer = isCut
          ? { decision: { do: 'connect', from, to }, label: 'Connect', ...ofTest }
          : { decision: { do: 'cut', from, to }, label: 'Cut' };
        return { from: actorName(from), to: actorName(to), isCut, offers: [offer] };
      }),
  );
}

/** See `StoreState.cuts`. A link to a store that is cut off is shown only at that store. */
export function describeCuts(store: Address, { nodes, active }: ScenarioContext): string | undefined {
  const othersOf = (one: Address): Address[] => [...nodes.keys()].filter((other) => other !== one);
  const isCut = (from: Address, to: Address): boolean => active.link(from, to).cut;
  const isCutOff = (one: Address): boolean => othersOf(one).every((other) => isCut(one, other) && isCut(other, one));
  const unreached = othersOf(store).filter((other) => isCut(store, other));
  if (unreached.length > 0 && isCutOff(store)) return 'cut off';
  const named = unreached.filter((other) => !isCutOff(other)).map(actorName);
  return named.length === 0 ? undefined : `cannot reach ${named.join(', ')}`;
}

/** Leaves only the offers that the test survives. If it allows no other order, only the next event is listed. */
export function withOffers<State extends Pick<Moment, 'pending' | 'stores' | 'links' | 'offers'>>(
  state: State,
  allowed: ReadonlySet<Decision['do']>,
): State {
  const limited = <Owner extends { readonly offers: readonly Offer[] }>(owner: Owner): Owner => ({
    ...owner,
    offers: owner.offers.filter(({ decision }) => decision.do === 'run' || allowed.has(decision.do)),
  });
  return {
    ...limited(state),
    pending: state.pending.slice(0, allowed.has('run') ? undefined : 1).map(limited),
    stores: state.stores.map(limited),
    links: state.links.map(limited),
  };
}
