import type { FailureReport, ReportFault } from '#harness/report/report-data';
import { lowerBound } from '#harness/report/model/interval-index';
import { stepsOf } from '#harness/report/model/steps';

/** The length of one step on the axis. The axis is in microseconds, so one step is displayed like one millisecond. */
export const STEP_LENGTH = 1000;

/**
 * Converts a report from the time axis to the step axis: each time is replaced by the position of its step. Steps are
 * evenly spaced, so idle time takes no space and simultaneous events do not overlap.
 */
export function onStepAxis(report: FailureReport): FailureReport {
  const steps = stepsOf(report.events);
  const events = report.events.map((event, index) => ({ ...event, at: (steps[index]! + 1) * STEP_LENGTH }));
  const times = report.events.map(({ at }) => at);
  const positionOf = (micros: number): number =>
    events[lowerBound(times, micros)]?.at ?? (events.at(-1)?.at ?? 0) + STEP_LENGTH;
  const placed = (fault: ReportFault): ReportFault => {
    // Shift by half a step, so that the fault is drawn as beginning and ending between two steps.
    const boundary = (micros: number): number => positionOf(micros) - STEP_LENGTH / 2;
    const fromMicros = boundary(fault.fromMicros);
    // A fault during which nothing happens must still be visible.
    const toMicros = fault.toMicros === null ? null : Math.max(boundary(fault.toMicros), fromMicros + STEP_LENGTH / 4);
    return { ...fault, fromMicros, toMicros };
  };
  return { ...report, events, faults: report.faults.map(placed) };
}
