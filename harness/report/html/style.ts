import { STORY_STYLE } from '#harness/report/story/html/style';
import { FRAME_STYLE } from '#harness/theme/frame';
import { TRACE_COLORS } from '#harness/theme/trace-colors';

/** The style sheet of the page. The pictures use the same colour variables. */
export const STYLE = `${FRAME_STYLE}${TRACE_COLORS}${STORY_STYLE}
body { max-width: 1280px; margin: 0 auto; font-size: 14px; line-height: 1.45; }
@media (min-width: 701px) { html { --gutter: 32px; } }
p, h1, dl, ol { margin: 0; }
.hidden { position: absolute; width: 1px; height: 1px; overflow: hidden; clip-path: inset(50%); }
code, pre, kbd { font-size: 12.5px; }

/* The code is beside the steps if it fits there, and otherwise beside the actions. */
main { display: flex; flex-wrap: wrap; gap: 20px; padding: 10px var(--gutter) 32px; }
main > .story { display: contents; }
main > * { flex: 1 1 100%; min-width: 0; }
main > .actions { flex-basis: 680px; }
main > .story > .story-clues:not(.story-first) { flex-basis: 480px; }
/* The arrows already show what a client has got. */
main > .story .story-beliefs .story-cell.story-changed:not(.story-bad) { background: none; }
header { display: grid; grid-template-columns: minmax(0, 1fr); gap: 8px; overflow-wrap: anywhere; }
.verdict, .subtitle { color: var(--soft); }
.badge { margin-right: 6px; padding: 3px 9px; border-radius: 12px; background: var(--red);
  color: var(--on); }
h1 { margin-top: 4px; font-size: 36px; text-wrap: pretty; }
h1.long { font-size: 26px; }
.subtitle { font-size: 19px; white-space: pre-wrap; }
.subtitle code { color: var(--ink); font-size: 0.9em; }
.more summary, .actions a { width: fit-content; color: var(--blue); }
.more pre { margin: 6px 0 0; white-space: pre-wrap; }
.caption { color: var(--soft); font-size: 11px; letter-spacing: 0.05em; text-transform: uppercase; }
.note { color: var(--soft); font-size: 13px; }
aside > .note { padding: 4px 16px; border-top: 1px solid var(--line); font-size: 12px; }

.actions, #trace { overflow: hidden; border: 1px solid var(--line); border-radius: var(--radius-card);
  background: var(--card); }
.actions > div, #trace > summary { display: grid; grid-template-columns: 96px minmax(0, 1fr); align-items: baseline;
  gap: 2px 16px; padding: 11px 20px; font-size: 15px; overflow-wrap: anywhere; }
.actions > div + div { border-top: 1px solid var(--line); }
.actions dt { font-weight: 700; }
.actions dd { margin: 0; }
.actions code { font-size: 12.5px; }
#trace > summary { outline-offset: -2px; border-radius: 13px; }
#trace > summary span { color: var(--blue); }
#trace > summary span::before { content: '▸ ' / ''; }
#trace[open] > summary span::before { content: '▾ ' / ''; }
#trace > .note { padding: 0 20px 8px; }
/* VS Code's preview gives the body this class. It runs no scripts, and has its own colours for code. */
body:not(.vscode-body) .without-script, .vscode-body .without-script ~ * { display: none !important; }
:where(.vscode-body) :is(code, pre) { background: none; color: inherit; }

#files { padding: 6px 20px; background: var(--card); border-top: 1px solid var(--line); font-size: 13px; }
#files summary { padding: 2px 0; }
#files [open] > summary { font-size: 15px; font-weight: 600; }
#files .time { font-weight: 400; }
#files .failure { display: grid; grid-template-columns: minmax(0, 1fr) 336px; gap: 4px 32px; margin-bottom: 6px; }
#files h2 { margin: 5px 0 2px; font-weight: 600; }
#files ol { padding-left: 20px; overflow-wrap: anywhere; }
#files td:first-child { white-space: normal; min-width: 7em; }
#files :is(th, td):nth-child(n + 2):nth-child(-n + 4) { width: 1%; padding-right: 10px; text-align: right;
  white-space: nowrap; }
#files th:last-child { width: 55%; }
#files .legend { display: flex; flex-wrap: wrap; gap: 0 14px; margin-top: 4px; color: var(--soft); font-size: 12.5px; }
.sector { display: inline-block; min-width: 16px; margin: 1px 2px 1px 0; border: 1px solid transparent;
  border-radius: 3px; font-size: 12px; line-height: 16px; text-align: center; white-space: nowrap; }
.sector.many { min-width: 64px; }
.sector.synced { background: var(--follower); color: var(--on-follower); }
.sector.kept { background: var(--green); color: var(--on); }
.sector.old { background: var(--candidate); color: var(--on-candidate); }
.sector.garbage { background: var(--red); color: var(--on); }
.sector.cut-off { border: 1px dashed var(--red); color: var(--red); }

:where(#trace button) { padding: 2px 9px; border-color: var(--line); }
#toolbar { display: flex; flex-wrap: wrap; gap: 5px 14px; padding: 6px 20px; border-block: 1px solid var(--line);
  background: var(--paper); }
#toolbar { position: relative; align-items: center; }
#lane-count { padding: 1px 7px; border: 1px solid var(--line); border-radius: 6px; background: var(--card);
  font-size: 12.5px; cursor: pointer; }
#actors { position: absolute; z-index: 3; max-width: min(640px, 88vw); margin-top: 4px; padding: 10px;
  border: 1px solid var(--line); border-radius: 7px; background: var(--card);
  box-shadow: var(--shadow); }
.chips { display: flex; flex-wrap: wrap; gap: 5px; }
#zoom { margin-left: auto; }
.chips button { display: inline-flex; align-items: center; gap: 5px; padding: 1px 7px; font-size: 12.5px; }
.chips button[aria-pressed='false']:not(.option) { color: var(--soft); text-decoration: line-through;
  background: transparent; }
.chips button[aria-pressed='false'] .swatch { opacity: 0.25; }
.chips .option[aria-pressed='true'] { border-color: var(--blue); background: var(--blue-soft); }
.chips .option::before { content: ''; width: 8px; height: 8px; border: 1.5px solid var(--edge); border-radius: 3px; }
.chips .option[aria-pressed='true']::before { border-color: var(--blue); background: var(--blue); }
.swatch { width: 14px; height: 3px; border-radius: 2px; }
.swatch-dot { width: 9px; height: 9px; border-radius: 3px; }

#diagram { display: flex; height: calc(100vh - 120px); min-height: 540px; }
#picture { position: relative; display: flex; flex: 1; flex-direction: column; min-width: 0;
  background: var(--card); }
#overview { flex: none; width: 100%; height: 54px; border-bottom: 1px solid var(--line); cursor: grab;
  touch-action: none; }
#lanes { position: relative; flex: 1; min-height: 0; overflow: hidden auto; }
#lanes:focus-visible { outline-offset: -2px; }
#canvas { display: block; width: 100%; cursor: crosshair; touch-action: none; }
#tooltip { position: absolute; z-index: 2; max-width: 380px; padding: 7px 10px; border: 1px solid var(--line);
  border-radius: 7px;
  background: var(--card); box-shadow: var(--shadow); font-size: 12.5px; pointer-events: none;
  overflow-wrap: anywhere; }
#tooltip strong { display: block; }
#tooltip .time { display: block; }

aside { display: flex; flex: 0 0 372px; flex-direction: column; min-height: 0; border-left: 1px solid var(--line);
  background: var(--card); }
.tabs { display: flex; border-bottom: 1px solid var(--line); padding: 0 8px; }
.tabs button { flex: auto; padding: 8px 7px 7px; border: 0; border-bottom: 2px solid transparent; border-radius: 0;
  background: none;
  color: var(--soft); font-size: 13px; }
.tabs button[aria-selected='true'] { border-bottom-color: var(--blue); color: var(--ink); font-weight: 600; }
[role='tabpanel'] { flex: 1; min-height: 0; overflow: auto; padding: 12px 16px; font-size: 13px; }
[role='tabpanel'] pre { margin: 0; line-height: 1.55; font-size: 12px; }
.time { color: var(--soft); font-variant-numeric: tabular-nums; }
.faults { padding-left: 20px; display: grid; gap: 8px; }
.faults [aria-current='true'] { background: var(--blue-soft); }
.keys { display: grid; grid-template-columns: auto 1fr; gap: 6px 12px; margin-bottom: 12px; }
.keys dd { margin: 0; }
#keys-panel p { margin-top: 8px; color: var(--soft); }
kbd { padding: 1px 5px; border: 1px solid var(--line); border-bottom-width: 2px; border-radius: 4px;
  background: var(--paper); }

.stepper { display: flex; align-items: center; gap: 6px; margin-bottom: 8px; }
.stepper .time { margin: 0 auto; }
.now { padding: 8px 11px; border-left: 3px solid var(--blue); border-radius: 0 6px 6px 0;
  background: var(--blue-soft); overflow-wrap: anywhere; }
.now.bad { border-left-color: var(--red); background: var(--red-soft); }
.now strong { display: block; }
.now .detail { color: var(--soft); }
[role='tabpanel'] h2 { margin: 14px 0 4px; font-size: 11px; letter-spacing: 0.05em; text-transform: uppercase;
  color: var(--soft); font-weight: 600; }
table { width: 100%; border-collapse: collapse; font-variant-numeric: tabular-nums; }
th { padding: 2px 6px 2px 0; color: var(--soft); font-size: 11.5px; font-weight: 500; text-align: left; }
td { padding: 3px 6px 3px 0; border-top: 1px solid var(--line); vertical-align: baseline; overflow-wrap: anywhere; }
td:first-child { white-space: nowrap; }
tr.current td { background: var(--blue-soft); }
.details { display: grid; grid-template-columns: auto 1fr; gap: 1px 10px; overflow-wrap: anywhere;
  font-variant-numeric: tabular-nums; }
.details dt { max-width: 18ch; color: var(--soft); overflow-wrap: break-word; }
.details dd { margin: 0; }
.illegal { color: var(--red); font-weight: 600; }
.around { list-style: none; margin: 0; padding: 0; }
.around button { display: grid; grid-template-columns: 60px 66px minmax(0, 1fr); gap: 6px;
  width: 100%; padding: 2px 4px;
  border: 0; border-radius: 4px; background: none;
  font-size: 12px; text-align: left; }
.around button:hover { background: var(--paper); }
.around button[aria-current='true'] { background: var(--blue-soft); }
.around span { display: -webkit-box; overflow: hidden; overflow-wrap: anywhere; -webkit-box-orient: vertical;
  -webkit-line-clamp: 3; line-clamp: 3; }

@media (max-width: 700px) {
  main { gap: 14px; }
  h1 { font-size: 27px; }
  h1.long { font-size: 20px; }
  .subtitle { font-size: 16px; }
  .actions > div { grid-template-columns: minmax(0, 1fr); }
  .actions > div, #trace > summary { padding-inline: 14px; }
  #files tr { display: grid; grid-template-columns: minmax(0, 1fr) repeat(3, 66px); }
  #files tr > * { width: auto !important; }
  #files tr > :last-child { grid-column: 1 / -1; padding-top: 0; border-top: 0; }
}
@media (max-width: 480px) {
  .story-step:last-child:nth-child(odd) { grid-column: 1 / -1; }
}
@media (max-width: 900px) {
  #toolbar { padding-inline: 12px; }
  #diagram { flex-direction: column; height: auto; }
  #picture { flex: none; }
  #lanes { flex: none; height: 60vh; }
  #files { padding-inline: 12px; }
  #files .failure { grid-template-columns: minmax(0, 1fr); }
  aside { flex: none; border-left: 0; border-top: 1px solid var(--line); }
}
`;
