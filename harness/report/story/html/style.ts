import { STEPS_MAX } from '#harness/report/story/story';

/** The width of a line of steps on a page of 1280 pixels. */
export const LINE_WIDTH = 1206;

/** The width of a scene is divided into this many parts. The middle of a message's label is between two of them. */
export const LABEL_POSITIONS = 40;

/** One class for each value of a variable: `.story-count-3 { --count: 3; }`. */
export function variable(name: string, values: readonly number[]): string {
  return values.map((value) => `.story-${name}-${value} { --${name}: ${value}; }`).join('\n');
}

export const upTo = (last: number): number[] => Array.from({ length: last }, (_, i) => i + 1);

/** The style sheet of a story. The page also needs `TOKENS`, which says what each colour means. */
export const STORY_STYLE = `
${variable('count', upTo(STEPS_MAX))}
${variable('columns', upTo(STEPS_MAX))}
${variable('at', upTo(LABEL_POSITIONS - 1))}

/* The code is beside the steps if all of them fit into one line there, and otherwise below them. */
.story { display: flex; flex-wrap: wrap; gap: 16px 20px; color: var(--ink); font-size: 15px; line-height: 20px;
  overflow-wrap: anywhere; }
.story * { box-sizing: border-box; }
.story :is(p, ol, li, figure) { margin: 0; }
.story code { padding: 0; border: 0; background: none; color: inherit; font: 0.9em var(--mono); }
.story-spoken { position: absolute; width: 1px; height: 1px; overflow: hidden; clip-path: inset(50%);
  user-select: none; }
.story-steps, .story-clue { position: relative; overflow: hidden; border: 1px solid var(--line);
  border-radius: 14px; background: var(--card); }
.story-number { display: inline-grid; flex: none; place-items: center; width: 24px; height: 24px; border-radius: 50%;
  background: var(--ink); color: var(--on); font-size: 13px; font-weight: 700; line-height: 1; }

.story .story-steps { --width: calc(${LINE_WIDTH}px / var(--columns)); display: grid; gap: 0 1px; min-width: 0;
  flex: 3 1 calc(var(--count) * var(--width) + 8px);
  grid-template-columns: repeat(auto-fit, minmax(min(100%, var(--width)), 1fr)); padding: 0; list-style: none; }
.story-step { display: grid; grid-row: span 2; grid-template: subgrid / minmax(0, 1fr);
  box-shadow: 1px 0 var(--line), 0 -1px var(--line), 0 1px var(--line); }
.story-steps:not(.story-list) { grid-auto-rows: max-content auto; }
.story-caption { display: grid; align-content: start; gap: 8px; padding: 12px 14px; }
.story-whole { white-space: nowrap; }
.story-broken .story-caption code { font-weight: 700; }
.story .story-event { min-height: 0; padding: 0; border: 0; cursor: pointer; }
.story .story-event:hover { background: var(--blue); color: var(--on); }
.story-broken .story-caption { background: var(--red-soft); color: var(--red); font-weight: 700; }
.story-broken .story-number { background: var(--red); }

/* A story without actors is a list of sentences. */
.story .story-list { flex: 3 1 480px; grid-template-columns: minmax(0, 1fr); align-self: start; }
.story-list .story-caption { grid-template-columns: auto 1fr; align-items: baseline; gap: 12px; }

.story-scene { display: flex; flex-direction: column; padding: 14px 10px; background: var(--stage); }
.story-actors { display: grid; grid-auto-flow: column; grid-auto-columns: minmax(0, 1fr); gap: 0 6px; }
/* The actors of a row share their tracks, so that the same rows of their state are level. */
.story-actor { display: grid; grid-row: span 12; grid-template: subgrid / minmax(0, 1fr); padding: 7px;
  border: 1.5px solid var(--edge); border-radius: 10px; background: var(--card); }
.story-clients .story-actor { border-radius: 22px; text-align: center; }
.story-actor.story-off { border: 1.5px dashed var(--red); background: none; }
.story-actor.story-leader { border-color: var(--ink); box-shadow: 0 0 0 1px var(--ink); }
.story-part { display: grid; grid-template-columns: minmax(0, 1fr); align-items: start; }
.story-part > * { grid-area: 1 / 1; }
.story-space { visibility: hidden; }
.story-head { display: flex; flex-wrap: wrap; align-items: center; justify-content: space-between; gap: 0 6px; }
.story-clients .story-head { justify-content: center; }
.story-standing { padding: 1px 4px; border-radius: 9px; color: var(--soft); font-size: 12px; line-height: 16px; }
.story-standing:is(.story-down, .story-leads) { padding-inline: 6px; }
.story-standing.story-leads { background: var(--ink); color: var(--on); font-weight: 700; }
.story-standing.story-leads.story-changed { box-shadow: 0 0 0 2px var(--yellow); }
.story-standing.story-down { background: var(--red); color: var(--on); font-weight: 700; }
.story-row { padding-top: 5px; }
.story-icon { flex: none; width: 14px; height: 14px; fill: none; stroke: currentColor; stroke-width: 1.5;
  stroke-linecap: round; stroke-linejoin: round; }
.story-label { display: flex; align-items: center; gap: 4px; width: fit-content; margin-bottom: 2px;
  border-radius: 4px; color: var(--soft); font-size: 12px; line-height: 16px; }
.story-cells { display: flex; flex-wrap: wrap; gap: 4px; }
.story-cell, .story-empty { position: relative; display: flex; flex: auto; flex-direction: column;
  justify-content: center; min-height: 28px; padding: 3px 4px; border: 1.5px solid var(--edge);
  border-radius: 7px; background: var(--card); text-align: center; }
.story-cell b { font: 700 12.5px/16px var(--mono); }
.story-cell b code { font: inherit; }
.story-cell small, .story-empty { font-size: 12px; line-height: 14px; }
/* A machine that is alone has room for more air. Its cells have the same height with and without a note. */
.story-step .story-machines .story-actor:only-child { padding: 9px; }
.story-step .story-actor:only-child .story-single .story-cell { min-height: 42px; }
.story-sequence .story-cell { flex-grow: 0; }
.story-brief { display: flex; flex-wrap: wrap; align-items: center; column-gap: 4px; }
.story-brief .story-label { min-width: 44px; margin: 0; }
.story-brief .story-cells { flex: auto; }
.story-empty { border-color: transparent; background: var(--stage); color: var(--soft); }
.story-changed { background: var(--yellow-soft); color: var(--ink); }
.story-cell.story-changed { border-color: var(--yellow); outline: 1.5px solid var(--yellow); }
.story-cell.story-pending { border-style: dashed; outline: 0; }
.story-cell.story-safe { border-color: var(--green); background: var(--green-soft);
  color: var(--green); }
.story-cell.story-safe.story-changed { border-color: var(--yellow); }
.story-cell:is(.story-lost, .story-bad) { border-color: var(--red); outline-color: var(--red);
  background: var(--red-soft); color: var(--red); }
.story-cell.story-lost b { text-decoration: line-through 1px; }
.story-beliefs { justify-content: center; padding-top: 3px; }
.story-beliefs .story-cell { flex: 0 1 auto; min-height: 0; padding: 1px 6px; border: 0; outline: 0; }
.story-beliefs .story-cell b { font: inherit; font-size: 13px; line-height: 18px; }
.story-beliefs .story-cell:not(.story-changed) { background: none; }
.story-beliefs .story-cell.story-changed { background: var(--yellow-soft); }
.story-beliefs .story-cell.story-bad { background: var(--red-soft); }
.story-beliefs :is(.story-bad, .story-safe) b { font-weight: 700; }

.story-gap { position: relative; display: flex; flex: 1; flex-direction: column; justify-content: center; gap: 5px;
  overflow: hidden; padding: 16px 0; }
.story-steps:not(:has(.story-gap > *)) .story-gap { flex: none; padding: 0; }
.story-steps:not(:has(.story-gap > *)) .story-scene { gap: 5px; }
.story-fault { z-index: 1; display: flex; align-items: center; align-self: center; gap: 6px; padding: 0 4px;
  background: var(--stage); color: var(--red); font-size: 14px; font-weight: 700; }
.story-fault .story-icon { width: 20px; height: 20px; fill: currentColor; }
.story-message { --wire: var(--blue); }
.story-message.story-ok { --wire: var(--green); }
.story-message:is(.story-refused, .story-lost, .story-wrong) { --wire: var(--red); }
.story-wire { position: absolute; inset: 0; width: 100%; height: 100%; overflow: visible; fill: none;
  stroke: var(--wire); stroke-width: 2; stroke-linecap: round; stroke-linejoin: round; }
.story-wire svg { overflow: visible; }
.story-wire circle { fill: var(--wire); }
.story-lost .story-lane .story-wire { stroke-dasharray: 2 5; }
.story-message.story-pending .story-lane .story-wire { stroke-dasharray: 7 6; }
/* The spaces beside a label shrink by the same length, so it stays centred on its arrow until it meets an edge. */
.story-lane { position: relative; display: flex; }
.story-lane::before { content: ''; --share: var(--at); }
.story-lane::after { content: ''; --share: (${LABEL_POSITIONS} - var(--at)); }
.story-lane::before, .story-lane::after {
  flex: 0 calc(${LABEL_POSITIONS} / var(--share)) calc(var(--share) * 100% / ${LABEL_POSITIONS}); }
.story-lane p { z-index: 1; flex: none; max-width: 100%; padding: 4px 9px; border-radius: 12px; background: var(--wire);
  box-shadow: 0 0 0 1.5px var(--stage); color: var(--on); font: 700 12px/16px var(--mono);
  text-align: center; }
.story-lane p code { font: inherit; }

.story-clues { display: flex; flex: 1 1 440px; flex-wrap: wrap; gap: 16px 20px; min-width: 0; }
.story-clue { display: flex; flex: 1 1 400px; flex-direction: column; min-width: 0; }
.story-clue figcaption, .story-caller { padding: 11px 16px; color: var(--soft); font-size: 14px;
  text-align: left; }
.story-clue figcaption { margin: 0; border-bottom: 1px solid var(--line); }
.story-clue figcaption b { margin-right: 6px; color: var(--ink); }
.story-caller { border-top: 1px solid var(--line); }
.story-lines { flex: 1; padding: 10px 0; }
.story-line { display: flex; padding-right: 8px; font: 12.5px/22px var(--mono); }
.story-line > span { flex: none; width: 44px; padding-right: 12px; color: var(--soft); text-align: right;
  white-space: nowrap; user-select: none; }
.story .story-line code { padding-left: 4ch; font: inherit; text-indent: -4ch; white-space: pre-wrap; tab-size: 2; }
.story-comment { color: var(--soft); }
.story-keyword { color: var(--blue); }
.story-marked { background: var(--yellow-soft); box-shadow: inset 4px 0 var(--yellow); }
.story-claim { display: flex; align-items: center; gap: 8px; padding: 5px 8px 7px 44px; font-size: 14px;
  font-weight: 700; }
.story .story-printed { margin: 0; padding: 0; border: 0; background: none; white-space: pre-wrap;
  overflow-wrap: anywhere; }
.story-withheld { margin: 12px 0; }
.story-withheld > summary { width: fit-content; padding: 6px 14px; border: 1px solid var(--line); border-radius: 8px;
  color: var(--blue); cursor: pointer; }
.story-clause figcaption b { font-size: 17px; }
.story-values { display: grid; gap: 10px; justify-items: start; padding: 12px 16px; overflow-x: auto; }
.story .story-comparison { display: table; width: auto; margin: 0; border-collapse: collapse;
  font: 13px/20px var(--mono); }
.story .story-comparison :is(th, td) { padding: 3px 10px; border: 0; border-bottom: 1px solid var(--line);
  font: inherit; text-align: left; vertical-align: top; overflow-wrap: normal; }
.story .story-comparison th { max-width: 24ch; color: var(--soft); }
.story-long { overflow-wrap: anywhere; }
th > .story-long { overflow-wrap: break-word; }
.story .story-comparison thead th { white-space: nowrap; }
.story .story-comparison td.story-differs { background: var(--red-soft); box-shadow: inset 3px 0 var(--red);
  font-weight: 700; }
.story-guess { border: 1.5px dashed var(--edge); }
.story-guess .story-marked { background: var(--stage); box-shadow: inset 4px 0 var(--edge); }
.story-doubt { margin-right: 6px; padding: 1px 8px; border: 1px solid var(--edge); border-radius: 10px;
  color: var(--ink); font-size: 12px; white-space: nowrap; }

@media (max-width: 700px) {
  .story-caption { padding: 10px; }
  .story-scene { padding: 12px 6px; }
  .story-actor { padding: 6px 4px; }
  .story-head { font-size: 14px; }
  /* A phone has no room for the columns, so the values of a row are below each other. */
  .story .story-comparison { width: 100%; }
  .story .story-comparison thead { display: none; }
  .story .story-comparison tbody :is(th, td) { display: block; max-width: none; }
  .story .story-comparison tbody th { padding-top: 10px; color: var(--ink); font-weight: 700; }
  .story .story-comparison tbody td { padding-left: calc(10px + 9ch); }
  .story .story-comparison tbody td::before { content: attr(data-title); display: inline-block; width: 9ch;
    margin-left: -9ch; color: var(--soft); }
}
`;
