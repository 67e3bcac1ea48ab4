/** Selects the part of a trace that the diagram shows, and places its events in columns. */
import type { StepEvent } from '#cli/debug/messages';
import { ENDS, subjectOf } from '#harness/report/decisive-part';
import { type RecordedRun, type RunModel, runModelOf } from '#harness/report/model/run-model';
import { STEP_LENGTH } from '#harness/report/model/step-axis';

import { firstAfter, isRoutine, timeAfter } from './trace-steps';

/** The kinds of events that change the state of a store. The last one counts, however old it is. */
const STANDING: ReadonlySet<string> = new Set(['status', 'description', 'start', 'crash', 'pause', 'resume']);

/** The kinds of events that begin or end a message or a call. */
const PASSING: ReadonlySet<string> = new Set(['send', 'receive', 'drop', 'invoke', 'return', 'file', 'file done']);

/**
 * How many events before the first visible step are searched for messages and calls that are still in flight. Older
 * ones would start at the left edge of the picture anyway.
 */
const SEARCHED_EVENTS = 1_000;

/**
 * The last few steps up to the current one, which the diagram shows. Computing them takes time proportional to their
 * number, not to the length of the run.
 */
export interface Recent {
  /**
   * The model from which these steps are drawn. In it, an event's position is its column number times `STEP_LENGTH`.
   * Events that precede the first column are at position 0.
   */
  readonly run: RunModel<RecordedRun>;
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
  const { steps, begin } = chooseSteps(trace, { end, current: step, columns });

  const atLeftEdge = stillTrue(trace, begin).map((event) => ({ ...event, at: 0 }));
  const events = [...atLeftEdge, ...placeInColumns(trace.slice(begin, end), steps)];

  return {
    run: runModelOf({ actors, events }),
    steps,
    times: steps.map((shown) => timeAfter(trace, shown)),
    lastStep: events.flatMap((event, index) => (event.step === step ? [index] : [])),
  };
}

/**
 * Goes back from the index `end` until the columns are full. A step with only routine events gets no column, unless it
 * is the current one.
 *
 * @returns the step of each column, and the index of the first event that is shown
 */
function chooseSteps(
  trace: readonly StepEvent[],
  { end, current, columns }: { end: number; current: number; columns: number },
): { steps: readonly number[]; begin: number } {
  const steps: number[] = [];
  for (let index = end - 1; index >= 0; index--) {
    const event = trace[index]!;
    const deservesColumn = event.step === current || !isRoutine(event);
    if (!deservesColumn || event.step === steps[0]) continue;
    if (steps.length === columns) return { steps, begin: index + 1 };
    steps.unshift(event.step);
  }
  return { steps, begin: 0 };
}

/** Replaces each event's time with the position of its column. A step without a column joins the one to its left. */
function placeInColumns(events: readonly StepEvent[], steps: readonly number[]): StepEvent[] {
  const columnOfStep = new Map(steps.map((step, index) => [step, index + 1]));
  const placed: StepEvent[] = [];
  let column = 0;
  for (const event of events) {
    column = columnOfStep.get(event.step) ?? column;
    placed.push({ ...event, at: column * STEP_LENGTH });
  }
  return placed;
}

/**
 * The events before the first visible step that still affect the diagram: the last status of each store, unanswered
 * calls, and messages in flight.
 */
function stillTrue(trace: readonly StepEvent[], end: number): StepEvent[] {
  const found: StepEvent[] = [];
  const seen = new Set<string>();
  for (let index = end - 1; index >= 0; index--) {
    const event = trace[index]!;
    const isRecent = index >= end - SEARCHED_EVENTS;
    const mayMatter = STANDING.has(event.kind) || (isRecent && PASSING.has(event.kind));
    if (!mayMatter) continue;

    // We go backwards, so the first event that we see of a subject is its latest.
    const subject = subjectOf(event);
    if (!seen.has(subject) && !ENDS.has(event.kind)) found.push(event);
    seen.add(subject);
  }
  return found.reverse();
}
