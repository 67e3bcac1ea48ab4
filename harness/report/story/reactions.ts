/** The unit of a story: one input with its direct effects. A step tells one reaction. */
import type { ReportEvent, ReportFault } from '#harness/report/report-data';
import type { CallNote, DataFacts, LogFacts, RequestFacts } from '#harness/trace/facts';
import { ofKind } from '#harness/trace/trace';
import type { AnyKind } from '#harness/trace/vocabulary';

/**
 * - `request`: a client calls. If it calls one node, the reaction includes what that node does at once.
 * - `call`: the test calls the solution.
 * - `delivery`: a message arrives.
 * - `timer`: a node acts without a visible input, or the test prepares a state.
 */
export type Cause = 'request' | 'call' | 'delivery' | 'timer' | 'start' | 'loss' | 'crash' | 'pause' | 'fault' | 'heal';

/** One input of a node, with everything that the node does until it waits for something other than its disk. */
export interface Reaction {
  readonly cause: Cause;
  /** For a loss, the actor that should have received the message. A client if it chooses the node itself. */
  node: string;
  /** Its position in the run, and its virtual time: those of its first event, or of the arrival of a request. */
  index: number;
  at: number;
  /** The message that arrives or is lost. */
  input?: Sent | undefined;
  /** Empty for a fault of the plan. */
  readonly events: IndexedEvent[];
  /** The fields of the node's state that have changed, with their new values. */
  readonly changes: Map<string, string>;
  /** The values that these fields had before, also before a crash. */
  readonly before: Map<string, string>;
  /** If Raft's log has changed, the log before and after. */
  log?: readonly [LogFacts | undefined, LogFacts];
  /** For a request, the message with its answer, and the event with which it ends. */
  answer?: Sent | undefined;
  end?: IndexedEvent<'return'> | undefined;
  /** For a crash, the reactions whose writes were in flight, and the node's next start. */
  interrupted?: readonly Reaction[];
  restart?: Reaction;
  /** For a pause, and for a message that arrives during one, the time at which the pause ends. */
  resumedAt?: number;
  readonly planned?: ReportFault;
}

export interface Sent {
  readonly send: IndexedEvent<'send'>;
  readonly by: Reaction;
  /** See `periodicMessages`. */
  readonly isPeriodic: boolean;
}

/** `index` is the position in the run. */
export type IndexedEvent<Kind extends AnyKind = AnyKind> = ReportEvent<Kind> & { readonly index: number };

export function eventsOfKind<Kind extends AnyKind>({ events }: Reaction, ...kinds: readonly Kind[]) {
  return ofKind(events, ...kinds);
}

/** The position of the last event of a reaction, or of the end of its request. */
export function endIndex({ events, end, index }: Reaction): number {
  return Math.max(index, end?.index ?? 0, events.at(-1)?.index ?? 0);
}

/** The description of the request, call, message or fault that causes a reaction. Empty for other causes. */
export function inputText({ input, events: [first] }: Reaction): string {
  const isNamed = first?.kind === 'invoke' || first?.kind === 'call' || first?.kind === 'fault';
  return isNamed ? first.data.what : (input?.send.data.summary ?? '');
}

export function callIn({ events: [first] }: Reaction): CallNote | undefined {
  return first?.kind === 'call' ? first.data : undefined;
}

/** The facts of the request or call that causes a reaction. */
export function requestIn({ events: [first] }: Reaction): RequestFacts {
  return (first?.kind === 'invoke' || first?.kind === 'call' ? first.data.request : undefined) ?? {};
}

/** The client of a request. For any other reaction, the actor of its first event. */
export function callerOf({ events: [first], node }: Reaction): string {
  return first?.actor ?? node;
}

/** Whether a request, or an operation of a batch, has this key. */
export function namesKey(named: DataFacts | readonly DataFacts[] = [], key: string | undefined): boolean {
  return [named].flat().some(({ keys = [] }) => key !== undefined && keys.includes(key));
}

export function isFault({ cause }: Reaction): boolean {
  return ['loss', 'crash', 'pause', 'fault', 'heal'].includes(cause);
}

export function isElection(reaction: Reaction | undefined): boolean {
  return reaction?.changes.get('role') === 'leader';
}

/** A message without its sender and receiver: `vote: id 4, yes false`. */
export function contentOf({ data: { type, summary = '', request } }: IndexedEvent<'send' | 'attempt'>): string {
  if (request !== undefined) return summary;
  return summary === '' ? type : `${type}: ${summary}`;
}

/** Whether a reaction has changed the disk or the visible state of its node. */
export function changesState(reaction: Reaction): boolean {
  return reaction.changes.size > 0 || eventsOfKind(reaction, 'write').length > 0;
}

/** The first message that a reaction sends while one of its writes is in flight. */
export function earlySend({ events }: Reaction): IndexedEvent<'send'> | undefined {
  let writing = 0;
  for (const event of events) {
    if (event.kind === 'send' && writing > 0) return event;
    writing += Number(event.kind === 'write') - Number(event.kind === 'written');
  }
  return undefined;
}
