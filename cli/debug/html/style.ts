import { COLORS } from '#harness/report/html/style';
import { STORY_STYLE } from '#harness/story/html/style';

/** The style sheet of the debugger. Its colours are those of the reports. */
export const STYLE = `${COLORS}${STORY_STYLE}
* { box-sizing: border-box; }
[hidden] { display: none !important; }
html, body { height: 100%; }
body { margin: 0; display: flex; flex-direction: column; background: var(--page); color: var(--text);
  font: 14px/1.45 system-ui, 'Segoe UI', Roboto, 'Helvetica Neue', Arial, sans-serif; }
p, h1, h2, dl, ol, ul { margin: 0; }
button { padding: 2px 9px; border: 1px solid var(--line); border-radius: 6px; background: var(--surface); font: inherit;
  color: inherit; cursor: pointer; }
button:hover { border-color: var(--faint); }
button[aria-disabled='true'] { color: var(--faint); cursor: default; }
:focus-visible { outline: 2px solid var(--accent); outline-offset: 1px; }
code, pre, kbd { font-family: ui-monospace, 'SF Mono', Menlo, Consolas, 'DejaVu Sans Mono', monospace;
  font-size: 12.5px; }
kbd { padding: 1px 5px; border: 1px solid var(--line); border-bottom-width: 2px; border-radius: 4px;
  background: var(--page); color: var(--muted); font-size: 11px; }
.time, .muted { color: var(--muted); font-variant-numeric: tabular-nums; }

header { display: flex; gap: 20px; padding: 9px 20px 8px; background: var(--surface);
  border-top: 4px solid var(--accent); border-bottom: 1px solid var(--line); }
header.bad { border-top-color: var(--bad); }
.what { flex: 1; min-width: 0; }
.tools { display: flex; gap: 6px; align-items: flex-start; }
.verdict { display: flex; gap: 8px; align-items: baseline; flex-wrap: wrap; }
.badge { padding: 1px 9px; border-radius: 99px; background: var(--bad); color: var(--on-bad); font-size: 12px;
  letter-spacing: 0.04em; text-transform: uppercase; }
.badge.open { background: var(--down); color: var(--muted); }
.badge.pass { background: var(--leader); color: var(--on-leader); }
.property { color: var(--bad); font-weight: 600; }
.test { color: var(--muted); font-size: 13px; overflow-wrap: anywhere; }
h1 { margin: 2px 0; font-size: 18px; line-height: 1.25; font-weight: 650; letter-spacing: -0.01em; }
.what summary { overflow: hidden; text-overflow: ellipsis; white-space: nowrap; cursor: pointer; }
/* The message of a failure is the first thing to read. */
.bad .what summary { max-height: 2.9em; white-space: normal; }
.what pre { max-height: 30vh; margin: 6px 0 0; overflow: auto; white-space: pre-wrap; overflow-wrap: anywhere; }

#story { display: grid; flex: none; grid-template-columns: minmax(0, 1fr); gap: 14px; width: 100%; max-width: 1280px;
  margin: 0 auto; padding: 14px 20px 24px; }
#story > p { color: var(--muted); }
#to-run { margin-right: 8px; padding: 6px 16px; border-color: var(--accent); background: var(--accent);
  color: var(--surface); font-weight: 600; }
#story:not([hidden]) ~ :is(#travel, main, #choice), body:has(#story:not([hidden])) #to-story { display: none; }

#travel { display: flex; gap: 6px; align-items: center; padding: 6px 20px; border-bottom: 1px solid var(--line); }
.slider { position: relative; flex: 1; min-width: 120px; }
.slider input { display: block; width: 100%; margin: 0; accent-color: var(--accent); }
.slider canvas { display: block; width: 100%; height: 10px; }
#place { min-width: 150px; color: var(--muted); font-variant-numeric: tabular-nums; text-align: center; }
#until { display: flex; gap: 5px; align-items: center; color: var(--muted); font-size: 12.5px; }
#until button { color: var(--text); }

/* The bar at the bottom may become higher without moving the picture. */
main { display: flex; flex: 1; min-height: 0; margin-bottom: 48px; }
#picture { flex: 1; min-width: 0; overflow: hidden auto; background: var(--surface); }
#scene { position: relative; font-size: 12px; }
#scene svg { display: block; position: absolute; inset: 0; }
#scene .stripe { fill: var(--lane-alternate); }
#scene .edge { stroke: var(--line); }
#scene .now { stroke: var(--accent); stroke-width: 1.5; }
#scene .current { fill: var(--accent-soft); }
#scene text { fill: var(--muted); font-size: 11px; pointer-events: none; }
#scene text.on-leader { fill: var(--on-leader); font-weight: 600; }
#scene text.on-follower { fill: var(--on-follower); font-weight: 600; }
#scene text.on-candidate { fill: var(--on-candidate); font-weight: 600; }
#scene text.on-down { fill: var(--muted); font-weight: 600; }
#scene rect.leader { fill: var(--leader); }
#scene rect.candidate { fill: var(--candidate); }
#scene rect.follower { fill: var(--follower); }
#scene rect.down { fill: var(--down); stroke: var(--hatch); stroke-dasharray: 4 3; }
#scene rect.call { fill: var(--call); stroke: var(--call-line); }
#scene rect.call.illegal { fill: var(--bad-soft); stroke: var(--bad); }
#scene text.label { fill: var(--text); }
#scene .message { fill: none; stroke-width: 1.4; }
#scene .message.waiting { stroke-dasharray: 5 3; opacity: 0.55; }
#scene .message.chosen { stroke-width: 2.8; opacity: 1; }
#scene .lost { fill: none; stroke: var(--bad); stroke-width: 2; }
#scene .end { fill: var(--bad); font-weight: 600; }
#scene .append { stroke: var(--append); }
#scene .vote { stroke: var(--vote); }
#scene .heartbeat { stroke: var(--heartbeat); }
#scene .snapshot { stroke: var(--snapshot); }
#scene .operations { stroke: var(--operations); }
#scene .other { stroke: var(--other-1); }
#scene .actor { position: absolute; left: 6px; padding: 1px 7px; font-size: 12.5px; font-weight: 600;
  white-space: nowrap; }
#scene .actor[aria-current='true'] { border-color: var(--accent); background: var(--accent-soft); }
#scene .actor:disabled { border-color: transparent; background: none; color: inherit; cursor: default; }
.event { position: absolute; display: flex; height: 23px; border: 1px solid var(--line);
  border-left: 3px solid var(--faint); border-radius: 5px; background: var(--surface); }
.event.append { border-left-color: var(--append); }
.event.vote { border-left-color: var(--vote); }
.event.heartbeat { border-left-color: var(--heartbeat); }
.event.snapshot { border-left-color: var(--snapshot); }
.event.operations { border-left-color: var(--operations); }
.event.other { border-left-color: var(--other-1); }
.event button { padding: 0 6px; border: 0; border-radius: 4px; background: none; font-size: 12px; line-height: 20px; }
.event .happen { display: flex; flex: 1; gap: 6px; min-width: 0; text-align: left; }
.event .what-text { flex: 1; overflow: hidden; text-overflow: ellipsis; white-space: nowrap; }
.event .more { color: var(--muted); }
.event:hover { border-color: var(--accent); }
.event.chosen { border-color: var(--accent); background: var(--accent-soft); }
.event .first { color: var(--accent); font-weight: 600; }

aside { display: flex; flex: 0 0 400px; flex-direction: column; min-width: 0; min-height: 0;
  border-left: 1px solid var(--line); background: var(--surface); }
.tabs { display: flex; border-bottom: 1px solid var(--line); padding: 0 8px; }
.tabs button { flex: auto; padding: 8px 7px 7px; border: 0; border-bottom: 2px solid transparent; border-radius: 0;
  background: none; color: var(--muted); font-size: 13px; }
.tabs button[aria-selected='true'] { border-bottom-color: var(--accent); color: var(--text); font-weight: 600; }
[role='tabpanel'] { flex: 1; min-height: 0; overflow: auto; padding: 12px 16px; font-size: 13px; }
[role='tabpanel'] h2 { margin: 14px 0 4px; font-size: 11px; letter-spacing: 0.05em; text-transform: uppercase;
  color: var(--muted); font-weight: 600; }
.happened { padding: 8px 11px; border-left: 3px solid var(--accent); border-radius: 0 6px 6px 0;
  background: var(--accent-soft); overflow-wrap: anywhere; }
.happened.bad { border-left-color: var(--bad); background: var(--bad-soft); }
.happened ul { padding: 0; list-style: none; }
.happened code { color: var(--muted); font-size: 11.5px; }
table { width: 100%; border-collapse: collapse; font-variant-numeric: tabular-nums; }
th { padding: 2px 6px 2px 0; color: var(--muted); font-size: 11.5px; font-weight: 500; text-align: left; }
td { padding: 3px 6px 3px 0; border-top: 1px solid var(--line); vertical-align: baseline; overflow-wrap: anywhere; }
td:first-child { white-space: nowrap; }
.changed { border-radius: 3px; background: var(--accent-soft); box-shadow: 0 0 0 2px var(--accent-soft);
  font-weight: 600; }
.old { color: var(--muted); font-weight: 400; text-decoration: line-through; }
.role { display: inline-block; padding: 0 7px; border-radius: 4px; white-space: nowrap; }
.role-follower { background: var(--follower); color: var(--on-follower); }
.role-candidate { background: var(--candidate); color: var(--on-candidate); }
.role-leader { background: var(--leader); color: var(--on-leader); }
.role-down { border: 1px dashed var(--hatch); background: var(--down); color: var(--muted); }

.log { display: grid; gap: 3px; overflow-x: auto; padding: 2px 2px 8px 0; font-size: 12px; }
.log span { max-width: 150px; padding: 1px 5px; overflow: hidden; text-overflow: ellipsis; white-space: nowrap; }
.log .name { position: sticky; left: 0; background: var(--surface); font-weight: 600; }
.log .entry { border: 1.5px solid; border-radius: 4px; }
.log .term-0 { border-color: var(--append); }
.log .term-1 { border-color: var(--leader); }
.log .term-2 { border-color: var(--slow); }
.log .term-3 { border-color: var(--other-1); }
.log .term-4 { border-color: var(--snapshot); }
.log .term-5 { border-color: var(--other-3); }
.log .open { border-style: dashed; }
.log .volatile { border-style: dotted; color: var(--muted); font-style: italic; }
.records { padding: 0; list-style: none; font-size: 12px; overflow-wrap: anywhere; }
.records li { padding: 2px 0; border-top: 1px solid var(--line); }
.tag { padding: 0 6px; border-radius: 99px; background: var(--slow-soft); color: var(--slow); font-size: 11px;
  white-space: nowrap; }
/* The parts of a line of keys are placed like events. */
.key-line .event { align-items: center; padding: 0 5px; overflow: hidden; font-size: 12px; white-space: nowrap; }
.key-line { position: relative; height: 24px; margin: 3px 0; border-radius: 4px; background: var(--down); }
.marks { padding: 0; list-style: none; }
.marks button { display: grid; grid-template-columns: 68px 58px 1fr; gap: 6px; width: 100%; padding: 2px 4px; border: 0;
  border-radius: 4px; background: none; font-size: 12px; text-align: left; }
.marks button:hover { background: var(--page); }
.marks button[aria-current='true'] { background: var(--accent-soft); }
.marks .bad { color: var(--bad); font-weight: 600; }
.branches button { display: block; width: 100%; margin: 3px 0; text-align: left; }
.branches button[aria-current='true'] { border-color: var(--accent); background: var(--accent-soft); }

#choice { position: fixed; right: 0; bottom: 0; left: 0; z-index: 2; display: flex; flex-wrap: wrap; gap: 6px 8px;
  align-items: center; min-height: 48px; padding: 8px 20px; border-top: 1px solid var(--line);
  background: var(--surface); }
#choice .about { flex: 0 1 auto; min-width: 0; overflow-wrap: anywhere; }
#choice .main { border-color: var(--accent); background: var(--accent); color: var(--surface); font-weight: 600; }
#choice .main kbd { border-color: transparent; background: none; color: inherit; }
#choice .group { display: inline-flex; flex-wrap: wrap; gap: 5px; align-items: center; padding-left: 10px;
  border-left: 1px solid var(--line); color: var(--muted); font-size: 12.5px; }
#choice .group button { color: var(--text); }
#choice .group button[aria-disabled='true'] { color: var(--faint); }
#choice .group button[aria-pressed='true'] { border-color: var(--bad); background: var(--bad-soft);
  text-decoration: line-through; }
#status { position: fixed; left: 50%; bottom: 64px; z-index: 3; max-width: min(640px, 92vw); padding: 8px 14px;
  border: 1px solid var(--line); border-radius: 8px; background: var(--surface);
  box-shadow: 0 4px 18px rgba(0, 0, 0, 0.18); transform: translateX(-50%); white-space: pre-wrap;
  overflow-wrap: anywhere; }
dialog { max-width: 620px; padding: 18px 22px; border: 1px solid var(--line); border-radius: 10px;
  background: var(--surface); color: var(--text); }
dialog::backdrop { background: rgba(0, 0, 0, 0.35); }
dialog h2 { margin-bottom: 6px; font-size: 17px; }
.keys { display: grid; grid-template-columns: auto 1fr; gap: 6px 12px; margin: 12px 0; }
.keys dd { margin: 0; }

@media (max-width: 900px) {
  html, body { height: auto; }
  header { padding: 8px 12px; flex-direction: column; gap: 6px; }
  #story { padding-inline: 12px; }
  #travel { flex-wrap: wrap; padding: 6px 12px; }
  #travel .slider { order: 2; flex-basis: 100%; }
  #until { flex-wrap: wrap; order: 3; }
  #place { flex: 1; }
  main { flex-direction: column; margin: 0; }
  #picture { flex: none; max-height: 62vh; overflow: auto; }
  aside { flex: none; border-top: 1px solid var(--line); border-left: 0; }
  #choice { position: sticky; padding: 8px 12px; }
  /* It stays in view, so it must leave space to read. */
  #choice .about { flex: 1 1 0; overflow: hidden; text-overflow: ellipsis; white-space: nowrap; }
  #choice .group { padding-left: 0; border-left: 0; }
  #place { min-width: 0; font-size: 13px; }
  footer kbd { display: none; }
}
`;
