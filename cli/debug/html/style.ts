import { FIGURE_STYLE } from '#harness/report/story/html/figure-style';
import { STORY_STYLE } from '#harness/report/story/html/style';
import { FRAME_STYLE } from '#harness/theme/frame';
import { TRACE_COLORS } from '#harness/theme/trace-colors';

/** The style sheet of the debugger. */
export const STYLE = `${FRAME_STYLE}${TRACE_COLORS}${STORY_STYLE}${FIGURE_STYLE}
html, body { height: 100%; }
body { display: flex; flex-direction: column; font-size: 14px; line-height: 1.45; }
p, h1, h2, dl, ol, ul { margin: 0; }
.top { min-height: 48px; font-size: inherit; white-space: nowrap; }
:where(main button) { padding: 2px 9px; border-color: var(--line); }
code, pre, kbd { font-size: 12.5px; }
kbd { padding: 1px 5px; border: 1px solid var(--line); border-bottom-width: 2px; border-radius: 4px;
  background: var(--paper); color: var(--soft); font-size: 11px; }
.time, .muted { color: var(--soft); font-variant-numeric: tabular-nums; }

header { padding: 0 var(--gutter) 8px; border-bottom: 1px solid var(--line); }
.verdict { display: flex; gap: 8px; align-items: baseline; flex-wrap: wrap; }
.badge { padding: 1px 9px; border-radius: 99px; background: var(--red); color: var(--on); font-size: 13px; }
.badge.open { background: var(--blue-soft); color: var(--blue); }
.badge.pass { background: var(--green); }
.property { color: var(--red); font-weight: 600; }
.test { color: var(--soft); font-size: 13px; overflow-wrap: anywhere; }
h1 { margin: 4px 0 2px; font-size: 18px; }
header summary { overflow: hidden; color: var(--soft); text-overflow: ellipsis; white-space: nowrap; }
/* The message of a failure is the first thing to read. */
header.bad summary { max-height: 2.9em; white-space: normal; }
#origin { margin-top: 6px; color: var(--soft); font-size: 13px; overflow-wrap: anywhere; }
body:has(#story[hidden]) header.bad #origin { display: none; }
header pre { max-height: 30vh; margin: 6px 0 0; overflow: auto; white-space: pre-wrap; overflow-wrap: anywhere; }

#story { display: grid; flex: none; grid-template-columns: minmax(0, 1fr); gap: 14px; width: 100%; max-width: 1280px;
  padding: 14px var(--gutter) 24px; }
#story > p { color: var(--soft); }
#to-run { margin-right: 8px; padding: 6px 16px; }
#story:not([hidden]) ~ :is(#travel, #searched, main, #choice), body:has(#story:not([hidden])) #to-story {
  display: none; }

#travel { display: flex; gap: 6px; align-items: center; padding: 6px 20px; border-bottom: 1px solid var(--line); }
.slider { position: relative; flex: 1; min-width: 120px; }
.slider input { display: block; width: 100%; margin: 0; accent-color: var(--blue); }
.slider canvas { display: block; width: 100%; height: 10px; }
#play { min-width: 72px; }
#place { min-width: 130px; color: var(--soft); font-variant-numeric: tabular-nums; text-align: center; }
#until { display: flex; gap: 5px; align-items: center; color: var(--soft); font-size: 12.5px; }
#until button { color: var(--ink); }
#searched:not(:empty) { padding: 4px 20px; border-bottom: 1px solid var(--line); background: var(--blue-soft); }

/* The bar at the bottom may become higher without moving the picture. */
main { display: flex; flex: 1; min-height: 0; margin-bottom: 48px; }
[tabindex='-1']:not(button):focus-visible { outline: none; }
#picture { position: relative; flex: 1; min-width: 0; overflow: hidden auto; background: var(--stage); }
#views { display: flex; gap: 6px; align-items: start; padding: 6px 12px 0; font-size: 13px; }
#views :is(button, select) { max-width: 100%; min-height: 28px; padding-block: 0; }
#views [aria-disabled='true'] { color: var(--edge); }
#log-tools { min-width: 0; }
#timeline { margin-left: auto; }
#timeline[aria-pressed='true'] { border-color: var(--blue); background: var(--blue-soft); }

/* A figure of a lesson knows all of its texts in advance. Here, texts get a fixed room, so that the boxes stay put. */
#stores { overflow-x: auto; margin: 0; border: 0; border-radius: 0; background: none; }
#stores .story { display: block; min-width: calc(var(--machines) * max(68px, var(--letters) * 8px + 24px)); }
#stage { --wide: max(2, var(--machines)); min-height: 0; padding-block: 6px 8px; }
#stores.story-numbered .story-scene { padding-left: 22px; }
#stage .story-slot > i { font-size: 11px; }
#stage .story-gap { height: 96px; }
#stage .story-clients .story-actor { width: min(260px, 100% - var(--between)); height: 68px; overflow: hidden;
  padding: 4px; }
#stage .story-clients .story-head { justify-items: center; }
#stage .story-beliefs { min-height: 23px; }
#stage .story-beliefs .story-cell { padding-inline: 3px; }
#stage .story-beliefs .story-cell b { font-size: 12px; line-height: 16px; }
#stage :is(.story-lane p, .story-clients .story-cell b) { display: -webkit-box; overflow: hidden;
  -webkit-box-orient: vertical; -webkit-line-clamp: 2; }
#stage .story-lane p { padding-block: 0; border: solid transparent; border-width: 4px 0; }
#stage .story-slots { gap: 4px; }
#stage .story-slot .story-cell { padding-block: 0; }
#stage .story-slot .story-cell b { line-height: 17px; }
#stage .story-slot .story-cell > :is(b, small) { overflow: hidden; text-overflow: ellipsis; white-space: nowrap; }
#stage .actor { min-height: 0; padding: 0; border: 0; background: none; color: inherit; font: inherit; }
#stage .story-actor:has(.actor) { cursor: pointer; }
#stage .story-actor:has(.actor):hover { border-color: var(--blue); }
#stage .story-actor:has([aria-current='true']) { outline: 3px solid var(--blue); }
#pending { flex: none; padding: 8px 16px; border-bottom: 1px solid var(--line); }
#pending-events { display: grid; grid-template-columns: minmax(0, 1fr); align-content: start; gap: 3px; height: 156px;
  overflow-y: auto; }
#pending .event { position: static; }
#pending .event button { min-height: 0; }

#scene { position: relative; margin-top: 6px; background: var(--card); font-size: 12px; }
#scene svg { display: block; position: absolute; inset: 0; }
#scene .stripe { fill: var(--paper); }
#scene .edge { stroke: var(--line); }
#scene .now { stroke: var(--blue); stroke-width: 1.5; }
#scene .current { fill: var(--blue-soft); }
#scene text { fill: var(--soft); font-size: 11px; pointer-events: none; }
#scene text.on-leader { fill: var(--on-leader); font-weight: 600; }
#scene text.on-follower { fill: var(--on-follower); font-weight: 600; }
#scene text.on-candidate { fill: var(--on-candidate); font-weight: 600; }
#scene text.on-down { fill: var(--red); font-weight: 600; }
#scene rect.leader { fill: var(--leader); }
#scene rect.candidate { fill: var(--candidate); }
#scene rect.follower { fill: var(--follower); }
#scene rect.down { fill: var(--down); stroke: var(--red); stroke-dasharray: 4 3; }
#scene rect.call { fill: var(--blue-soft); stroke: var(--blue); }
#scene rect.call.illegal { fill: var(--red-soft); stroke: var(--red); }
#scene text.label { fill: var(--ink); }
#scene .message { fill: none; stroke-width: 1.4; }
#scene .message.waiting { stroke-dasharray: 5 3; opacity: 0.55; }
#scene .message.chosen { stroke-width: 2.8; opacity: 1; }
#scene .lost { fill: none; stroke: var(--red); stroke-width: 2; }
#scene .end { fill: var(--red); font-weight: 600; }
#scene .append { stroke: var(--append); }
#scene .vote { stroke: var(--vote); }
#scene .heartbeat { stroke: var(--heartbeat); }
#scene .snapshot { stroke: var(--snapshot); }
#scene .operations { stroke: var(--operations); }
#scene .other { stroke: var(--other-1); }
#scene .actor { position: absolute; left: 6px; padding: 1px 7px; font-size: 12.5px; font-weight: 600;
  white-space: nowrap; }
#scene .actor[aria-current='true'] { border-color: var(--blue); background: var(--blue-soft); }
#scene .actor:disabled { border-color: transparent; background: none; color: inherit; cursor: default; }
.event { position: absolute; display: flex; height: 23px; border: 1px solid var(--line);
  border-left: 3px solid var(--edge); border-radius: 5px; background: var(--card); }
.event.append { border-left-color: var(--append); }
.event.vote { border-left-color: var(--vote); }
.event.heartbeat { border-left-color: var(--heartbeat); }
.event.snapshot { border-left-color: var(--snapshot); }
.event.operations { border-left-color: var(--operations); }
.event.other { border-left-color: var(--other-1); }
.event button { padding: 0 6px; border: 0; border-radius: 4px; background: none; font-size: 12px; line-height: 20px; }
.event .happen { display: flex; flex: 1; gap: 6px; min-width: 0; text-align: left; }
.event .what-text { flex: 1; overflow: hidden; text-overflow: ellipsis; white-space: nowrap; }
.event .more { color: var(--soft); }
.event:hover { border-color: var(--blue); }
.event.chosen { border-color: var(--blue); background: var(--blue-soft); }
.event .first { color: var(--blue); font-weight: 600; }

aside { display: flex; flex: 0 0 400px; flex-direction: column; min-width: 0; min-height: 0;
  border-left: 1px solid var(--line); background: var(--card); }
.tabs { display: flex; border-bottom: 1px solid var(--line); padding: 0 8px; }
.tabs button { flex: auto; padding: 8px 7px 7px; border: 0; border-bottom: 2px solid transparent; border-radius: 0;
  background: none; color: var(--soft); font-size: 13px; }
.tabs button[aria-selected='true'] { border-bottom-color: var(--blue); color: var(--ink); font-weight: 600; }
[role='tabpanel'] { flex: 1; min-height: 0; overflow: auto; padding: 12px 16px; font-size: 13px; }
[role='tabpanel'] h2 { margin-top: 14px; }
aside h2 { margin-bottom: 4px; font-size: 11px; letter-spacing: 0.05em; text-transform: uppercase;
  color: var(--soft); font-weight: 600; }
.happened { padding: 8px 11px; border-left: 3px solid var(--blue); border-radius: 0 6px 6px 0;
  background: var(--blue-soft); overflow-wrap: anywhere; }
.happened.bad { border-left-color: var(--red); background: var(--red-soft); }
.happened ul { padding: 0; list-style: none; }
.happened code { color: var(--soft); font-size: 11.5px; }
table { width: 100%; border-collapse: collapse; font-variant-numeric: tabular-nums; }
th { padding: 2px 6px 2px 0; color: var(--soft); font-size: 11.5px; font-weight: 500; text-align: left; }
td { padding: 3px 6px 3px 0; border-top: 1px solid var(--line); vertical-align: baseline; overflow-wrap: anywhere; }
td:first-child { white-space: nowrap; }
.changed { border-radius: 3px; background: var(--yellow-soft); box-shadow: 0 0 0 2px var(--yellow-soft);
  font-weight: 600; }
.old { color: var(--soft); font-weight: 400; text-decoration: line-through; }

.records { padding: 0; list-style: none; font-size: 12px; overflow-wrap: anywhere; }
.records li { padding: 2px 0; border-top: 1px solid var(--line); }
.tag { padding: 0 6px; border-radius: 99px; background: var(--slow-soft); color: var(--slow); font-size: 11px;
  white-space: nowrap; }
/* The parts of a line of keys are placed like events. */
.key-line .event { align-items: center; padding: 0 5px; overflow: hidden; font-size: 12px; white-space: nowrap; }
.key-line .role-leader { background: var(--leader); }
.key-line { position: relative; height: 24px; margin: 3px 0; border-radius: 4px; background: var(--stage); }
.marks { padding: 0; list-style: none; }
.marks button { display: grid; grid-template-columns: 68px minmax(58px, max-content) 1fr; gap: 6px; width: 100%;
  padding: 2px 4px; border: 0;
  border-radius: 4px; background: none; font-size: 12px; text-align: left; }
.marks button:hover { background: var(--paper); }
.marks button[aria-current='true'] { background: var(--blue-soft); }
.marks .bad { color: var(--red); font-weight: 600; }
.branches button { display: block; width: 100%; margin: 3px 0; text-align: left; }
.branches button[aria-current='true'] { border-color: var(--blue); background: var(--blue-soft); }

#choice { position: fixed; right: 0; bottom: 0; left: 0; z-index: 2; display: flex; flex-wrap: wrap; gap: 6px 8px;
  align-items: center; min-height: 48px; padding: 8px 20px; border-top: 1px solid var(--line);
  background: var(--card); }
#choice .about { flex: 0 1 auto; min-width: 0; overflow-wrap: anywhere; }
#choice .group { display: inline-flex; flex-wrap: wrap; gap: 5px; align-items: center; padding-left: 10px;
  border-left: 1px solid var(--line); color: var(--soft); font-size: 12.5px; }
#choice .group button { color: var(--ink); }
#choice .group button[aria-disabled='true'] { color: var(--edge); }
#choice .group button[aria-pressed='true'] { border-color: var(--red); background: var(--red-soft);
  text-decoration: line-through; }
#status { position: fixed; left: 50%; bottom: 64px; z-index: 3; max-width: min(640px, 92vw); padding: 8px 14px;
  border: 1px solid var(--line); border-radius: 8px; background: var(--card);
  box-shadow: var(--shadow); transform: translateX(-50%); white-space: pre-wrap;
  overflow-wrap: anywhere; }
dialog { max-width: 620px; padding: 18px 22px; }
dialog h2 { margin-bottom: 6px; font-size: 17px; }
.keys { display: grid; grid-template-columns: auto 1fr; gap: 6px 12px; margin: 12px 0; }
.keys dd { margin: 0; }

@media (max-width: 900px) {
  html, body { height: auto; }
  .top { flex-wrap: wrap; gap: 4px; }
  .top button { padding-inline: 6px; font-size: 13px; }
  #travel { flex-wrap: wrap; padding: 6px 12px; }
  #travel .slider { order: 2; flex-basis: 60%; }
  #until { flex-wrap: wrap; order: 3; }
  main { flex-direction: column; margin: 0; }
  #picture { flex: none; }
  #scene { overflow: hidden; }
  aside { flex: none; border-top: 1px solid var(--line); border-left: 0; }
  #choice { position: sticky; padding: 8px 12px; }
  /* It stays in view, so it must leave space to read. */
  #choice .about { flex: 1 1 50%; overflow: hidden; text-overflow: ellipsis; white-space: nowrap; }
  #choice .group { padding-left: 0; border-left: 0; }
  #choice .group:not(:last-child) { order: 1; }
  #place { order: 2; min-width: 0; width: 30%; font-size: 13px; }
  #until button { padding-inline: 5px; }
  footer kbd { display: none; }
}
`;
