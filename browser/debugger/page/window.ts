import type { StepEvent } from '#cli/debug/messages';
import { type RunModel, runModelOf } from '#harness/report/model/run-model';
import type { FailureReport } from '#harness/report/report-data';
import { STEP_LENGTH } from '#harness/report/model/step-axis';

/** Steps with only these events have no column: most steps are of this kind. */
const ROUTINE: ReadonlySet<string> = new Set(['timer', 'get', 'next', 'written', 'state', 'reader', 'log']);

/** The fields of a report that only its own page shows. */
const NO_REPORT: FailureReport = {
  title: '',
  testId: '',
  seed: 0,
  shownSeed: 0,
  verdict: 'pass',
  property: '',
  message: '',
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

/** The last steps before a moment. The cost depends on their number, not on the length of the run. */
export interface Recent {
  /** The position of an event is its column times `STEP_LENGTH`; of what was before the window, 0. */
  readonly run: RunModel;
  /** The steps of the columns 1, 2, … */
  readonly steps: readonly number[];
  /** The trace of the last step: indexes of `run.report.events`. */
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
  return { run: runModelOf({ ...NO_REPORT, actors, events }), steps, lastStep };
}

/** Binary search: the trace can have 100,000 events. */
export function firstAfter(trace: readonly StepEvent[], step: number): number {
  let [low, high] = [0, trace.length];
  while (low < high) {
    const middle = (low + high) >> 1;
    if (trace[middle]!.step <= step) low = middle + 1;
    else high = middle;
  }
  return low;
}

/**
 * Messages and calls that began earlier than so many events before the window come from the left edge of the picture
 * anyway.
 */
const SEARCHED_EVENTS = 1_000;

/**
 * From the events before the window, those that it continues: the last status of each store, calls without an answer,
 * messages in flight.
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

const STANDING: ReadonlySet<string> = new Set(['status', 'start', 'crash', 'pause', 'resume']);
const PASSING: ReadonlySet<string> = new Set(['send', 'receive', 'drop', 'invoke', 'return']);
/** After these, a message or call is over. */
const ENDS: ReadonlySet<string> = new Set(['receive', 'drop', 'return']);

/** What an event is about. A later event about the same thing replaces it. */
function subjectOf({ actor, kind, data }: StepEvent): string {
  if (kind === 'status') return `${actor} status ${data['region'] ?? ''}`;
  if (STANDING.has(kind)) return `${actor} condition`;
  return data['message'] === undefined ? `${actor} operation ${data['operation']}` : `message ${data['message']}`;
}
