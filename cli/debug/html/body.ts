/** What the page calls the nodes of a run, and what it can show about them. */
interface Subject {
  readonly node: string;
  readonly hasRaft: boolean;
  readonly tabs: readonly (readonly [id: string, label: string])[];
}

export const STORES: Subject = {
  node: 'store',
  hasRaft: true,
  tabs: Object.entries({ state: 'State', disk: 'Disks', keys: 'Keys', steps: 'Events' }),
};

export const OWN_LAB: Subject = { node: 'node', hasRaft: false, tabs: STORES.tabs.filter(([id]) => id !== 'keys') };

const ELECTION_KEYS = `<dt><kbd>e</kbd> <kbd>E</kbd></dt>\
<dd>the chosen store starts an election, or becomes leader, before the others try</dd>`;

/** The text of the debugger's help. `page/keyboard.ts` implements the keys. */
const keys = ({ node, hasRaft, tabs }: Subject): string => `<h2>You decide what happens next</h2>
<p>The picture shows the clients and the ${node}s after the last event. What this event has changed is yellow.
The list shows what can happen next. <strong>Click an event, and it happens now.</strong> \
Click ⋯ to lose, duplicate or delay it. \
Click a ${node} to crash it or to cut its
links. You can always go back and try something else: the run that you leave is kept as a branch.</p>
<dl class="keys">
<dt><kbd>↑</kbd> <kbd>↓</kbd></dt><dd>choose an event</dd>
<dt><kbd>←</kbd> <kbd>→</kbd></dt><dd>choose the ${node}, or go back to its events</dd>
<dt><kbd>Enter</kbd></dt><dd>the chosen event happens</dd>
<dt><kbd>x</kbd> <kbd>d</kbd> <kbd>l</kbd></dt><dd>drop, duplicate or delay the chosen message</dd>
<dt><kbd>c</kbd> <kbd>C</kbd></dt><dd>crash the chosen ${node}; \
its writes that are not synced are lost, or kept</dd>
<dt><kbd>r</kbd> <kbd>p</kbd></dt><dd>restart, or pause and resume the chosen ${node}</dd>
<dt><kbd>i</kbd></dt><dd>cut off the chosen ${node}, or connect it again</dd>
${hasRaft ? ELECTION_KEYS : ''}
<dt><kbd>u</kbd></dt><dd>continue until the chosen ${node} acts</dd>
<dt><kbd>h</kbd></dt><dd>heal: all faults end</dd>
<dt><kbd>Space</kbd></dt><dd>play or pause</dd>
<dt><kbd>Backspace</kbd> <kbd>n</kbd></dt><dd>the previous event, and the next event of this branch</dd>
<dt><kbd>[</kbd> <kbd>]</kbd></dt><dd>the previous and the next important event</dd>
<dt><kbd>Home</kbd> <kbd>End</kbd></dt><dd>the start and the end of the run</dd>
<dt><kbd>1</kbd> … <kbd>${tabs.length}</kbd></dt><dd>${tabs.map(([, label]) => label.toLowerCase()).join(', ')}</dd>
<dt><kbd>t</kbd></dt><dd>the timeline instead of the ${node}s, or back</dd>
<dt><kbd>s</kbd></dt><dd>save the run, to grade it again</dd>
<dt><kbd>Esc</kbd></dt><dd>stop the search</dd>
<dt><kbd>?</kbd></dt><dd>this help</dd>
</dl>`;

/** The buttons in the top bar. */
export const TOOLS = `<button type="button" id="to-story" hidden>Story</button>
<button type="button" id="save" title="s">Save this run</button>
<button type="button" id="save-test" title="A jest test that fails until you correct this mistake" hidden>\
Save as a test</button>
<button type="button" id="help" title="?">Help</button>`;

/** The static HTML of the debugger page. The page's script fills it in. */
export const body = (subject: Subject): string => `<header>
  <p class="verdict"><strong class="badge" id="verdict"></strong> <span class="property" id="property"></span> \
<span class="test" id="test"></span></p>
  <h1 id="title">The run is repeated …</h1>
  <details><summary id="why-line"></summary><pre id="why-all"></pre></details>
  <p id="origin" hidden></p>
</header>
<section id="story" aria-label="The story of the failure" hidden>
  <p><button type="button" id="to-run" class="main">Open the run</button> \
Go through its events, look at the state after each, and decide what happens next.</p>
  <div id="story-steps"></div>
</section>
<nav id="travel" aria-label="The position in the run" inert>
  <button type="button" id="back" title="Backspace">← Back</button>
  <button type="button" id="play" class="main" title="Space">Play</button>
  <button type="button" id="next" title="n: the next event of this branch">Next →</button>
  <select id="speed" aria-label="Speed"><option value="0.5">0.5×</option><option value="1" selected>1×</option>\
<option value="4">4×</option><option value="16">16×</option></select>
  <div class="slider"><canvas id="marks" height="10" aria-hidden="true"></canvas>\
<input type="range" id="step" min="0" max="0" value="0" aria-label="Position"></div>
  <output id="place" for="step"></output>
  <span id="until" role="group" aria-label="Continue until"></span>
</nav>
<p id="searched" role="status"></p>
<main aria-busy="true">
  <section id="picture" aria-label="The run">
    <div id="views">
      <span id="log-tools"><select id="region" aria-label="Region" hidden></select>
        <span id="log-pages" hidden><button type="button" id="earlier">↑ Earlier entries</button>
        <button type="button" id="later">↓ Later entries</button></span></span>
      <button type="button" id="timeline" title="t" aria-pressed="false">Timeline</button>
    </div>
    <div id="stores"><div class="story"><div class="story-stage" id="stage"></div></div></div>
    <div id="scene" hidden></div>
  </section>
  <aside>
    <section id="pending"><h2>What can happen next</h2><div id="pending-events"></div></section>
    <div class="tabs" role="tablist" aria-label="Details">
      ${subject.tabs.map(([id, label], i) => tab(id, label, i === 0)).join('')}
    </div>
    ${subject.tabs.map(([id]) => panel(id)).join('')}
  </aside>
</main>
<footer id="choice" aria-label="The next event"></footer>
<p id="status" role="status" hidden></p>
<dialog id="help-text" aria-label="Help">${keys(subject)}<form method="dialog"><button>Close</button></form></dialog>
<noscript>The debugger needs JavaScript.</noscript>`;

function tab(id: string, label: string, selected: boolean): string {
  return (
    `<button type="button" role="tab" id="${id}-tab" aria-controls="${id}-panel" ` +
    `aria-selected="${selected}">${label}</button>`
  );
}

function panel(id: string): string {
  return `<div id="${id}-panel" role="tabpanel" aria-labelledby="${id}-tab" tabindex="0"></div>`;
}
