import { isClientActor, isSimulation, stateFieldsIn } from '#harness/report/model/event-data';
import type { ReportEvent } from '#harness/report/report-data';
import type { CallNote, DataFacts, RequestFacts } from '#harness/trace/facts';
import { ofKind } from '#harness/trace/trace';
import type { AnyKind, StoreStatus } from '#harness/trace/vocabulary';

/**
 * What begins an episode.
 *
 * - `request`: a client calls. The episode includes what the store does for the request, and the answer.
 * - `call`: the test calls the solution.
 * - `delivery`: a message arrives from another node.
 * - `unprompted`: a timer fires, or the test prepares a state.
 */
export type Cause = 'request' | 'call' | 'delivery' | 'unprompted' | 'loss' | 'crash' | 'restart' | 'pause' | 'fault';

/** A cause with its direct effects. A step of a story tells one episode. */
export interface Episode {
  readonly cause: Cause;
  readonly actor: string;
  /** The cause, and then its effects. */
  readonly events: IndexedEvent[];
  /** The fields of the actor's state that the episode has changed, with their new values. */
  readonly changes: Map<string, string>;
  /** For a `delivery` or a `loss`: the episode that sent the message, and its `send` event. */
  readonly origin?: Origin | undefined;
}

/** `index` is the position in the run. */
export type IndexedEvent<Kind extends AnyKind = AnyKind> = ReportEvent<Kind> & { readonly index: number };

interface Origin {
  readonly episode: Episode;
  readonly send: IndexedEvent<'send'>;
}

/** Events that tell nothing about the solution's behaviour. */
const IGNORED: ReadonlySet<string> = new Set(['log', 'output', 'reader', 'crashed file', 'crashed name']);

/** After these events an actor waits for its disk, so its next event continues the same episode. */
const WAITS: ReadonlySet<string> = new Set(['get', 'next', 'write', 'file', 'start']);

/** Groups the events of a run into episodes, in the order of their causes. */
export function episodesIn(events: readonly ReportEvent[]): readonly Episode[] {
  const grouping = new Grouping();
  for (const [index, event] of events.entries()) {
    const isOfSimulation = isSimulation(event.actor) && event.kind !== 'fault';
    if (!IGNORED.has(event.kind) && !isOfSimulation) grouping.add({ ...event, index });
  }
  return grouping.episodes;
}

export function eventsOfKind<Kind extends AnyKind>(
  { events }: { readonly events: readonly IndexedEvent[] },
  ...kinds: readonly Kind[]
) {
  return ofKind(events, ...kinds);
}

/** The description of the request, call, message or fault that causes an episode. Empty for other causes. */
export function inputText({ origin, events }: Episode): string {
  const { kind, data } = events[0]!;
  return origin?.send.data.summary ?? (kind === 'invoke' || kind === 'call' || kind === 'fault' ? data.what : '');
}

/** The call of the test that causes an episode. */
export function callIn({ events: [first] }: Episode): CallNote | undefined {
  return first?.kind === 'call' ? first.data : undefined;
}

/** The facts of the request or call that causes an episode. */
export function requestIn({ events: [first] }: Episode): RequestFacts {
  return (first?.kind === 'invoke' || first?.kind === 'call' ? first.data.request : undefined) ?? {};
}

export function answerIn(request: Episode): IndexedEvent<'return'>['data'] | undefined {
  return eventsOfKind(request, 'return')[0]?.data;
}

/** Whether a request, or an operation of a batch, has this key. */
export function namesKey(named: DataFacts | readonly DataFacts[] = [], key: string | undefined): boolean {
  return [named].flat().some(({ keys = [] }) => key !== undefined && keys.includes(key));
}

/** The position of the last event of an episode. */
export function endIndex({ events }: Episode): number {
  return events.at(-1)!.index;
}

class Grouping {
  readonly episodes: Episode[] = [];
  /** The episode to which the next event of an actor belongs. */
  private readonly current = new Map<string, Episode>();
  private readonly lastEvents = new Map<string, IndexedEvent>();
  /** The test's last call. It causes the events of every actor that has no episode of its own, such as the disk's. */
  private lastCall: Episode | undefined;
  private readonly calls = new Map<string, Episode>();
  private readonly sent = new Map<unknown, Origin>();
  /** The requests and the disk's operations that have begun, by `operationName`. */
  private readonly open = new Map<string, Episode>();
  private readonly described = new Set<string>();
  private readonly fields = new Map<string, string>();

  add(event: IndexedEvent): void {
    const episode = this.episodeFor(event);
    episode.events.push(event);
    const fields = stateFieldsIn(event);
    if (fields !== undefined) this.noteChanges(event, fields, episode);
    if (event.kind === 'send') this.sent.set(event.data.message, { episode, send: event });
    if (event.kind === 'invoke' || event.kind === 'write' || event.kind === 'file')
      this.open.set(operationName(event), episode);
    if (event.kind === 'call') this.calls.set(event.actor, (this.lastCall = episode));
    if (episode.cause === 'loss' || episode.cause === 'fault') return;
    this.current.set(event.actor, episode);
    this.lastEvents.set(event.actor, event);
  }

  private noteChanges({ actor, kind }: IndexedEvent, { region, ...fields }: StoreStatus, episode: Episode): void {
    // An actor's first note describes its initial state. After that, a field without a note is empty.
    const isFirst = !this.described.has(`${actor} ${kind}`);
    this.described.add(`${actor} ${kind}`);
    for (const [field, value] of Object.entries(fields)) {
      const name = `${actor} ${region} ${field}`;
      const isChanged = this.fields.has(name) ? this.fields.get(name) !== String(value) : !isFirst;
      if (isChanged && episode.cause !== 'restart') episode.changes.set(field, String(value));
      this.fields.set(name, String(value));
    }
  }

  private episodeFor(event: IndexedEvent): Episode {
    switch (event.kind) {
      case 'invoke':
        return this.begin('request', event);
      case 'call':
        this.current.clear();
        return event.data.continues && this.lastCall ? this.lastCall : this.begin('call', event);
      case 'receive':
      case 'drop':
        return this.episodeOfArrival(event);
      case 'return':
      case 'written':
      case 'file done':
        return this.open.get(operationName(event)) ?? this.begin('unprompted', event);
      case 'start':
        return this.begin((event.data.incarnation ?? 1) > 1 ? 'restart' : 'unprompted', event);
      case 'crash':
      case 'pause':
      case 'fault':
        return this.begin(event.kind, event);
      case 'result':
        return this.calls.get(event.actor) ?? this.continued(event);
      default:
        return this.continued(event);
    }
  }

  private episodeOfArrival(event: IndexedEvent<'receive' | 'drop'>): Episode {
    const origin = this.sent.get(event.data.message);
    const isOfClient = origin !== undefined && [origin.send.actor, origin.send.data.to].some(isClientActor);
    if (isOfClient && origin.episode.cause === 'request') return origin.episode;
    return this.begin(event.kind === 'drop' ? 'loss' : 'delivery', event, origin);
  }

  private continued(event: IndexedEvent): Episode {
    const receiver = event.kind === 'send' ? event.data.to : '';
    // A store may answer a client while it handles something else.
    const request = isClientActor(receiver) ? this.current.get(receiver) : undefined;
    if (request?.cause === 'request') return request;
    const episode = this.current.get(event.actor) ?? this.lastCall;
    return episode !== undefined && this.follows(event, episode) ? episode : this.begin('unprompted', event);
  }

  private follows(event: IndexedEvent, { cause, events }: Episode): boolean {
    const last = this.lastEvents.get(event.actor);
    if (cause === 'call' && event.kind === 'write') return !events.some(isEndOfCall);
    if (cause === 'call' && event.kind === 'file') return !events.some(({ kind }) => kind === 'result');
    // A call is followed by one note of the state. A second one is what the test prepares for its next call.
    if (cause === 'call') return event.kind !== 'state' || last?.kind !== 'state';
    return last !== undefined && (last.at === event.at || WAITS.has(last.kind) || isClientActor(event.actor));
  }

  private begin(cause: Cause, { actor }: IndexedEvent, origin?: Origin): Episode {
    const episode = { cause, actor, events: [], changes: new Map(), origin };
    this.episodes.push(episode);
    return episode;
  }
}

function isEndOfCall({ kind, data }: IndexedEvent): boolean {
  return kind === 'result' && (data.deed === 'returns' || data.deed === 'throws');
}

/** The name that the beginning and the end of a request, a write or a file call have in common. */
function operationName({
  actor,
  kind,
  data,
}: IndexedEvent<'invoke' | 'return' | 'write' | 'written' | 'file' | 'file done'>): string {
  if (kind === 'invoke' || kind === 'return') return `${actor} request ${data.operation}`;
  return `${actor} ${kind === 'write' || kind === 'written' ? 'write' : 'file'} ${data.number}`;
}
