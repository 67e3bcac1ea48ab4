/** Groups the events of a run into reactions, and links each reaction to the one that caused it. */
import { isClientActor, isSimulation, messageNumberIn } from '#harness/report/model/event-data';
import { transmissionsOf } from '#harness/report/model/messages';
import { periodicMessages } from '#harness/report/model/periodic-messages';
import { stepsOf } from '#harness/report/model/steps';
import type { ReportEvent } from '#harness/report/report-data';
import { type IndexedEvent, eventsOfKind } from '#harness/report/story/episodes';

/** One input of a node, with everything that the node does until it waits for something other than its disk. */
export interface Reaction {
  readonly cause: 'request' | 'delivery' | 'timer' | 'start' | 'loss' | 'crash' | 'pause';
  /** For a loss, the actor that should have received the message. */
  readonly node: string;
  /** The position of its first event in the run. */
  readonly index: number;
  readonly at: number;
  /** The message that arrives or is lost. */
  readonly input: Sent | undefined;
  readonly events: IndexedEvent[];
  /** The fields of the node's description that have changed, with their new values. */
  readonly changes: Map<string, string>;
  /** For a crash, the reactions whose writes were in flight. */
  readonly interrupted: readonly Reaction[];
  /** For a crash, the node's last description and its next start. */
  recovery?: { readonly before: ReportEvent<'description'>['data']; readonly start: Reaction };
  /** For a pause, and for a message that arrives during one, the time at which the pause ends. */
  resumedAt?: number;
}

export interface Sent {
  readonly send: IndexedEvent<'send'>;
  /** `undefined` for the request of a client. */
  readonly by: Reaction | undefined;
  /** See `periodicMessages`. */
  readonly isPeriodic: boolean;
}

/** An operation of a client. */
export interface Call {
  readonly invoke: IndexedEvent<'invoke'>;
  /** The arrival or the loss of the request. */
  request?: Reaction | undefined;
  answer?: Sent | undefined;
  end?: IndexedEvent<'return'>;
}

export interface Reactions {
  /** In the order in which they began. */
  readonly reactions: readonly Reaction[];
  readonly calls: readonly Call[];
}

export function reactionsIn(events: readonly ReportEvent[]): Reactions {
  const grouping = new ReactionGrouping(events);
  for (const [index, event] of events.entries()) if (!isSimulation(event.actor)) grouping.add({ ...event, index });
  return grouping;
}

/** A message without its sender and receiver: `vote: id 4, yes false`. */
export function contentOf({ data: { type, summary = '', request } }: IndexedEvent<'send'>): string {
  if (request !== undefined) return summary;
  return summary === '' ? type : `${type}: ${summary}`;
}

/** Whether a reaction has changed the disk or the description of its node. */
export function changesState(reaction: Reaction): boolean {
  return reaction.changes.size > 0 || eventsOfKind(reaction, 'write').length > 0;
}

/** Whether a reaction sends this message while one of its writes is in flight. */
export function isEarly(reaction: Reaction, send: IndexedEvent): boolean {
  const count = (kind: 'write' | 'written'): number =>
    eventsOfKind(reaction, kind).filter(({ index }) => index < send.index).length;
  return count('written') < count('write');
}

export function earlySend(reaction: Reaction): IndexedEvent<'send'> | undefined {
  if (eventsOfKind(reaction, 'write').length === 0) return undefined;
  return eventsOfKind(reaction, 'send').find((send) => isEarly(reaction, send));
}

/** What is known about one incarnation of a node. */
interface Incarnation {
  current: Reaction;
  /** The reaction that waits for a read of the disk, or for the end of a pause. */
  waiting?: Reaction | undefined;
  /** The reactions whose writes are in flight, by the number of the write. */
  readonly writing: Map<unknown, Reaction>;
  description: ReportEvent<'description'>['data'];
  /** The pause that has not ended, and the messages that have arrived since it began. */
  held?: Reaction[] | undefined;
}

class ReactionGrouping {
  readonly reactions: Reaction[] = [];
  readonly calls: Call[] = [];
  private readonly periodic: ReadonlySet<number>;
  private readonly sent = new Map<unknown, Sent>();
  private readonly nodes = new Map<string, Incarnation>();
  /** The calls by the number of their request. */
  private readonly requests = new Map<unknown, Call>();
  private lastAnswer: Sent | undefined;

  constructor(events: readonly ReportEvent[]) {
    const { messages, transmissions } = transmissionsOf(events);
    const byNumber = new Map(messages.map((message) => [message.number, message]));
    this.periodic = periodicMessages({ report: { events }, steps: stepsOf(events), transmissions, messages: byNumber });
  }

  add(event: IndexedEvent): void {
    const { actor, kind, data } = event;
    if (event.kind === 'drop') return this.addLoss(event);
    if (isClientActor(actor)) return this.addOfClient(event);
    if (kind === 'start') {
      const current = this.begin('start', event);
      const crash = this.reactions.findLast(({ cause, node }) => cause === 'crash' && node === actor);
      if (crash !== undefined) crash.recovery = { before: this.nodes.get(actor)!.description, start: current };
      return void this.nodes.set(actor, { current, waiting: current, writing: new Map(), description: {} });
    }
    // The beginning of a long run may be left out.
    const node: Incarnation = this.nodes.get(actor) ?? {
      current: this.begin('timer', event),
      writing: new Map(),
      description: {},
    };
    this.nodes.set(actor, node);
    if (kind === 'crash' || kind === 'pause') node.current = this.begin(kind, event, [...node.writing.values()]);
    else if (kind === 'receive') node.current = this.begin(isClientActor(data.from) ? 'request' : 'delivery', event);
    else if (kind !== 'resume' && kind !== 'fault') this.addEffect(event, node);
    this.followPause(event, node);
  }

  private followPause({ kind, at }: IndexedEvent, node: Incarnation): void {
    if (kind === 'pause') (node.held ??= []).push(node.current);
    if (node.held === undefined) return;
    if (kind === 'receive') {
      node.held.push(node.current);
      node.waiting ??= node.current;
    } else if (kind === 'resume') {
      for (const reaction of node.held) reaction.resumedAt = at;
      node.held = undefined;
    }
  }

  private addLoss(event: IndexedEvent<'drop'>): void {
    // The trace also records an arrival if the receiver is down.
    const arrival = this.reactions.at(-1);
    if (event.data.why === 'receiver down' && arrival?.index === event.index - 1 && arrival.cause === 'delivery')
      this.reactions.pop();
    this.begin('loss', event);
  }

  private addEffect(event: IndexedEvent, node: Incarnation): void {
    const { kind, data, at } = event;
    if (kind === 'written') node.current = node.writing.get(data.number) ?? node.current;
    else if (node.current.events.at(-1)!.at !== at)
      [node.current, node.waiting] = [node.waiting ?? this.begin('timer', event), undefined];
    const reaction = node.current;
    if (reaction.events.at(-1) !== event) reaction.events.push(event);
    if (kind === 'get' || kind === 'next') node.waiting = reaction;
    else if (kind !== 'reader' && kind !== 'description' && node.waiting === reaction) node.waiting = undefined;
    if (kind === 'write') node.writing.set(data.number, reaction);
    if (kind === 'written') node.writing.delete(data.number);
    if (event.kind === 'send') this.addSend(event, reaction);
    if (kind !== 'description') return;
    for (const name of Object.keys({ ...node.description, ...data }))
      if (data[name] !== node.description[name]) reaction.changes.set(name, String(data[name] ?? ''));
    node.description = data;
  }

  private addOfClient(event: IndexedEvent): void {
    const { actor, kind, data } = event;
    if (event.kind === 'invoke') this.calls.push({ invoke: event });
    if (kind === 'receive') this.lastAnswer = this.sent.get(data.message);
    if (event.kind === 'send') {
      this.addSend(event, undefined);
      const call = this.calls.findLast(({ invoke }) => invoke.actor === actor);
      if (call !== undefined) this.requests.set(event.data.message, call);
    }
    if (event.kind !== 'return') return;
    const { operation, outcome } = event.data;
    const call = this.calls.findLast(({ invoke }) => invoke.actor === actor && invoke.data.operation === operation);
    if (call !== undefined) [call.end, call.answer] = [event, outcome === 'answered' ? this.lastAnswer : undefined];
  }

  private addSend(send: IndexedEvent<'send'>, by: Reaction | undefined): void {
    this.sent.set(send.data.message, { send, by, isPeriodic: this.periodic.has(send.data.message) });
  }

  private begin(cause: Reaction['cause'], event: IndexedEvent, interrupted: readonly Reaction[] = []): Reaction {
    const { actor, index, at } = event;
    const input = cause === 'timer' ? undefined : this.sent.get(messageNumberIn(event));
    const node = input?.send.data.to ?? actor;
    const reaction = { cause, node, index, at, input, events: [event], changes: new Map(), interrupted };
    this.reactions.push(reaction);
    const call = this.requests.get(messageNumberIn(event));
    if (call !== undefined) call.request = reaction;
    return reaction;
  }
}
