/** Finds the events and the time of a step in a trace. */
import type { StepEvent } from '#cli/debug/messages';

const ROUTINE: ReadonlySet<string> = new Set(['timer', 'get', 'next', 'written', 'state', 'reader', 'log']);

/** Whether an event is of a kind that is too frequent to be worth a look. Most steps have only such events. */
export function isRoutine({ kind }: StepEvent): boolean {
  return ROUTINE.has(kind);
}

/** Whether a step has only routine events, such as a timer without an effect. */
export function isRoutineStep(trace: readonly StepEvent[], step: number): boolean {
  return trace.slice(firstAfter(trace, step - 1), firstAfter(trace, step)).every(isRoutine);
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
