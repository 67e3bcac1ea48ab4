import type { StepEvent } from '#cli/debug/messages';
import { type RunModel, runModelOf } from '#harness/report/model/run-model';
import type { FailureReport } from '#harness/report/report-data';
import { STEP_LENGTH } from '#harness/report/model/step-axis';
import { ENDS, subjectOf } from '#harness/report/decisive-part';

/** Routine kinds of events. A step that has only such events, as most steps do, gets no column in the diagram. */
const ROUTINE: ReadonlySet<string> = new Set(['timer', 'get', 'next', 'written', 'state', 'reader', 'log']);

/** Empty values for the report fields that the debugger does not show. */
const NO_REPORT: FailureReport = {
  title: '',
  testId: '',
  seed: 0,
  shownSeed: 0,
  verdict: 'pass',
  property: '',
  message: '',
  story: { actors: [], steps: [] },
  references: '',
  docs: '',
  replay: '',
  axis: 'step',
  leftOut: 0,
  actors: [],
  faults: [],
  events: [],
  illegalOperations: [],
  history: '',
};

/**
 * The last few steps up to the current one, which the diagram shows. Computing them takes time proportional to their
 * number, not to the length of the run.
 */
export interface Recent {
  /**
   * The model from which these steps are drawn. In it, an event's position is its column number times `STEP_LENGTH`.
   * Events that precede the first column are at position 0.
   */
  readonly run: RunModel;
  /** The step number that each column of the diagram shows, from left to right. */
  readonly steps: readonly number[];
  /** The virtual time of each column, for display. */
  readonly times: readonly string[];
  /** The events of the last step, as indexes into `run.report.events`. */
  readonly lastStep: readonly number[];
}

export function recentSteps(
  trace: readonly StepEvent[],
  step: number,
  { columns, actors }: { columns: number; actors: readonly string[] },
): Recent {
  const end = firstAfter(trace, step);
  const steps: number[] = [];
  let begin = end;
  while (begin > 0) {
    const event = trace[begin - 1]!;
    const isNew = steps[0] !== event.step && (event.step === step || !ROUTINE.has(event.kind));
    if (isNew && steps.length === columns) break;
    if (isNew) steps.unshift(event.step);
    begin--;
  }
  const shown = trace.slice(begin, end);
  const columnOf = new Map(steps.map((one, index) => [one, index + 1]));
  let column = 0;
  const placed = shown.map((event) => ({ ...event, at: (column = columnOf.get(event.step) ?? column) * STEP_LENGTH }));
  const before = stillTrue(trace, begin).map((event) => ({ ...event, at: 0 }));
  const events = [...before, ...placed];
  const lastStep = events.flatMap((event, index) => (event.step === step ? [index] : []));
  const times = steps.map((one) => timeAfter(trace, one));
  return { run: runModelOf({ ...NO_REPORT, actors, events }), steps, times, lastStep };
}

/** Whether a step has only routine events, such as a timer without an effect. */
export function isRoutineStep(trace: readonly StepEvent[], step: number): boolean {
  return trace.slice(firstAfter(trace, step - 1), firstAfter(trace, step)).every(({ kind }) => ROUTINE.has(kind));
}

/** The index of the first event after `step`. It uses binary search, because a trace can have 100,000 events. */
export function firstAfter(trace: readonly StepEvent[], step: number): number {
  let [low, high] = [0, trace.length];
  while (low < high) {
    const middle = (low + high) >> 1;
    if (trace[middle]!.step <= step) low = middle + 1;
    else high = middle;
  }
  return low;
}

/** The virtual time after `step`, for display: `12.3 ms`. */
export function timeAfter(trace: readonly StepEvent[], step: number): string {
  return milliseconds(trace[firstAfter(trace, step) - 1]?.at ?? 0);
}

export function milliseconds(micros: number): string {
  return `${(micros / 1000).toFixed(1)} ms`;
}

/**
 * How many events before the first visible step are searched for messages and calls that are still in flight. Older
 * ones would start at the left edge of the picture anyway.
 */
const SEARCHED_EVENTS = 1_000;

/**
 * The events before the first visible step that still affect the diagram: the last status of each store, unanswered
 * calls, and messages in flight.
 */
function stillTrue(trace: readonly StepEvent[], end: number): StepEvent[] {
  const found: StepEvent[] = [];
  const seen = new Set<string>();
  for (let i = end - 1; i >= 0; i--) {
    const event = trace[i]!;
    if (!STANDING.has(event.kind) && (i < end - SEARCHED_EVENTS || !PASSING.has(event.kind))) continue;
    const name = subjectOf(event);
    if (!seen.has(name) && !ENDS.has(event.kind)) found.push(event);
    seen.add(name);
  }
  return found.reverse();
}

const STANDING: ReadonlySet<string> = new Set(['status', 'description', 'start', 'crash', 'pause', 'resume']);
const PASSING: ReadonlySet<string> = new Set(['send', 'receive', 'drop', 'invoke', 'return', 'file', 'file done']);
