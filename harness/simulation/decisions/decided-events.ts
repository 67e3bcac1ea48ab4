import type { Decision, DecisionAt } from '#harness/simulation/decisions/decision';
import {
  EventQueue,
  type EventSchedule,
  type EventSubject,
  type ScheduledEvent,
} from '#harness/simulation/event-queue';
import { actorName } from '#harness/simulation/address';

/** The decisions that refer to a pending event. */
type AboutEvent = Extract<Decision, { readonly event: string }>;

/**
 * A queue of pending events from one source, such as a link or a store's timers. Only its first event can be chosen.
 */
export interface Channel {
  /** The name by which decisions refer to the channel: `store 1 → store 2`, `store 2 timer`. */
  readonly name: string;
  readonly subject: EventSubject;
  /** The pending events, earliest first. */
  readonly events: readonly ScheduledEvent[];
}

/** The effects that a decision can have besides choosing the next event. */
export interface DecisionEffects {
  /** Drops, duplicates or delays `event`, which has already been removed from the queue. */
  change(decision: Exclude<AboutEvent, { readonly do: 'run' }>, event: ScheduledEvent): void;
  /** Starts or ends a fault. */
  apply(decision: Exclude<Decision, AboutEvent>): void;
}

/**
 * An event schedule that follows a user's decisions, and otherwise runs the earliest event. Events that a decision
 * skips run late. A decision that has become impossible, because the code has changed since it was recorded, is
 * ignored.
 */
export class DecidedEvents implements EventSchedule {
  private readonly queue = new EventQueue();
  private decisions: ReadonlyMap<number, DecisionAt> = new Map();
  private step = 0;
  private now = 0;
  /** Must be set before the first event runs. */
  effects: DecisionEffects | undefined;

  constructor(decisions: readonly DecisionAt[]) {
    this.decide(decisions);
  }

  /** Replaces the list of decisions. Decisions for steps that have already run have no effect. */
  decide(decisions: readonly DecisionAt[]): void {
    this.decisions = new Map(decisions.map((decision) => [decision.step, decision]));
  }

  schedule(at: number, run: () => void, subject?: EventSubject): ScheduledEvent {
    return this.queue.schedule(at, run, subject);
  }

  take(): ScheduledEvent | undefined {
    const decision = this.decisions.get(++this.step);
    const event = (decision && this.decided(decision)) ?? this.queue.take();
    if (event === undefined) return undefined;
    // Time never goes back: an event that a decision skipped runs at the current time.
    this.now = Math.max(this.now, event.at);
    return event.at === this.now ? event : { ...event, at: this.now };
  }

  pending(): readonly ScheduledEvent[] {
    return this.queue.pending();
  }

  private decided(decision: DecisionAt): ScheduledEvent | undefined {
    if (!('event' in decision)) return this.inserted(() => this.effects!.apply(decision));
    // A replay file may have chosen a stale event, which is in no channel.
    const event =
      this.channels().find(({ name }) => name === decision.event)?.events[0] ??
      this.queue.pending().find(({ subject }) => subject !== undefined && channelOf(subject) === decision.event);
    if (event === undefined) return undefined;
    // A client's request can be sent at any time, so it runs now. Any other event cannot run before its scheduled time.
    const chosen = event.subject?.kind === 'request' ? { ...event, at: this.now } : { ...event };
    // Mark the event as cancelled, so that the queue does not run it again.
    event.run = undefined;
    return decision.do === 'run' ? chosen : this.inserted(() => this.effects!.change(decision, chosen));
  }

  private inserted(run: () => void): ScheduledEvent {
    return { at: this.now, order: 0, run, subject: undefined };
  }

  /**
   * The pending events that a decision can choose, by channel. Channels are sorted by their first events. Stale events
   * are left out. In a replay file, the plain name of a channel means its first event, even a stale one. So a channel
   * has a longer name while a stale event precedes its own.
   */
  channels(): readonly Channel[] {
    const channels = new Map<string, { name: string; subject: EventSubject; events: ScheduledEvent[] }>();
    const behindStale = new Set<string>();
    for (const event of this.queue.pending()) {
      const { subject } = event;
      if (subject === undefined) continue;
      const source = channelOf(subject);
      const name = behindStale.has(source) ? `${source} since the restart` : source;
      if (isStale(event)) behindStale.add(source);
      else if (channels.has(source)) channels.get(source)!.events.push(event);
      else channels.set(source, { name, subject, events: [event] });
    }
    return [...channels.values()];
  }

  /** The event that runs next if there is no decision, apart from stale events. */
  next(): ScheduledEvent | undefined {
    return this.queue.pending().find((event) => !isStale(event));
  }

  /** The number of stale events that take their steps before `next`. */
  staleSteps(): number {
    const pending = this.queue.pending();
    const next = pending.findIndex((event) => !isStale(event));
    return next === -1 ? pending.length : next;
  }
}

function isStale({ subject }: ScheduledEvent): boolean {
  return subject?.kind !== 'message' && subject?.isStale?.() === true;
}

/** The actor at which an event happens. For a message, this is the receiver. */
export function actorOf(subject: EventSubject): string {
  return subject.kind === 'message' ? actorName(subject.link.to) : subject.actor;
}

export function channelOf(subject: EventSubject): string {
  if (subject.kind !== 'message') return `${subject.actor} ${subject.kind}`;
  return `${actorName(subject.link.from)} → ${actorName(subject.link.to)}`;
}
