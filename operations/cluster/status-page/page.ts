import { FRAME_STYLE, topBar } from '#harness/theme/frame';
import { TRACE_COLORS } from '#harness/theme/trace-colors';

const SUMMARY = `<h1>Cluster</h1>
<p id="health" role="status">Connecting …</p>
<p id="load-state"></p>
<button type="button" id="load" class="main" aria-disabled="true">Start load</button>`;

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
<script src="look.js"></script>
<script src="script.js" defer></script>
</head>
<body>
${topBar({ content: SUMMARY })}
<p id="outdated" hidden></p>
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
      <div id="activities" role="log" tabindex="0" aria-labelledby="activities-title"></div>
    </section>
  </div>
</main>
</body>
</html>
`;

/** Stores have no colours of their own, so that a bar looks exactly like its sample in the legend. */
export const STYLE = `${FRAME_STYLE}${TRACE_COLORS}
body { --row: 20px; display: flex; flex-direction: column; max-width: 1500px; min-height: 100vh; margin: 0 auto;
  line-height: 1.45; }
p, h1, h2, dl, dd { margin: 0; }

.top { flex-wrap: wrap; gap: 0 14px; min-height: 48px; }
.top .logo { margin: 0; }
h1 { color: var(--soft); font-size: 20px; font-weight: 400; }
#health { flex: 1; font-weight: 700; }
#health.good { color: var(--green); }
#health.bad { color: var(--red); }
.outdated main { filter: grayscale(1); }
#load[aria-disabled='true'] { border-color: var(--line); background: none; color: var(--soft); }
#warnings, #outdated { padding: 8px var(--gutter); background: var(--yellow-soft); overflow-wrap: anywhere;
  white-space: pre-line; }
#problem { padding: 8px var(--gutter); background: var(--red-soft); color: var(--red); overflow-wrap: anywhere; }
#load-state { color: var(--soft); font-size: 14px; overflow-wrap: anywhere; }
#load-state.failed { color: var(--red); }
/* The last row takes the height that is left, so that the page fits a projector of 720 lines. */
main { display: grid; flex: 1; grid-template: auto auto minmax(130px, 1fr) / minmax(0, 1fr); gap: 8px;
  padding: 4px var(--gutter) 10px; }
h2 { margin-bottom: 3px; font-size: 16px; line-height: inherit; letter-spacing: 0; }

#stores { display: grid; grid-template-columns: repeat(auto-fit, minmax(225px, 1fr)); gap: 8px; }
.store { display: flex; flex-direction: column; padding: 7px 12px 9px; border: 1.5px solid var(--edge);
  border-radius: var(--radius-box); background: var(--card); }
.store.down, .store.paused { border: 1.5px dashed var(--red); background: none; }
.store h3 { display: flex; flex-wrap: wrap; align-items: center; gap: 2px 6px; margin: 0; font-size: 17px; }
.badge { padding: 0 9px; border-radius: 99px; background: var(--follower); color: var(--on-follower); font-size: 13px;
  font-weight: 600; }
.up .badge.state { background: var(--green-soft); color: var(--green); }
:is(.down, .paused) .badge.state { background: var(--red); color: var(--on); }
:is(.leaving, .busy) .badge.state { background: var(--candidate); color: var(--on-candidate); }
.store dl { display: grid; grid-template-columns: repeat(3, auto); justify-content: space-between; gap: 2px 10px;
  margin: 2px 0 6px; line-height: 1.2; font-variant-numeric: tabular-nums; }
.store dt { color: var(--soft); font-size: 13px; }
.store dd { font-size: 16px; }
.store .buttons { display: flex; gap: 6px; margin-top: auto; }
.store .buttons button { flex: 1; padding: 1px 4px; }

#keys { display: flex; flex-wrap: wrap; align-items: baseline; justify-content: space-between; gap: 0 16px; }
#map, #region { width: 100%; }
.legend { display: flex; flex-wrap: wrap; gap: 2px 16px; margin-bottom: 3px;
  color: var(--soft); font-size: 14px; }
.legend .cell { display: inline-block; width: 22px; height: 12px; margin-right: 3px;
  vertical-align: -1px; }
#map { display: flex; padding: 6px 10px; border: 1px solid var(--line); border-radius: var(--radius-box);
  background: var(--card); }
#rows { flex: none; padding-right: 10px; color: var(--soft); font-size: 14px; line-height: var(--row);
  white-space: nowrap; }
#rows div { height: var(--row); margin-top: 3px; }
#rows div:first-child { margin: 0; }
#regions { display: flex; flex: 1; min-width: 0; gap: 2px; overflow-x: auto; padding: 3px; margin: -3px; }
.region { container-type: inline-size; flex: 1 1 0; min-width: 5px; padding: 0; border: 0; border-radius: 4px;
  background: none; font-size: 13px; font-variant-numeric: tabular-nums; }
#regions .region[aria-pressed='true'] { position: relative; z-index: 1; outline: 2px solid var(--blue);
  outline-offset: 1px; }
.range { height: var(--row); border-radius: 4px; background: var(--stage); font-size: 12px;
  font-weight: 600; line-height: var(--row); overflow: hidden; }
/* Neighbouring keys differ at their ends, so a key that is too long loses its beginning. */
.key { height: var(--row); margin-top: 3px; padding: 0 2px; overflow: hidden; direction: rtl; text-overflow: ellipsis;
  white-space: nowrap; font: 12px/var(--row) var(--mono); }
.key span { direction: ltr; unicode-bidi: bidi-override; }
.range.none { background: var(--red-soft); color: var(--red); box-shadow: inset 0 0 0 2px var(--red); }
.cell { height: var(--row); margin-top: 3px; border-radius: 3px; line-height: var(--row); overflow: hidden;
  color: var(--ink); white-space: nowrap; }
.cell.follower { background: var(--follower); }
.cell.leader { background: var(--leader); color: var(--on-leader); font-weight: 700; }
.cell.learner { border: 1.5px dashed var(--edge); }
.cell.pending { background: repeating-linear-gradient(135deg, var(--candidate) 0 4px, var(--card) 4px 8px); }
.cell.lost { border: 1.5px dashed var(--red); background: var(--down); color: var(--red); }
.cell:is(.learner, .lost) { line-height: calc(var(--row) - 3px); }
@container (max-width: 38px) { .range span, .key span { display: none; } }
@container (max-width: 110px) { .cell span { display: none; } }
#region { margin-top: 4px; font-size: 14px; color: var(--soft); overflow-wrap: anywhere; }
#region strong { color: var(--ink); }
#region code { padding: 1px 5px; border-radius: 4px; background: var(--card); color: var(--ink);
  font: 14px var(--mono); }

.columns { display: grid; grid-template-columns: minmax(0, 1fr) minmax(0, 1fr); gap: 20px; }
.columns section { display: flex; flex-direction: column; }
#rates, #activities { flex: 1 0 0; min-height: 0; }
#rate { float: right; font-variant-numeric: tabular-nums; }
#rates { position: relative; border: 1px solid var(--line); border-radius: var(--radius-box);
  background: var(--card); }
#rates svg { position: absolute; top: 23px; width: 100%; height: calc(100% - 46px); }
#rates .area { fill: var(--blue-soft); stroke: none; }
#rates .line { fill: none; stroke: var(--blue); stroke-width: 2; vector-effect: non-scaling-stroke; }
#rates .mark { stroke: var(--red); stroke-width: 1.5; stroke-dasharray: 4 3; vector-effect: non-scaling-stroke; }
#rates .mark.resumed, #rates .mark.started { stroke: var(--green); }
#rates p { position: absolute; padding: 2px 8px; color: var(--soft); font-size: 13px; }
#rates .most { top: 0; left: 0; }
#rates .marks { top: 0; right: 0; }
#rates .from { bottom: 0; left: 0; }
#rates .to { bottom: 0; right: 0; }
#activities { padding: 6px 0; overflow: auto; border: 1px solid var(--line);
  border-radius: var(--radius-box); background: var(--card); }
#activities p { display: flex; gap: 10px; padding: 1px 12px 1px 9px; border-left: 4px solid var(--line); }
#activities time { color: var(--soft); font-variant-numeric: tabular-nums; }
#activities .killed, #activities .ended, #activities .paused { border-left-color: var(--red); }
#activities .started, #activities .resumed { border-left-color: var(--green); }
#activities .elected { border-left-color: var(--leader); }
#activities .split, #activities .replica { border-left-color: var(--blue); }

@media (max-width: 760px) {
  .top { padding-top: 4px; column-gap: 8px; }
  #health { order: 1; flex-basis: 100%; }
  #load-state { order: 2; }
  #load { margin-left: auto; }
  main { padding-block: 12px 24px; }
  .columns { grid-template: 220px 260px / minmax(0, 1fr); }
}
`;
