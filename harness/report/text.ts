import { shrunkRun } from '#harness/report/shrunk-run';
import { omission } from '#harness/report/omission';
import { hintCommand } from '#harness/report/hint-command';
import { whatToRead } from '#harness/report/what-to-read';
import { type RunModel, runModelOf } from '#harness/report/model/run-model';
import { type FailureReport, type ReportFault, NO_REPLAY } from '#harness/report/report-data';
import { describeMoment, regionTimeline } from '#harness/report/model/region-timeline';
import { historyTitle } from '#harness/report/model/event-data';
import { printAnomaly } from '#harness/report/text/anomaly-table';
import { describeField, describeStoreStatus } from '#harness/report/model/describe-event';
import type { TimelineSpan } from '#harness/report/model/actor-timelines';
import { splitState, statesAt } from '#harness/report/model/state-at';
import { printTable } from '#harness/report/text/table';
import { visibleText } from '#kit/visible-text';

/** The default width of the table, in characters. */
const DEFAULT_WIDTH = 160;

/**
 * A failing run as text: the failure and the command that reproduces it, the faults, the history of the clients, and a
 * table of all events with one column per actor.
 * @param options.width the width of the table, in characters; a column has at least 12
 */
export function printReport(report: FailureReport, { width = DEFAULT_WIDTH }: { width?: number } = {}): string {
  const run = runModelOf(report);
  const sections = [
    head(report),
    ...(report.anomaly === undefined ? [] : [printAnomaly(report.anomaly, width)]),
    `Faults:\n${report.faults.map(printFault).join('\n') || '  none'}`,
    ...(report.history === '' ? [] : [`${historyTitle(report)}:\n${indent(report.history)}`]),
    ...regions(report),
    `Events:${leftOut(report)}\n${printTable(run, width)}`,
    ...printFinalStates(run),
  ];
  return `${visibleText(sections.join('\n\n'))}\n`;
}

function head(report: FailureReport): string {
  const { title, testId, seed, verdict, property, message, replay, debug, references, docs } = report;
  return [
    title,
    `${testId}, seed ${seed}: ${verdict}, ${property}`,
    '',
    indent(message),
    '',
    ...shrunkRun(report),
    `Reproduce: ${replay || NO_REPLAY}`,
    ...(debug === undefined ? [] : [`Debug:     ${debug}`]),
    `Read:      ${whatToRead({ docs, references })}`,
    ...(report.hasHints === false ? [] : [`Hints:     ${hintCommand(testId, replay)}`]),
  ].join('\n');
}

/** The section that lists the changes of the regions; empty if there were none. */
function regions({ events }: FailureReport): string[] {
  const lines = regionTimeline(events).map(
    (moment) => `  ${(moment.at / 1000).toFixed(3).padStart(10)} ms  ${describeMoment(moment)}`,
  );
  return lines.length === 0 ? [] : [`Regions:\n${lines.join('\n')}`];
}

function printFault({ label, fromMicros, toMicros }: ReportFault): string {
  const until = toMicros === null ? 'the end' : `${toMicros / 1000} ms`;
  return `  ${fromMicros / 1000} ms to ${until}: ${label}`;
}

/** A note on what the report omits: the parts of the test that passed, and the less relevant events of a long run. */
function leftOut(report: FailureReport): string {
  const { leftOut: count } = report;
  const part =
    count === 0
      ? ''
      : ` only the part of the test that failed. Earlier parts with ${count} other nodes or peers passed.`;
  return [part, ...omission(report)].join(' ').trimEnd();
}

function indent(text: string): string {
  return text.replace(/^(?=.)/gm, '  ');
}

/**
 * The section with the final state of each store and node: its status in one line, and its internal state below. Empty
 * if there are no states.
 */
function printFinalStates(run: RunModel): string[] {
  const lines = statesAt(run, run.report.events.length - 1).flatMap((state) =>
    state.kind === 'client' ? [] : state.peers.flatMap(({ region, span }) => printPeer(state.actor, region, span)),
  );
  return lines.length === 0 ? [] : [`State when the run ended:\n${lines.join('\n')}`];
}

function printPeer(actor: string, region: number | undefined, { condition, status }: TimelineSpan): string[] {
  const { fields, details } = splitState(status);
  const name = region === undefined ? actor : `${actor}, region ${region}`;
  if (condition !== 'up') return [`  ${name}: ${condition}`];
  const standing = describeStoreStatus(fields);
  if (standing === '' && details.length === 0) return [];
  return [`  ${name}: ${standing}`.trimEnd(), ...details.map(([field, value]) => `    ${describeField(field, value)}`)];
}
