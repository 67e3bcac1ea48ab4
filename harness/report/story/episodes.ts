import { isClientActor, isSimulation } from '#harness/report/model/event-data';
import type { ReportEvent } from '#harness/report/report-data';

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

export interface IndexedEvent extends ReportEvent {
  /** The position in the run. */
  readonly index: number;
}

interface Origin {
  readonly episode: Episode;
  readonly send: IndexedEvent;
}

/** Events that tell nothing about the solution's behaviour. */
const IGNORED: ReadonlySet<string> = new Set(['log', 'output', 'reader', 'crashed file', 'crashed name']);

export const STATE_KINDS: ReadonlySet<string> = new Set(['status', 'state', 'description']);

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

export function eventsOfKind({ events }: Episode, ...kinds: readonly string[]): IndexedEvent[] {
  return events.filter(({ kind }) => kinds.includes(kind));
}

/** The description of the request, call or message that causes an episode. Empty for other causes. */
export function inputText({ origin, events }: Episode): string {
  const { data } = origin?.send ?? events[0]!;
  return String(data['summary'] ?? data['what'] ?? '');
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
    if (STATE_KINDS.has(event.kind)) this.noteChanges(event, episode);
    if (event.kind === 'send') this.sent.set(event.data['message'], { episode, send: event });
    if (['invoke', 'write', 'file'].includes(event.kind)) this.open.set(operationName(event), episode);
    if (event.kind === 'call') this.calls.set(event.actor, (this.lastCall = episode));
    if (episode.cause === 'loss' || episode.cause === 'fault') return;
    this.current.set(event.actor, episode);
    this.lastEvents.set(event.actor, event);
  }

  private noteChanges({ actor, kind, data: { region, ...fields } }: IndexedEvent, episode: Episode): void {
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
        return this.isSameCall(event) ? this.lastCall! : this.begin('call', event);
      case 'receive':
      case 'drop':
        return this.episodeOfArrival(event);
      case 'return':
      case 'written':
      case 'file done':
        return this.open.get(operationName(event)) ?? this.begin('unprompted', event);
      case 'start':
        return this.begin(Number(event.data['incarnation']) > 1 ? 'restart' : 'unprompted', event);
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

  /** One call for several peers, such as `handleReadies`, has a note for each of them. */
  private isSameCall({ actor, data, index }: IndexedEvent): boolean {
    const last = this.lastCall?.events.at(-1);
    return (
      last?.kind === 'call' &&
      last.index === index - 1 &&
      last.actor !== actor &&
      last.data['what'] === data['what'] &&
      data['what'] !== 'tick'
    );
  }

  private episodeOfArrival(event: IndexedEvent): Episode {
    const origin = this.sent.get(event.data['message']);
    const isOfClient = origin !== undefined && [origin.send.actor, String(origin.send.data['to'])].some(isClientActor);
    if (isOfClient && origin.episode.cause === 'request') return origin.episode;
    return this.begin(event.kind === 'drop' ? 'loss' : 'delivery', event, origin);
  }

  private continued(event: IndexedEvent): Episode {
    const receiver = event.kind === 'send' ? String(event.data['to']) : '';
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
  return kind === 'result' && /^(returns |throws |\w+ (returns|completes)$)/.test(String(data['what']));
}

/** The name that the beginning and the end of a request, a write or a file call have in common. */
function operationName({ actor, kind, data }: IndexedEvent): string {
  return `${actor} ${kind.startsWith('file')} ${data['operation'] ?? `#${data['number']}`}`;
}
