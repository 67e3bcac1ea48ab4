import { entryNotation } from '#harness/report/entry-notation';
import { hintCommand } from '#harness/report/hint-command';
import { renderAnomaly } from '#harness/report/html/anomaly-picture';
import { jsonForScript, escapeMarkup as text } from '#harness/report/html/escape';
import { renderPowerFailures } from '#harness/report/html/files-picture';
import { powerFailuresOf } from '#harness/report/model/files';
import { describeMoment, regionTimeline } from '#harness/report/model/region-timeline';
import { historyTitle } from '#harness/report/model/event-data';
import { omission } from '#harness/report/omission';
import { shrunkRun } from '#harness/report/shrunk-run';
import { standalonePage } from '#harness/report/html/standalone-page';
import { STYLE } from '#harness/report/html/style';
import { DATA_ID, type FailureReport, type ReportFault, NO_REPLAY } from '#harness/report/report-data';

/**
 * The page of a failing run. It is one self-contained file that opens from disk and sends no requests.
 * @param bundle the script of the page: `browser/report/main.ts`, bundled
 */
export function renderReport(report: FailureReport, bundle: string): string {
  const data = jsonForScript(report);
  return standalonePage({
    title: `${report.verdict}: ${report.title}`,
    style: STYLE,
    body: reportBody(report, data),
    foreign: data,
    script: bundle,
  });
}

/**
 * The markup of the page's body, including the data that its script reads.
 * @param site the URL of the course's pages, if the report can link to them
 */
export function reportBody(report: FailureReport, data = jsonForScript(report), site?: string): string {
  return `${header(report)}
${report.anomaly === undefined ? '' : renderAnomaly(report.anomaly)}
${renderPowerFailures(powerFailuresOf(report.events))}
${main(report)}
${footer(report, site)}
<script type="application/json" id="${DATA_ID}">${data}</script>`;
}

function header(report: FailureReport): string {
  const { title, testId, seed, verdict, property, message } = report;
  return `<header>
  <div class="what">
    <p class="verdict"><strong class="badge">${text(verdict)}</strong> <span class="property">${text(property)}</span>
      <span class="test">${text(testId)} · seed ${seed}</span></p>
    <h1>${text(title)}</h1>
    <p class="message" tabindex="0" role="group" aria-label="What happened">${text(message)}</p>
    ${notes(entryNotation(message))}
  </div>
  <button type="button" id="theme" aria-label="Switch between light and dark"></button>
</header>`;
}

function eventTexts({ events }: FailureReport): string {
  return events.flatMap(({ data }) => Object.values(data)).join('\n');
}

function notes(sentences: readonly string[]): string {
  return sentences.map((note) => `<p class="note">${text(note)}</p>`).join('');
}

/** What the reader can do next. It follows the picture. */
function footer(report: FailureReport, site: string | undefined): string {
  const { testId, replay, debug, references, docs } = report;
  return `<footer>
  ${notes([...omission(report), ...shrunkRun(report)])}
  <p class="replay"><span class="caption">Reproduce</span> <span><code id="replay">${text(replay || NO_REPLAY)}</code>
    <button type="button" id="copy" aria-label="Copy the command"${replay === '' ? ' hidden' : ''}>Copy</button>\
<span id="copied" role="status"></span></span></p>
  ${debug === undefined ? '' : debugLine(debug)}
  ${report.hasHints === false ? '' : hints(hintCommand(testId, replay))}
  <p class="references"><span class="caption">Read</span> \
<span>${[docs && docsLink(docs, site), text(references)].filter(Boolean).join('<br>')}</span></p>
</footer>`;
}

function hints(command: string): string {
  return `<p class="references"><span class="caption">Hints</span> <code>${text(command)}</code></p>`;
}

/** @param docs `docs/lab1.md#requests` */
function docsLink(docs: string, site: string | undefined): string {
  if (site === undefined) return text(docs);
  return (
    `<a href="${text(site + docs.replace(/^docs\//, '').replace('.md', '.html'))}" ` +
    `target="_blank">${text(docs)}</a>`
  );
}

function main(report: FailureReport): string {
  return `<div id="toolbar" role="toolbar" aria-label="What the picture shows">
  <details id="lane-menu"><summary id="lane-count">Lanes</summary>
    <div class="chips" id="actors" role="group" aria-label="Lanes"></div></details>
  <div class="chips" id="groups" role="group" aria-label="Messages and events"></div>
  <div class="chips" id="zoom" role="group" aria-label="Zoom"></div>
</div>
<main>
  <section id="picture" aria-label="Space-time diagram">
    <noscript>The picture needs JavaScript. The text report contains the same information.</noscript>
    <canvas id="overview" role="img" aria-label="The whole run; drag to move the part shown below"></canvas>
    <div id="lanes" tabindex="0" role="application" aria-label="Space-time diagram. Arrow keys step through the events."
      aria-describedby="keys-panel"><canvas id="canvas"></canvas></div>
    <div id="tooltip" hidden></div>
  </section>
  <aside>
    <div class="tabs" role="tablist" aria-label="Details">
      ${tab('moment', 'Event', true)}${tab('history', historyTitle(report))}${regionsTab(report)}\
${tab('faults', 'Faults')}${tab('keys', 'Keys')}
    </div>
    <div id="moment-panel" role="tabpanel" aria-labelledby="moment-tab"></div>
    <div id="history-panel" role="tabpanel" aria-labelledby="history-tab" tabindex="0">\
<pre>${text(report.history || 'Nothing was recorded.')}</pre></div>
    ${regionsPanel(report)}
    <div id="faults-panel" role="tabpanel" aria-labelledby="faults-tab" tabindex="0">${faultList(report.faults)}</div>
    <div id="keys-panel" role="tabpanel" aria-labelledby="keys-tab" tabindex="0">${KEYS}</div>
    ${notes(entryNotation(eventTexts(report)))}
  </aside>
</main>
<p id="live" class="hidden" aria-live="polite"></p>`;
}

function tab(id: string, label: string, selected = false): string {
  return (
    `<button type="button" role="tab" id="${id}-tab" aria-controls="${id}-panel" ` +
    `aria-selected="${selected}">${label}</button>`
  );
}

function regionsTab({ events }: FailureReport): string {
  return regionTimeline(events).length === 0 ? '' : tab('regions', 'Regions');
}

function regionsPanel({ events }: FailureReport): string {
  const moments = regionTimeline(events);
  if (moments.length === 0) return '';
  const items = moments.map(
    (moment) => `<li>${text(describeMoment(moment))}<br><span class="time">${moment.at / 1000} ms</span></li>`,
  );
  return (
    '<div id="regions-panel" role="tabpanel" aria-labelledby="regions-tab" tabindex="0"><ol ' +
    `class="faults">${items.join('')}</ol></div>`
  );
}

function debugLine(command: string): string {
  return `<p class="references"><span class="caption">Debug</span> <code>${text(command)}</code></p>`;
}

function faultList(faults: readonly ReportFault[]): string {
  if (faults.length === 0) return '<p>This run had no faults.</p>';
  const items = faults.map(
    (fault) => `<li>${text(fault.label)}<br><span class="time">${text(stretch(fault))}</span></li>`,
  );
  return `<ol class="faults">${items.join('')}</ol>`;
}

function stretch({ fromMicros, toMicros }: ReportFault): string {
  if (toMicros === fromMicros) return `${fromMicros / 1000} ms`;
  return `${fromMicros / 1000} ms to ${toMicros === null ? 'the end' : `${toMicros / 1000} ms`}`;
}

const KEYS = `<dl class="keys">
<dt><kbd>←</kbd> <kbd>→</kbd></dt><dd>the previous event, the next event</dd>
<dt><kbd>↑</kbd> <kbd>↓</kbd></dt><dd>the previous or next event of this actor</dd>
<dt><kbd>Home</kbd> <kbd>End</kbd></dt><dd>the first event, the last event</dd>
<dt><kbd>m</kbd></dt><dd>the other end of this message or operation</dd>
<dt><kbd>p</kbd></dt><dd>possible causes: dim the events that cannot have influenced the selected event</dd>
<dt><kbd>a</kbd></dt><dd>the axis: by step, or by time</dd>
<dt><kbd>+</kbd> <kbd>−</kbd> <kbd>0</kbd></dt><dd>zoom in, zoom out, the whole run</dd>
<dt><kbd>e</kbd></dt><dd>the end of the run, where it failed</dd>
<dt><kbd>Esc</kbd></dt><dd>clear the selection</dd>
</dl>
<p>Wheel: zoom. Drag, or wheel with Shift: move. \
Time goes from left to right, in virtual milliseconds. By step, an event and
its direct consequences are one step, all steps have the same distance, and idle time takes no space.</p>
<p>An event can influence a later event of the same lane, or of another lane through messages. \
If no such chain leads to the selected event, it is not a possible cause.</p>
<p>An arrow is a message, from its sending to its arrival; × marks the place of a lost message. \
The band of a store shows its role (by
colour) and its term; its commit index is below the band. \
A hatched band: the store is down or paused. A bar is an operation of a client; it
is red if no order of the operations explains its result.</p>`;

/** The options with which esbuild bundles the script of a page: one file, for browsers of 2022 and later. */
export const BUNDLE_OPTIONS = {
  entryPoints: ['browser/report/main.ts'],
  bundle: true,
  minify: true,
  format: 'iife',
  platform: 'browser',
  target: 'es2022',
  charset: 'utf8',
  legalComments: 'inline',
  write: false,
} as const;
