import type { Address } from '#harness/simulation/address';
import type { MessageNote } from '#harness/trace/facts';

/**
 * Describes an event for the debugger, where the user chooses the next event. The test's own steps have no subject and
 * cannot be chosen.
 */
export type EventSubject = MessagesInFlight | LocalEvent;

export interface LocalEvent {
  /**
   * `arrival` is an event that was held back while the store was paused or slow. `request` is a client's request, which
   * can be sent at any time.
   */
  readonly kind: 'timer' | 'disk' | 'arrival' | 'request';
  readonly actor: string;
  /** Returns a one-line description of the event. */
  readonly about?: () => string;
  /** Whether the incarnation that waits for the event has ended. Such an event still takes a step, but does nothing. */
  readonly isStale?: () => boolean;
}

export interface MessagesInFlight {
  readonly kind: 'message';
  readonly link: { readonly from: Address; readonly to: Address };
  readonly messages: readonly {
    readonly number?: number;
    readonly type: string;
    readonly body: unknown;
    readonly isConnectionError?: boolean;
    readonly summary?: (body: unknown) => string | MessageNote;
  }[];
}

/** An event at a virtual time. */
export interface ScheduledEvent {
  /** Virtual microseconds, an integer. */
  readonly at: number;
  /** The order of events at the same time: first scheduled, first run. */
  readonly order: number;
  /** The event's action; `undefined` once the event has run or was cancelled. */
  run: (() => void) | undefined;
  readonly subject: EventSubject | undefined;
}

/** Decides which event is next. */
export interface EventSchedule {
  schedule(at: number, run: () => void, subject?: EventSubject): ScheduledEvent;
  /** Removes and returns the next event that was not cancelled; `undefined` if there is none. */
  take(): ScheduledEvent | undefined;
  /** All events that were not cancelled, in the order of their times. */
  pending(): readonly ScheduledEvent[];
}

/**
 * Holds the events that have not happened yet, as a binary heap on time, then order. Cancelled events stay in the heap
 * until they are due, and are skipped then.
 */
export class EventQueue implements EventSchedule {
  private readonly heap: ScheduledEvent[] = [];
  private scheduled = 0;

  schedule(at: number, run: () => void, subject?: EventSubject): ScheduledEvent {
    const event: ScheduledEvent = { at, order: this.scheduled++, run, subject };
    this.heap.push(event);
    this.siftUp(this.heap.length - 1);
    return event;
  }

  take(): ScheduledEvent | undefined {
    for (;;) {
      const first = this.takeAny();
      if (first === undefined || first.run !== undefined) return first;
    }
  }

  pending(): readonly ScheduledEvent[] {
    return this.heap.filter(({ run }) => run !== undefined).sort((left, right) => (isBefore(left, right) ? -1 : 1));
  }

  private takeAny(): ScheduledEvent | undefined {
    const first = this.heap[0];
    const last = this.heap.pop();
    if (last !== undefined && last !== first) {
      this.heap[0] = last;
      this.siftDown(0);
    }
    return first;
  }

  private siftUp(start: number): void {
    const heap = this.heap;
    const event = heap[start]!;
    let child = start;
    while (child > 0) {
      const parent = (child - 1) >> 1;
      if (!isBefore(event, heap[parent]!)) break;
      heap[child] = heap[parent]!;
      child = parent;
    }
    heap[child] = event;
  }

  private siftDown(start: number): void {
    const heap = this.heap;
    const event = heap[start]!;
    let parent = start;
    for (;;) {
      let child = 2 * parent + 1;
      if (child >= heap.length) break;
      if (child + 1 < heap.length && isBefore(heap[child + 1]!, heap[child]!)) child++;
      if (!isBefore(heap[child]!, event)) break;
      heap[parent] = heap[child]!;
      parent = child;
    }
    heap[parent] = event;
  }
}

function isBefore(left: ScheduledEvent, right: ScheduledEvent): boolean {
  return left.at < right.at || (left.at === right.at && left.order < right.order);
}
