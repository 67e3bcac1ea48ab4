import type { Decision, DecisionAt } from '#harness/simulation/decisions/decision';
import {
  EventQueue,
  type EventSchedule,
  type EventSubject,
  type ScheduledEvent,
} from '#harness/simulation/event-queue';
import { actorName } from '#harness/simulation/address';

/** The decisions about an event that waits. */
type AboutEvent = Extract<Decision, { readonly event: string }>;

/** Events that wait for the same thing: only the first of them can be chosen. */
export interface Channel {
  /** Names it in decisions: `store 1 → store 2`, `store 2 timer`. */
  readonly name: string;
  readonly subject: EventSubject;
  /** The earliest first. */
  readonly events: readonly ScheduledEvent[];
}

/** What a decision does besides choosing the next event. */
export interface DecisionEffects {
  /** Loses, duplicates or delays `event`, which was removed. */
  change(decision: Exclude<AboutEvent, { readonly do: 'run' }>, event: ScheduledEvent): void;
  /** A fault, or its end. */
  apply(decision: Exclude<Decision, AboutEvent>): void;
}

/**
 * Lets the earliest event happen, except where a decision says otherwise. The events that a decision passes over happen
 * late. A decision that is impossible, because the code has changed since, is left out.
 */
export class DecidedEvents implements EventSchedule {
  private readonly queue = new EventQueue();
  private decisions: ReadonlyMap<number, DecisionAt> = new Map();
  private step = 0;
  private now = 0;
  /** Set before the first event. */
  effects: DecisionEffects | undefined;

  constructor(decisions: readonly DecisionAt[]) {
    this.decide(decisions);
  }

  /** From now on, these decisions count. Those about earlier steps have no effect. */
  decide(decisions: readonly DecisionAt[]): void {
    this.decisions = new Map(decisions.map((decision) => [decision.step, decision]));
  }

  schedule(at: number, run: () => void, subject?: EventSubject): ScheduledEvent {
    return this.queue.schedule(at, run, subject);
  }

  get nextAt(): number | undefined {
    const { nextAt } = this.queue;
    if (nextAt === undefined) return this.decisions.has(this.step + 1) ? this.now : undefined;
    return Math.max(this.now, nextAt);
  }

  take(): ScheduledEvent | undefined {
    const decision = this.decisions.get(++this.step);
    const event = (decision && this.decided(decision)) ?? this.queue.take();
    if (event === undefined) return undefined;
    // An event that was passed over happens now.
    this.now = Math.max(this.now, event.at);
    return event.at === this.now ? event : { ...event, at: this.now };
  }

  private decided(decision: DecisionAt): ScheduledEvent | undefined {
    if (!('event' in decision)) return this.inserted(() => this.effects!.apply(decision));
    const event = this.channels().find(({ name }) => name === decision.event)?.events[0];
    if (event === undefined) return undefined;
    // Only a client can act before its time.
    const chosen = event.subject?.kind === 'request' ? { ...event, at: this.now } : { ...event };
    // For the queue it is cancelled.
    event.run = undefined;
    return decision.do === 'run' ? chosen : this.inserted(() => this.effects!.change(decision, chosen));
  }

  private inserted(run: () => void): ScheduledEvent {
    return { at: this.now, order: 0, run, subject: undefined };
  }

  /** The events that wait, and can be chosen. Channels are in the order of their first events. */
  channels(): readonly Channel[] {
    const channels = new Map<string, { name: string; subject: EventSubject; events: ScheduledEvent[] }>();
    for (const event of this.queue.pending()) {
      const { subject } = event;
      if (subject === undefined) continue;
      const name = channelOf(subject);
      const channel = channels.get(name);
      if (channel === undefined) channels.set(name, { name, subject, events: [event] });
      else channel.events.push(event);
    }
    return [...channels.values()];
  }

  /** The event that happens next if nobody decides. */
  next(): ScheduledEvent | undefined {
    return this.queue.pending()[0];
  }
}

/** Where an event happens; for a message, the receiver. */
export function actorOf(subject: EventSubject): string {
  return subject.kind === 'message' ? actorName(subject.link.to) : subject.actor;
}

export function channelOf(subject: EventSubject): string {
  if (subject.kind !== 'message') return `${subject.actor} ${subject.kind}`;
  return `${actorName(subject.link.from)} → ${actorName(subject.link.to)}`;
}
