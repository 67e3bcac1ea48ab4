import { causalPast } from '#harness/report/model/causal-past';
import { isSimulation, messageNumberIn } from '#harness/report/model/event-data';
import { type FirstView, firstView } from '#harness/report/model/first-view';
import { lowerBound } from '#harness/report/model/interval-index';
import { type Routine, routineEvents } from '#harness/report/model/interesting-events';
import { type SentMessage, messageGroup } from '#harness/report/model/messages';
import { operationKey } from '#harness/report/model/operations';
import { type RunModel, runModelOf } from '#harness/report/model/run-model';
import { onStepAxis } from '#harness/report/model/step-axis';
import type { FailureReport, ReportAxis, ReportEvent } from '#harness/report/report-data';
import { DISK_KINDS } from '#harness/trace/vocabulary';
import { quantity } from '#kit/quantity';

/** The kinds of changes of the view. */
export type ViewChange = 'window' | 'selection' | 'filters' | 'axis' | 'theme';

/** The group of the folded messages. Its switch also shows the other folded events. */
const FOLDED: Routine = 'Raft';

/**
 * The state of the page: the visible window, the filters and the selection. The page's components change the state
 * through this class, and listen to all changes.
 */
export class View {
  readonly routine: readonly (Routine | undefined)[];
  readonly groups: readonly string[];
  readonly hiddenActors: Set<string>;
  readonly hiddenGroups = new Set<string>([FOLDED]);
  showsDisk: boolean;
  onlyPast = false;
  /** The run, with its events positioned on the current axis (virtual time or step numbers). */
  run: RunModel;
  axis: ReportAxis;
  /**
   * The part of the run that the picture shows, in the unit of the axis: virtual microseconds, or `STEP_LENGTH` per
   * step.
   */
  window: { readonly from: number; readonly to: number };
  /** The index of the selected event. */
  selected: number | undefined;
  private readonly first: FirstView;
  /** The position of each event on the step axis. */
  private readonly positions: readonly number[];
  private pastOfSelected: Uint8Array | undefined;
  private readonly listeners: ((change: ViewChange) => void)[] = [];

  /** @param width the width of the page, in pixels */
  constructor(
    private readonly report: FailureReport,
    width: number,
  ) {
    const timed = runModelOf(report);
    this.routine = routineEvents(timed);
    this.first = firstView(timed, this.routine, width);
    this.positions = onStepAxis(report).events.map(({ at }) => at);
    this.axis = this.first.axis;
    this.showsDisk = this.first.showsDisk;
    this.hiddenActors = new Set(report.actors.filter((actor) => !this.first.actors.includes(actor)));
    this.run = this.axis === 'time' ? timed : this.runOnAxis();
    const groups = [...this.run.messages.values()].map((message) => this.groupOf(message));
    this.groups = [...new Set(this.routine.includes(FOLDED) ? [...groups, FOLDED] : groups)];
    this.window = this.endWindow();
  }

  /** The window with the events that led to the failure, on the current axis. */
  endWindow(): View['window'] {
    const { endOfRun } = this.run;
    const from = this.events[this.first.firstIndex]?.at ?? 0;
    const margin = Math.max(1, (endOfRun - from) * 0.04);
    return { from: Math.max(0, from - margin), to: endOfRun + margin };
  }

  private runOnAxis(): RunModel {
    return runModelOf(this.axis === 'step' ? onStepAxis(this.report) : this.report);
  }

  /** Shows the same run on the other axis. */
  setAxis(axis: ReportAxis): void {
    this.axis = axis;
    this.run = this.runOnAxis();
    this.pastOfSelected = undefined;
    this.window = this.endWindow();
    this.changed('axis');
  }

  /** The number of the first event at or after a position on the step axis, from 1. */
  firstNumberAt(at: number): number {
    return Math.min(lowerBound(this.positions, at) + 1, this.positions.length);
  }

  /** Formats a position on the axis for display: `12.300 ms`, `event 7`, or `events 7–9` if they share it. */
  place(at: number): string {
    if (this.axis === 'time') return time(at);
    const [first, last] = [this.firstNumberAt(at), lowerBound(this.positions, at + 1)];
    return last > first ? `events ${first}–${last}` : `event ${first}`;
  }

  /** The distance of two positions: `0.300 ms`, or `3 events`. */
  distance(from: number, to: number): string {
    return this.axis === 'time'
      ? time(to - from)
      : quantity(this.firstNumberAt(to) - this.firstNumberAt(from), 'event');
  }

  /** Formats the virtual time of an event. A scripted test has no use for time, so it gets the event's number. */
  placeOf(index: number): string {
    return this.report.axis === 'time' ? time(this.report.events[index]!.at) : `event ${index + 1}`;
  }

  get events(): readonly ReportEvent[] {
    return this.run.report.events;
  }

  onChange(listener: (change: ViewChange) => void): void {
    this.listeners.push(listener);
  }

  changed(change: ViewChange): void {
    for (const listener of this.listeners) listener(change);
  }

  select(index: number | undefined): void {
    this.selected = index;
    this.pastOfSelected = undefined;
    this.changed('selection');
  }

  /**
   * The causal past of the selected event, by event index: 1 for an event in that past, 0 for an event to dim.
   * `undefined` if no event is dimmed.
   */
  get past(): Uint8Array | undefined {
    if (!this.onlyPast || this.selected === undefined || isSimulation(this.events[this.selected]!.actor))
      return undefined;
    return (this.pastOfSelected ??= causalPast(this.run, this.selected));
  }

  /** The actors with a visible lane. */
  get actors(): string[] {
    return this.run.report.actors.filter((actor) => !this.hiddenActors.has(actor));
  }

  /** The group of a message; see `messageGroup`. Periodic messages of all types are one group, as are folded ones. */
  groupOf(message: SentMessage): string {
    const routine = this.routine[message.sentIndex];
    return routine === 'periodic' || routine === FOLDED ? routine : messageGroup(message);
  }

  /** Whether the filters show this event, if it is one of a disk or a timer. */
  showsDiskAt(index: number): boolean {
    return this.routine[index] === FOLDED ? !this.hiddenGroups.has(FOLDED) : this.showsDisk;
  }

  /**
   * Whether the filters show a message. A request that was refused because the store was down is hidden: the client's
   * operation already shows it.
   */
  showsMessage(message: SentMessage): boolean {
    if (this.routine[message.sentIndex] === 'refused') return false;
    return (
      !this.hiddenGroups.has(this.groupOf(message)) &&
      !this.hiddenActors.has(message.from) &&
      !this.hiddenActors.has(message.to)
    );
  }

  /** Whether the filters show this event. */
  showsEvent(index: number): boolean {
    const event = this.events[index]!;
    if (this.hiddenActors.has(event.actor) || this.isUnchanged(index) || this.routine[index] === 'refused')
      return false;
    if (this.routine[index] === FOLDED) return !this.hiddenGroups.has(FOLDED);
    if (DISK_KINDS.has(event.kind) || event.kind === 'timer')
      return this.showsDisk || this.routine[index] === undefined;
    const message = this.messageOf(index);
    return message === undefined || !this.hiddenGroups.has(this.groupOf(message));
  }

  /** Whether the event is a status or state in which nothing changed. */
  private isUnchanged(index: number): boolean {
    const changes = this.run.statusChanges.get(index);
    return changes === undefined ? false : Object.keys(changes).length === 0;
  }

  /** The message that an event sends, receives or drops. */
  messageOf(index: number): SentMessage | undefined {
    return this.run.messages.get(messageNumberIn(this.events[index]!));
  }

  /** The nearest visible event before (-1) or after (+1) `from`; only of `actor`, if given. */
  step(from: number, direction: 1 | -1, actor?: string): number | undefined {
    for (let i = from + direction; i >= 0 && i < this.events.length; i += direction) {
      if (this.showsEvent(i) && (actor === undefined || this.events[i]!.actor === actor)) return i;
    }
    return undefined;
  }

  /** The event at the other end of a message or an operation. */
  otherEnd(index: number): number | undefined {
    const message = this.messageOf(index);
    if (message !== undefined) {
      if (message.sentIndex !== index) return message.sentIndex;
      return this.run.transmissions.find((transmission) => transmission.message === message)?.endIndex;
    }
    const { actor, kind, data } = this.events[index]!;
    if (kind !== 'invoke' && kind !== 'return') return undefined;
    const operation = this.run.operationsByKey.get(operationKey(actor, data.operation));
    return operation?.invokedIndex === index ? operation.returnedIndex : operation?.invokedIndex;
  }
}

/** Formats a virtual time in microseconds for display: `12.300 ms`. */
function time(micros: number): string {
  return `${(micros / 1000).toFixed(3)} ms`;
}
