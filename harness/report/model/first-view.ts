/** Chooses what the trace of a report shows when it is opened: the end of the run, large enough to read. */
import { isSimulation } from '#harness/report/model/event-data';
import { changesFiles } from '#harness/report/model/files';
import { FEW_EVENTS, type Routine } from '#harness/report/model/interesting-events';
import type { RunModel } from '#harness/report/model/run-model';
import type { ReportAxis } from '#harness/report/report-data';
import { laneKind } from '#harness/report/report-events';

export interface FirstView {
  /** The index of the first event in the view. The view ends with the run. */
  readonly firstIndex: number;
  readonly axis: ReportAxis;
  /** The actors whose lanes are shown, in the order of the report. */
  readonly actors: readonly string[];
  /** Whether disk events and timers are shown. */
  readonly showsDisk: boolean;
}

/** The width of the page per step in the view. It leaves room for the labels of messages. */
const PIXELS_PER_STEP = 45;
const STEPS = { min: 8, max: 40 };

/** A run with more actors than `above` shows only its stores, its scheduler, and `others` further lanes. */
const LANES = { above: 12, others: 4 };

/** The time axis is used if it separates at least this share of the steps that the step axis separates. */
const SEPARATED_MIN = 0.75;

/**
 * @param run the run on the time axis
 * @param routine see `routineEvents`
 * @param width the width of the page, in pixels
 */
export function firstView(run: RunModel, routine: readonly (Routine | undefined)[], width: number): FirstView {
  const { events } = run.report;
  const count = Math.min(STEPS.max, Math.max(STEPS.min, Math.floor(width / PIXELS_PER_STEP)));
  // Writes are often the subject of a short run, of a test that calls the solution directly, and of a run with files.
  const showsDisk = events.length <= FEW_EVENTS || run.report.axis === 'step' || run.fileCalls.size > 0;
  const notable = [...events.keys()].filter(
    (index) => routine[index] === undefined || (showsDisk && routine[index] === 'disk' && changesDisk(run, index)),
  );
  const actors = decisiveActors(run, notable);
  const steps = notable
    .filter((index) => actors.includes(events[index]!.actor) || isSimulation(events[index]!.actor))
    .filter((index, i, all) => i === 0 || run.steps[index] !== run.steps[all[i - 1]!]);
  const firstIndex = steps.at(-count) ?? 0;
  const shown = steps.filter((index) => index >= firstIndex);
  return { firstIndex, axis: axisFor(run, shown, count), actors, showsDisk };
}

/** Whether the event begins a write of an engine, or a call that changes or syncs files. */
export function changesDisk({ report, fileCalls }: RunModel, index: number): boolean {
  const { kind } = report.events[index]!;
  return kind === 'write' || (kind === 'file' && changesFiles(fileCalls.get(index)!));
}

/** Of many clients or regions, chooses those of the story, then those that acted last. */
function decisiveActors({ report }: RunModel, notable: readonly number[]): readonly string[] {
  const { actors, events, story } = report;
  if (actors.length <= LANES.above) return actors;
  const isKept = (actor: string): boolean => ['store', 'scheduler'].includes(laneKind(actor));
  const ranked = new Set([
    ...story.actors.map(({ name }) => name),
    ...notable.map((index) => events[index]!.actor).reverse(),
    ...actors,
  ]);
  const others = [...ranked].filter((actor) => actors.includes(actor) && !isKept(actor)).slice(0, LANES.others);
  return actors.filter((actor) => isKept(actor) || others.includes(actor));
}

/**
 * The time axis, unless idle time would squeeze the steps together.
 * @param shown the first event of each step in the view
 * @param places the number of steps that the view can separate
 */
function axisFor({ report, steps }: RunModel, shown: readonly number[], places: number): ReportAxis {
  if (report.axis === 'step') return 'step';
  const separated = (positions: readonly number[]): number => {
    const length = Math.max(1, positions.at(-1)! - positions[0]!);
    return new Set(positions.map((at) => Math.round(((at - positions[0]!) / length) * places))).size;
  };
  const byTime = separated(shown.map((index) => report.events[index]!.at));
  return byTime >= SEPARATED_MIN * separated(shown.map((index) => steps[index]!)) ? 'time' : 'step';
}
