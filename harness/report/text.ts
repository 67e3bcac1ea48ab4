import { omission } from '#harness/report/omission';
import { whatToRead } from '#harness/report/what-to-read';
import { type RunModel, runModelOf } from '#harness/report/model/run-model';
import { type FailureReport, HISTORY_TITLE, type ReportFault } from '#harness/report/report-data';
import { describeMoment, regionTimeline } from '#harness/report/model/region-timeline';
import { type ReportView, reportView } from '#harness/report/failure-view';
import { comparisonLines } from '#harness/report/text/comparison-table';
import { storyTable } from '#harness/report/text/story-table';
import { viewParagraphs } from '#harness/report/text/view-lines';
import { describeField, describeStoreStatus } from '#harness/report/model/describe-event';
import type { TimelineSpan } from '#harness/report/model/actor-timelines';
import { splitState, statesAt } from '#harness/report/model/state-at';
import { printTable } from '#harness/report/text/table';
import { powerFailuresOf } from '#harness/report/model/files';
import { printPowerFailures } from '#harness/report/text/files-table';
import { wrap, wrapText } from '#harness/report/text/wrap';
import { entryNotation } from '#harness/report/entry-notation';
import { quantity } from '#kit/quantity';
import { visibleText } from '#kit/visible-text';

/** The default width of the report, in characters: that of a standard terminal. */
const DEFAULT_WIDTH = 80;

/** The width of the labels of the commands, such as `Repeat: `. */
const LABEL_WIDTH = 8;

/**
 * A failing run as text: the failure with its story, the faults, the history of the clients, a table of
 * all events, the final states, and the commands that repeat the run.
 * @param options.width the maximum length of a line, except for commands: they stay on one line, so that they can be
 *   copied into any shell
 */
export function printReport(report: FailureReport, { width = DEFAULT_WIDTH }: { width?: number } = {}): string {
  const run = runModelOf(report);
  const { testId, seed } = report;
  const table = printTable(run, width);
  const view = reportView(report);
  const sections = [
    ...viewParagraphs(view, { columns: width, rest: 'below' }).map((lines) => lines.join('\n')),
    ...printRest(report, view, width),
    ...entryNotation(report),
    ...printPowerFailures(powerFailuresOf(report.events)),
    ...printFaults(report),
    ...(report.history === '' ? [] : [`${HISTORY_TITLE}:\n${indent(report.history)}`]),
    ...regions(report),
    `Events:${leftOut(report)}\n${table}`,
    ...printFinalStates(run),
  ];
  const text = [`${view.title}\n${testId}, seed ${seed}${view.isShrunk ? ' (shrunk)' : ''}`, ...sections].join('\n\n');
  return `${wrapText(visibleText(text), width)}\n\n${visibleText(printActions(report, view, width))}\n`;
}

function printRest({ story }: FailureReport, view: ReportView, width: number): string[] {
  const { wholeCall, wholeMessage, hasMoreSteps } = view;
  const { header, steps } = storyTable(story, width);
  const table = story.comparison === undefined ? [] : comparisonLines(story.comparison, width);
  return [
    wholeCall && [`${wholeCall.title}:`, indent(wholeCall.text)],
    wholeMessage && [`${wholeMessage.title}:`, indent(wholeMessage.text), ...table],
    hasMoreSteps && ['All steps:', ...(header === '' ? [] : [header]), ...steps.flat()],
  ].flatMap((lines) => (lines ? lines.join('\n') : []));
}

function printActions(report: FailureReport, { withheld, actions, hintCommands }: ReportView, width: number): string {
  const lines: string[] = [];
  for (const { label, purpose, text } of actions) {
    if (purpose !== undefined) lines.push(...wrap(purpose, width));
    lines.push(...labelled(label, [text]));
  }
  lines.push(...labelled('Read', wrap(whatToRead(report), width - LABEL_WIDTH)));
  if (hintCommands !== undefined) {
    // The text does not have the first hint, which the terminal has shown.
    const offersFirst = report.hint !== undefined && withheld === undefined;
    lines.push(...labelled('Hints', [offersFirst ? hintCommands.first : hintCommands.next]));
  }
  return lines.join('\n');
}

/** Indents lines, and puts a label before the first. */
function labelled(label: string, lines: readonly string[]): string[] {
  return lines.map((line, i) => {
    const margin = i === 0 ? `${label}:` : '';
    return margin.padEnd(LABEL_WIDTH) + line;
  });
}

/** The section that lists the changes of the regions; empty if there were none. */
function regions({ events }: FailureReport): string[] {
  const lines = regionTimeline(events).map(
    (moment) => `  ${(moment.at / 1000).toFixed(3).padStart(10)} ms  ${describeMoment(moment)}`,
  );
  return lines.length === 0 ? [] : [`Regions:\n${lines.join('\n')}`];
}

/** Empty if none is listed. The faults of a scripted test are only among its events. */
function printFaults({ faults, decidedFaults = [] }: FailureReport): string[] {
  const lines = [...inOrder(faults).map(printFault), ...decidedFaults.map((fault) => `  decided: ${fault}`)];
  return lines.length === 0 ? [] : [`Faults:\n${lines.join('\n')}`];
}

function inOrder(faults: readonly ReportFault[]): readonly ReportFault[] {
  return faults.toSorted((left, right) => left.fromMicros - right.fromMicros);
}

function printFault({ label, fromMicros, toMicros }: ReportFault): string {
  if (toMicros === fromMicros) return `  ${fromMicros / 1000} ms: ${label}`;
  const until = toMicros === null ? 'the end' : `${toMicros / 1000} ms`;
  return `  ${fromMicros / 1000} ms to ${until}: ${label}`;
}

/** A note on what the report omits: the parts of the test that passed, and the less relevant events of a long run. */
function leftOut(report: FailureReport): string {
  const { leftOut: count } = report;
  const part =
    count === 0
      ? ''
      : ` only the part of the test that failed. ` +
        `Earlier parts with ${quantity(count, 'other node or peer', 'other nodes or peers')} passed.`;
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
