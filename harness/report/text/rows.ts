import { quantity } from '#kit/quantity';
import { describeEvent } from '#harness/report/model/describe-event';
import { changesFiles, powerFailuresOf, syncsFiles } from '#harness/report/model/files';
import { FEW_EVENTS, type Routine, routineEvents } from '#harness/report/model/interesting-events';
import type { RunModel } from '#harness/report/model/run-model';
import type { ReportEvent, ReportFault } from '#harness/report/report-data';
import { END_OF_RANGE } from '#harness/trace/vocabulary';

import { foldRepetitions } from './fold-repetitions';
import type { Cell, Row } from './row';

/**
 * Events are never folded near the failure: the last `NEAR_END` events of the run, the `BEFORE_OPERATION` events before
 * an illegal operation, and those during it.
 */
const NEAR_END = 80;
const BEFORE_OPERATION = 20;

/** The changes of files among this many events before the last power failure are not folded either. */
const BEFORE_POWER_FAILURE = 120;

/**
 * Builds one row per step of the run. Routine events far from the end are folded into a row that counts them, and so
 * are repetitions.
 */
export function rowsOf(run: RunModel): Row[] {
  const rows: Row[] = [];
  const shows = shownRoutine(run);
  let folded: { actor: string; what: Routine }[] = [];
  let foldedAt = { at: 0, event: 0 };
  const unfold = (): void => {
    const cells = countByActor(folded);
    if (cells.length > 0) rows.push({ ...foldedAt, folded: true, cells });
    folded = [];
  };
  run.report.events.forEach((event, index) => {
    const place = { at: event.at, event: index + 1 };
    const what = shows[index];
    if (what !== undefined) {
      if (folded.length === 0) foldedAt = place;
      // Count a refused request and a call of files only once. Their other events are treated as `state` events, which
      // are not counted.
      const isCounted = what === 'refused' ? event.kind === 'return' : event.kind !== 'file done';
      folded.push({ actor: event.actor, what: isCounted ? what : 'state' });
      return;
    }
    unfold();
    const cell = { actor: event.actor, text: describeEvent(run, index), ...forComparison(run, index) };
    // Skip a status event that changes nothing.
    if (cell.text === '') return;
    const last = rows.at(-1);
    // Append in place instead of copying, because a step can have many events.
    if (last !== undefined && run.steps[last.event - 1] === run.steps[index] && !last.folded)
      (last.cells as Cell[]).push(cell);
    else rows.push({ ...place, folded: false, cells: [cell] });
  });
  unfold();
  return foldRepetitions(rows);
}

/** Repetitions differ in the numbers of messages, writes and readers, and in the ticks of a timer. */
function forComparison({ report, messages, statusChanges }: RunModel, index: number): Partial<Cell> {
  const { kind, data } = report.events[index]!;
  const changes = statusChanges.get(index);
  const of = (...parts: unknown[]): Partial<Cell> => ({ essence: JSON.stringify([kind, ...parts]) });
  if (kind === 'send' || kind === 'receive' || kind === 'drop') {
    const { from, to, type, summary } = messages.get(data.message) ?? {};
    return of(from, to, type, summary, kind === 'drop' && data.why, kind === 'receive' && data.isGhost);
  }
  if (kind === 'write') return of(data.sync, data.operations);
  if (kind === 'reader') return of(data.opened, data.innermost);
  if (kind === 'next') return { iterates: data.key !== END_OF_RANGE };
  if (kind === 'state' && changes?.timer !== undefined) return of({ ...changes, timer: '' });
  return kind === 'written' ? of() : {};
}

/**
 * Decides which events the table hides. Returns, for each event, its `Routine` kind if it is hidden, and `undefined` if
 * it is shown. A heartbeat or a periodic message is shown if another event of its step is shown.
 */
function shownRoutine(run: RunModel): (Routine | undefined)[] {
  const { length } = run.report.events;
  const routine = routineEvents(run);
  const notable = new Set(run.steps.filter((_, index) => routine[index] === undefined));
  const illegal = run.operations.filter((operation) => operation.illegal);
  const isNear = (index: number): boolean =>
    index >= length - NEAR_END ||
    illegal.some(
      ({ invokedIndex, returnedIndex = length }) => index >= invokedIndex - BEFORE_OPERATION && index <= returnedIndex,
    );
  const isOfTransactions = run.report.anomaly !== undefined;
  const powerFailure = powerFailuresOf(run.report.events).at(-1)?.index ?? -1;
  const isShown = (what: Routine, index: number): boolean => {
    const { kind } = run.report.events[index]!;
    const call = run.fileCalls.get(index);
    if (what === 'Raft') return false;
    // The section about the files lists those that a power failure did not change.
    if (kind === 'crashed file') return false;
    // It matters when a sync completes, because only then is anything durable.
    if (kind === 'file done' && !syncsFiles(call ?? {})) return false;
    const isBeforeFailure = index < powerFailure && index >= powerFailure - BEFORE_POWER_FAILURE;
    if (call !== undefined && changesFiles(call) && isBeforeFailure) return true;
    if (isOfTransactions && what !== 'heartbeat') return isAboutTransactions(run.report.events[index]!);
    if (what === 'refused') return false;
    if (what === 'timer') return isNear(index);
    if (what === 'heartbeat' || what === 'periodic') return notable.has(run.steps[index]!);
    return length <= FEW_EVENTS || isNear(index);
  };
  return routine.map((what, index) => {
    const kind = what ?? (isOfTransactions && isProgress(run, index) ? 'state' : undefined);
    return kind === undefined || isShown(kind, index) ? undefined : kind;
  });
}

/**
 * Whether a disk event concerns the locks, records and values of transactions. Writes to the Raft log do not count,
 * because they repeat the same data.
 */
function isAboutTransactions({ kind, data }: ReportEvent): boolean {
  const written = kind === 'write' && !data.sync ? (data.batch ?? []) : [];
  const records = kind === 'get' || kind === 'next' ? [data.stored] : written;
  return records.some((each) => each?.record === 'lock' || each?.record === 'write' || each?.record === 'value');
}

/** Whether only the commit index or the applied index of a peer has changed. */
function isProgress({ report, statusChanges }: RunModel, index: number): boolean {
  const changes = report.events[index]!.kind === 'status' ? statusChanges.get(index) : undefined;
  return changes !== undefined && Object.keys(changes).every((name) => ['region', 'commit', 'applied'].includes(name));
}

/**
 * Counts each actor's folded events: `… 3 disk events, 2 heartbeat events`. Changes of internal state and timers are
 * not counted, because the next status shows their effect.
 */
function countByActor(folded: readonly { actor: string; what: Routine }[]): Cell[] {
  const counts = new Map<string, Map<Routine, number>>();
  for (const { actor, what } of folded) {
    if (what === 'state' || what === 'timer') continue;
    const ofActor = counts.get(actor) ?? new Map<Routine, number>();
    counts.set(actor, ofActor.set(what, (ofActor.get(what) ?? 0) + 1));
  }
  return [...counts].map(([actor, ofActor]) => ({ actor, text: printCounts([...ofActor]) }));
}

function printCounts(counts: readonly (readonly [Routine, number])[]): string {
  const texts = counts.map(([what, count]) =>
    quantity(count, what === 'refused' ? 'refused request' : `${what} event`),
  );
  return `… ${texts.join(', ')}`;
}

/** The start and the end of each fault, as rows across all columns. */
export function faultRows(faults: readonly ReportFault[]): Row[] {
  const row = (at: number, text: string): Row => ({ at, event: 0, folded: false, cells: [{ actor: 'fault', text }] });
  return faults.flatMap(({ label, kind, fromMicros, toMicros }) => [
    row(fromMicros, label),
    ...(toMicros === null || toMicros === fromMicros ? [] : [row(toMicros, `${kind} ends`)]),
  ]);
}
