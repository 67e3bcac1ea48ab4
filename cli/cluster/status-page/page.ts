import { COLORS } from '#harness/report/html/style';

/** The static HTML of the status page. Its script fetches the data and inserts it as text. */
export const PAGE = `<!doctype html>
<html lang="en">
<head>
<meta charset="utf-8">
<meta name="viewport" content="width=device-width, initial-scale=1">
<meta name="color-scheme" content="light dark">
<title>TypeKV cluster</title>
<link rel="icon" href="icon.svg">
<link rel="stylesheet" href="style.css">
<script src="script.js" defer></script>
</head>
<body>
<header>
  <h1>TypeKV cluster</h1>
  <p id="health" role="status">Connecting …</p>
  <p id="load-state"></p>
  <button type="button" id="load" disabled>Start load</button>
  <button type="button" id="theme" aria-label="Switch between light and dark"></button>
</header>
<p id="warnings" role="status" hidden></p>
<p id="problem" role="alert" hidden></p>
<main>
  <noscript>This page needs JavaScript. npx typekv cluster status prints the state.</noscript>
  <section aria-labelledby="stores-title">
    <h2 id="stores-title">Stores</h2>
    <div id="stores"></div>
  </section>
  <section id="keys" aria-labelledby="keys-title">
    <h2 id="keys-title">Key space</h2>
    <p class="legend"><span><i class="cell leader"></i> leader</span> \
<span><i class="cell follower"></i> follower</span>
      <span><i class="cell learner"></i> learner</span> \
<span><i class="cell pending"></i> receives its data</span> <span><i class="cell lost"></i> does not answer</span></p>
    <div id="map"><div id="rows" aria-hidden="true"></div>\
<div id="regions" role="group" aria-label="Regions in the order of their keys. Arrow keys move."></div></div>
    <div id="region" aria-live="off"></div>
  </section>
  <div class="columns">
    <section aria-labelledby="rates-title">
      <h2 id="rates-title">Requests per second <span id="rate"></span></h2>
      <div id="rates"></div>
    </section>
    <section aria-labelledby="activities-title">
      <h2 id="activities-title">What happened</h2>
      <ol id="activities" role="log" tabindex="0" aria-labelledby="activities-title"></ol>
    </section>
  </div>
</main>
</body>
</html>
`;

export const ICON = `<svg xmlns="http://www.w3.org/2000/svg" viewBox="0 0 16 16">\
<path fill="#2f6fdb" d="M1 2h14v3H1z"/>\
<path fill="#8447c6" d="M1 6.5h14v3H1z"/><path fill="#16806f" d="M1 11h14v3H1z"/></svg>
`;

/** The colours of the stores. They repeat from store 8 on, so the page always shows the store's number, too. */
export const STORE_COLORS = ['append', 'slow', 'snapshot', 'operations', 'other-1', 'other-2', 'other-3'];

export const STYLE = `${COLORS}
:root { --on-store: light-dark(#ffffff, #0f1319); --row: 20px; }
${STORE_COLORS.map((color, i) => `.color-${i} { --store: var(--${color}); }`).join('\n')}
* { box-sizing: border-box; }
body { display: flex; flex-direction: column; min-height: 100vh; margin: 0; background: var(--page); color: var(--text);
  font: 16px/1.45 system-ui, 'Segoe UI', Roboto, 'Helvetica Neue', Arial, sans-serif; }
p, h1, h2, dl, dd, ol { margin: 0; }
[hidden] { display: none !important; }
button { font: inherit; color: inherit; cursor: pointer; padding: 3px 11px; border: 1px solid var(--line);
  border-radius: 6px; background: var(--surface); }
button:hover:enabled { border-color: var(--faint); }
button:disabled { color: var(--faint); cursor: default; }
:focus-visible { outline: 2px solid var(--accent); outline-offset: 1px; }

header { display: flex; flex-wrap: wrap; align-items: center; gap: 4px 18px; padding: 5px 20px;
  background: var(--surface); border-top: 4px solid var(--leader);
  border-bottom: 1px solid var(--line); }
header.bad { border-top-color: var(--bad); }
h1 { font-size: 21px; font-weight: 650; letter-spacing: -0.01em; }
#health { flex: 1; color: var(--muted); }
.bad #health { color: var(--bad); font-weight: 600; }
#warnings { padding: 8px 20px; background: var(--candidate); color: var(--on-candidate); overflow-wrap: anywhere; }
#problem { padding: 8px 20px; background: var(--bad-soft); color: var(--bad); overflow-wrap: anywhere; }
#load-state { color: var(--muted); font-size: 14px; overflow-wrap: anywhere; }
#load-state.failed { color: var(--bad); }
#load { border-color: var(--accent); background: var(--accent-soft); font-weight: 600; }
/* The last row takes the height that is left, so that the page fits a projector of 720 lines. */
main { display: grid; flex: 1; grid-template: auto auto minmax(130px, 1fr) / minmax(0, 1fr); gap: 8px; width: 100%;
  max-width: 1500px; margin: 0 auto; padding: 8px 20px 10px; }
h2 { margin-bottom: 3px; font-size: 16px; font-weight: 650; }

#stores { display: grid; grid-template-columns: repeat(auto-fit, minmax(225px, 1fr)); gap: 8px; }
.store { display: flex; flex-direction: column; padding: 5px 10px 8px; border: 1px solid var(--line);
  border-left: 6px solid var(--store); border-radius: 8px; background: var(--surface); }
.store.down, .store.paused { border-left-color: var(--hatch); border-left-style: dashed; background: var(--down); }
.store h3 { display: flex; flex-wrap: wrap; align-items: center; gap: 2px 6px; margin: 0; font-size: 17px; }
.badge { padding: 0 9px; border-radius: 99px; background: var(--follower); color: var(--on-follower); font-size: 13px;
  font-weight: 600; }
.up .badge.state { background: var(--leader); color: var(--on-leader); }
.down .badge.state { background: var(--bad); color: var(--on-bad); }
.paused .badge.state, .leaving .badge.state { background: var(--candidate); color: var(--on-candidate); }
.store dl { display: grid; grid-template-columns: repeat(3, auto); justify-content: space-between; gap: 2px 10px;
  margin: 2px 0 6px; line-height: 1.2; font-variant-numeric: tabular-nums; }
.store dt { color: var(--muted); font-size: 13px; }
.store dd { font-size: 16px; }
.store .buttons { display: flex; gap: 6px; margin-top: auto; }
.store .buttons button { flex: 1; padding: 1px 4px; }

#keys { display: flex; flex-wrap: wrap; align-items: baseline; justify-content: space-between; gap: 0 16px; }
#map, #region { width: 100%; }
.legend { display: flex; flex-wrap: wrap; gap: 2px 16px; margin-bottom: 3px;
  color: var(--muted); font-size: 14px; }
.legend .cell { --store: var(--append); display: inline-block; width: 22px; height: 12px; margin-right: 3px;
  vertical-align: -1px; }
#map { display: flex; padding: 6px 10px; border: 1px solid var(--line); border-radius: 8px;
  background: var(--surface); }
#rows { flex: none; padding-right: 10px; color: var(--muted); font-size: 14px; line-height: var(--row);
  white-space: nowrap; }
#rows div { height: var(--row); margin-top: 3px; }
#rows div:first-child { margin: 0; }
#regions { display: flex; flex: 1; min-width: 0; gap: 2px; overflow-x: auto; padding: 3px; margin: -3px; }
.region { container-type: inline-size; flex: 1 1 0; min-width: 5px; padding: 0; border: 0; border-radius: 4px;
  background: none; font-size: 13px; font-variant-numeric: tabular-nums; }
#regions .region[aria-pressed='true'] { position: relative; z-index: 1; outline: 2px solid var(--accent);
  outline-offset: 1px; }
.range { height: var(--row); border-radius: 4px; background: var(--store); color: var(--on-store); font-size: 12px;
  font-weight: 600; line-height: var(--row); overflow: hidden; }
/* Neighbouring keys differ at their ends, so a key that is too long loses its beginning. */
.key { height: var(--row); margin-top: 3px; padding: 0 2px; overflow: hidden; direction: rtl; text-overflow: ellipsis;
  white-space: nowrap; font: 12px/var(--row) ui-monospace, 'SF Mono', Menlo, Consolas, 'DejaVu Sans Mono', monospace; }
.key span { direction: ltr; unicode-bidi: bidi-override; }
.range.none { background: var(--bad-soft); color: var(--bad); box-shadow: inset 0 0 0 2px var(--bad); }
.cell { height: var(--row); margin-top: 3px; border-radius: 3px; line-height: var(--row); overflow: hidden;
  color: var(--text); }
.cell.absent { background: var(--page); }
.cell.follower { background: color-mix(in srgb, var(--store) 30%, var(--surface)); }
.cell.learner { background: var(--surface);
  box-shadow: inset 0 0 0 2px color-mix(in srgb, var(--store) 45%, var(--surface)); }
.cell.leader { background: var(--store); color: var(--on-store); }
.cell.pending {
  background: repeating-linear-gradient(135deg, color-mix(in srgb, var(--store) 45%, var(--surface)) 0 4px,
    var(--surface) 4px 8px); }
.cell.lost { background: var(--down); box-shadow: inset 0 0 0 1.5px var(--hatch); color: var(--muted); }
@container (max-width: 38px) { .range span, .key span, .cell span { display: none; } }
#region { margin-top: 4px; font-size: 14px; color: var(--muted); overflow-wrap: anywhere; }
#region strong { color: var(--text); }
#region code { padding: 1px 5px; border-radius: 4px; background: var(--surface); color: var(--text);
  font: 14px ui-monospace, 'SF Mono', Menlo, Consolas, 'DejaVu Sans Mono', monospace; }

.columns { display: grid; grid-template-columns: minmax(0, 1fr) minmax(0, 1fr); gap: 20px; }
.columns section { display: flex; flex-direction: column; }
#rates, #activities { flex: 1 0 0; min-height: 0; }
#rate { float: right; font-variant-numeric: tabular-nums; }
#rates { position: relative; border: 1px solid var(--line); border-radius: 8px;
  background: var(--surface); }
#rates svg { position: absolute; width: 100%; height: calc(100% - 23px); }
#rates .area { fill: var(--accent-soft); stroke: none; }
#rates .line { fill: none; stroke: var(--accent); stroke-width: 2; vector-effect: non-scaling-stroke; }
#rates .mark { stroke: var(--bad); stroke-width: 1.5; stroke-dasharray: 4 3; vector-effect: non-scaling-stroke; }
#rates .mark.resumed, #rates .mark.started { stroke: var(--leader); }
#rates p { position: absolute; padding: 2px 8px; color: var(--muted); font-size: 13px; }
#rates .most { top: 0; left: 0; }
#rates .from { bottom: 0; left: 0; }
#rates .to { bottom: 0; right: 0; }
#activities { padding: 6px 0; overflow: auto; list-style: none; border: 1px solid var(--line);
  border-radius: 8px; background: var(--surface); }
#activities li { display: flex; gap: 10px; padding: 1px 12px 1px 9px; border-left: 4px solid var(--line); }
#activities time { color: var(--muted); font-variant-numeric: tabular-nums; }
#activities .killed, #activities .ended, #activities .paused { border-left-color: var(--bad); }
#activities .elected, #activities .started, #activities .resumed { border-left-color: var(--leader); }
#activities .split, #activities .replica { border-left-color: var(--append); }

@media (max-width: 760px) {
  header, #warnings, #problem { padding-left: 12px; padding-right: 12px; }
  #health { order: 1; flex-basis: 100%; }
  #load-state { order: 2; }
  #load { margin-left: auto; }
  main { padding: 12px 12px 24px; }
  .columns { grid-template: 220px 260px / minmax(0, 1fr); }
}
`;
