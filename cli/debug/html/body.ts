import { KEYS } from './keys';

/** The static HTML of the debugger page. The page's script fills it in. */
export const BODY = `<header>
  <div class="what">
    <p class="verdict"><strong class="badge" id="verdict"></strong> <span class="property" id="property"></span> \
<span class="test" id="test"></span></p>
    <h1 id="title">The run is repeated …</h1>
    <details><summary id="why-line"></summary><pre id="why-all"></pre></details>
  </div>
  <div class="tools">
    <button type="button" id="save" title="s">Save this run</button>
    <button type="button" id="help" title="?">Help</button>
    <button type="button" id="theme" aria-label="Switch between light and dark"></button>
  </div>
</header>
<nav id="travel" aria-label="The steps of the run">
  <button type="button" id="back" title="Backspace">← Back</button>
  <button type="button" id="next" title="n: the next event of this branch">Next →</button>
  <div class="slider"><canvas id="marks" height="10" aria-hidden="true"></canvas>\
<input type="range" id="step" min="0" max="0" value="0" aria-label="Step"></div>
  <output id="place" for="step"></output>
  <span id="until" role="group" aria-label="Continue until"></span>
</nav>
<main>
  <section id="picture" aria-label="The last steps, and what can happen next">
    <div id="scene"></div>
  </section>
  <aside>
    <div class="tabs" role="tablist" aria-label="Details">
      ${tab('state', 'State', true)}${tab('log', 'Logs')}${tab('disk', 'Disks')}\
${tab('keys', 'Keys')}${tab('steps', 'Steps')}
    </div>
    ${panel('state')}${panel('log')}${panel('disk')}${panel('keys')}${panel('steps')}
  </aside>
</main>
<footer id="choice" aria-label="The next event"></footer>
<p id="status" role="status" hidden></p>
<dialog id="help-text" aria-label="Help">${KEYS}<form method="dialog"><button>Close</button></form></dialog>
<noscript>The debugger needs JavaScript.</noscript>`;

function tab(id: string, label: string, selected = false): string {
  return (
    `<button type="button" role="tab" id="${id}-tab" aria-controls="${id}-panel" ` +
    `aria-selected="${selected}">${label}</button>`
  );
}

function panel(id: string): string {
  return `<div id="${id}-panel" role="tabpanel" aria-labelledby="${id}-tab" tabindex="0"></div>`;
}
