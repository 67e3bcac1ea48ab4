import { entryNotation } from '#harness/report/entry-notation';
import { type Action, type ReportView, type Symptom, reportView } from '#harness/report/failure-view';
import { renderPowerFailures } from '#harness/report/html/files-picture';
import { renderView } from '#harness/report/html/render-view';
import { standalonePage } from '#harness/report/html/standalone-page';
import { STYLE } from '#harness/report/html/style';
import { powerFailuresOf } from '#harness/report/model/files';
import { describeMoment, regionTimeline } from '#harness/report/model/region-timeline';
import { omission } from '#harness/report/omission';
import { DATA_ID, type FailureReport, HISTORY_TITLE, type ReportFault } from '#harness/report/report-data';
import { jsonForScript, escapeMarkup as text } from '#harness/report/story/html/escape';
import { inline, sentence } from '#harness/report/story/html/markup';
import { renderStory } from '#harness/report/story/html/render-story';
import { siteAddress, withDocsCommands } from '#harness/report/what-to-read';
import { commandLine } from '#harness/theme/copy-button';

/**
 * The page of a failing run. It is one self-contained file that opens from disk and sends no requests.
 * @param bundle the script of the page: `browser/report/main.ts`, bundled
 */
export function renderReport(report: FailureReport, bundle: string): string {
  const data = jsonForScript(report);
  return standalonePage({
    title: `${report.verdict}: ${report.title}`,
    style: STYLE,
    body: withoutBlankLines(reportBody(report, data)),
    foreign: data,
    script: bundle,
  });
}

/**
 * VS Code's preview would read the text after a blank line as Markdown. A character reference takes the place of the
 * line break, so preformatted text looks the same.
 */
function withoutBlankLines(html: string): string {
  return html.replaceAll(/\n(?=[ \t]*\n)/g, '&#10;');
}

/**
 * The markup of the page's body, including the data that its script reads.
 * @param site the URL of the course's pages, if the report can link to them
 */
export function reportBody(report: FailureReport, data = jsonForScript(report), site?: string): string {
  const view = reportView(report);
  return `<main>
${header(report, view)}
${renderView(view)}
${renderActions(report, view, site)}
${renderRest(report, view)}
<details id="trace"><summary><b>Raw trace</b> <span>The events of the run</span></summary>
${notes(omission(report))}
${renderPowerFailures(powerFailuresOf(report.events))}
<p class="note without-script">This preview cannot draw the diagram. To see it, open this file in a browser.</p>
${trace(report)}
</details>
</main>
<script type="application/json" id="${DATA_ID}">${data}</script>`;
}

/** A longer headline is set in smaller type. */
const SHORT_HEADLINE_MAX = 50;

function header({ testId, seed }: FailureReport, { isStub, title, isShrunk, notices, symptom }: ReportView): string {
  const about = `${testId}, seed ${seed}${isShrunk ? ' (shrunk)' : ''}${isStub ? '' : `, ${symptom.name}`}`;
  return `<header>
  <p class="verdict"><strong class="badge">${isStub ? 'To do' : 'Failed'}</strong> ${text(about)}</p>
  <h1${title.length > SHORT_HEADLINE_MAX ? ' class="long"' : ''}>${text(title)}</h1>
  ${subtitle(symptom)}
  ${notices.map((notice) => `<p class="subtitle"><strong>${text(notice)}</strong></p>`).join('')}
</header>`;
}

function subtitle({ story, message }: Symptom): string {
  const summary = story?.summary;
  return `<p class="subtitle">${summary === undefined ? text(message) : sentence(summary)}</p>`;
}

function renderRest(report: FailureReport, { symptom, wholeCall, wholeMessage }: ReportView): string {
  // If the head has the story, its picture has all steps.
  const story = symptom.story === undefined ? renderStory(report.story) : '';
  return [
    wholeCall ? folded(wholeCall.title, `<p>${inline(wholeCall.text)}</p>`) : '',
    wholeMessage
      ? folded(wholeMessage.title, `<pre>${text(wholeMessage.text)}</pre>${story}`)
      : story && folded('All steps', story),
    notes(entryNotation(report)),
  ].join('');
}

function folded(title: string, markup: string): string {
  return `<details class="more"><summary>${text(title)}</summary>${markup}</details>`;
}

function notes(sentences: readonly string[]): string {
  return sentences.map((note) => `<p class="note">${text(note)}</p>`).join('');
}

function renderActions(report: FailureReport, view: ReportView, site: string | undefined): string {
  const actions = [
    ...view.actions.map(viewAction),
    hintAction(report, view),
    readAction(report, site),
    view.title === report.title ? '' : action('Title', text(report.title)),
  ];
  return `<dl class="actions">${actions.join('\n')}</dl>`;
}

function action(name: string, markup: string): string {
  return `<div><dt>${name}</dt><dd>${markup}</dd></div>`;
}

function viewAction({ label, purpose, text: words, isCommand }: Action): string {
  const introduction = purpose ? notes([purpose]) : '';
  const content = isCommand ? commandLine(text(words)) : text(words);
  return action(label, introduction + content);
}

function readAction({ docs, references }: FailureReport, site: string | undefined): string {
  const link = docs ? docsLink(docs, site) : '';
  const literature = references ? notes([references]) : '';
  return action('Read', link + literature);
}

function hintAction({ hint }: FailureReport, { hintCommands, withheld }: ReportView): string {
  if (hintCommands === undefined) return '';
  const next = commandLine(text(hintCommands.next));
  if (hint === undefined) return action('Hints', next);
  if (withheld !== undefined) return action('Hints', folded('Show a hint', inline(hint.text)) + next);
  if (hint.count === 1) return action('Hint', inline(hint.text));
  return action(`Hint 1 of ${hint.count}`, inline(hint.text) + folded('Next hint', next));
}

/** @param docs `docs/lab1.md#requests` */
function docsLink(docs: string, site: string | undefined): string {
  if (site === undefined) return text(withDocsCommands(docs));
  const address = siteAddress(docs);
  return `<a href="${text(site + address)}" target="_blank">${text(address)}</a>`;
}

/** The space-time diagram of all events, and the panels beside it. The script of the page fills them in. */
function trace(report: FailureReport): string {
  return `<div id="toolbar" role="toolbar" aria-label="What the picture shows">
  <details id="lane-menu"><summary id="lane-count">Lanes</summary>
    <div class="chips" id="actors" role="group" aria-label="Lanes"></div></details>
  <div class="chips" id="groups" role="group" aria-label="Messages and events"></div>
  <div class="chips" id="zoom" role="group" aria-label="Zoom"></div>
</div>
<div id="diagram">
  <section id="picture" aria-label="Space-time diagram">
    <noscript>The picture needs JavaScript. The text report contains the same information.</noscript>
    <canvas id="overview" role="img" aria-label="The whole run; drag to move the part shown below"></canvas>
    <div id="lanes" tabindex="0" role="application" aria-label="Space-time diagram. Arrow keys move through the events."
      aria-describedby="keys-panel"><canvas id="canvas"></canvas></div>
    <div id="tooltip" hidden></div>
  </section>
  <aside>
    <div class="tabs" role="tablist" aria-label="Details">
      ${tab('moment', 'Event', true)}${tab('history', HISTORY_TITLE)}${regionsTab(report)}\
${tab('faults', 'Faults')}${tab('keys', 'Keys')}
    </div>
    <div id="moment-panel" role="tabpanel" aria-labelledby="moment-tab"></div>
    <div id="history-panel" role="tabpanel" aria-labelledby="history-tab" tabindex="0">\
<pre>${text(report.history || 'Nothing was recorded.')}</pre></div>
    ${regionsPanel(report)}
    <div id="faults-panel" role="tabpanel" aria-labelledby="faults-tab" tabindex="0">${faultList(report)}</div>
    <div id="keys-panel" role="tabpanel" aria-labelledby="keys-tab" tabindex="0">${KEYS}</div>
    ${notes(entryNotation(report))}
  </aside>
</div>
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

function faultList({ faults, decidedFaults = [] }: FailureReport): string {
  const decided = decidedFaults.map((fault) => `<p>Decided: ${text(fault)}.</p>`).join('');
  if (faults.length === 0) return decided || '<p>No faults were planned for this run.</p>';
  const items = faults.map(
    (fault) => `<li>${text(fault.label)}<br><span class="time">${text(stretch(fault))}</span></li>`,
  );
  return `<ol class="faults">${items.join('')}</ol>${decided}`;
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
<dt><kbd>a</kbd></dt><dd>the axis: evenly spaced, or by time</dd>
<dt><kbd>+</kbd> <kbd>−</kbd> <kbd>0</kbd></dt><dd>zoom in, zoom out, the whole run</dd>
<dt><kbd>e</kbd></dt><dd>the end of the run, where it failed</dd>
<dt><kbd>Esc</kbd></dt><dd>clear the selection</dd>
</dl>
<p>The arrows, Home and End work after a click on the picture. Otherwise they scroll the page.</p>
<p>Wheel: zoom. Drag, or wheel with Shift: move. \
Time goes from left to right, in virtual milliseconds. If the events are evenly spaced,
idle time takes no space, and an event shares its place with its direct consequences.</p>
<p>An event can influence a later event of the same lane, or of another lane through messages. \
If no such chain leads to the selected event, it is not a possible cause.</p>
<p>An arrow is a message, from its sending to its arrival; × marks the place of a lost message. \
The band of a node shows its role (by
colour) and its term, if it has them; a commit index is below the band. \
A hatched band: the node is down or paused. A bar is an operation of a client; it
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
