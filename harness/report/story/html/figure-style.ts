import { TINTS } from '#harness/report/story/story';

import { upTo, variable } from './style';

/** The maximum number of ranges of keys in a figure. */
export const BANDS_MAX = 6;

const TINTED = upTo(TINTS).map(
  (n) => `.story-tint-${n} { --tint: var(--tint-${n}); --tint-soft: var(--tint-${n}-soft); }`,
);

const FEW = ':is(.story-machines-1, .story-machines-2) .story-stage';

/** What a figure needs besides `STORY_STYLE`. It adapts to its own width, not to that of the page. */
export const FIGURE_STYLE = `
${TINTED.join('\n')}
${variable('wide', upTo(5))}
${variable('bands', upTo(BANDS_MAX))}
${variable('from', upTo(BANDS_MAX))}
${variable('to', upTo(BANDS_MAX + 1))}

.story-figure { container-type: inline-size; position: relative; overflow: clip; margin-inline: 0; padding: 0;
  border: 1px solid var(--line); border-radius: var(--radius-card); background: var(--card); break-inside: avoid; }
.story-figure figcaption { margin: 0; padding: 13px 20px; color: var(--ink); font-size: 18px; font-weight: 700;
  line-height: 24px; letter-spacing: -0.01em; text-align: left; }
.story-figure .story { display: grid; grid-template-columns: minmax(0, 1fr); gap: 0; overflow-wrap: break-word; }
.story-figure .story-footer { margin: 0; padding: 9px 20px; border-top: 1px solid var(--line); color: var(--soft);
  font-size: 14px; line-height: 22px; }
.story-stage { display: grid; place-items: center; grid-template-columns: minmax(0, 1fr); padding: 24px 28px;
  background: var(--stage); }

.story-stage .story-scene { --between: 16px; width: 100%; max-width: max(360px, var(--wide) * 300px); padding: 0; }
.story-numbered .story-scene { padding-left: 16px; }
.story-stage .story-actors { gap: 0; margin-inline: calc(var(--between) / -2); }
.story-stage .story-actor { margin-inline: calc(var(--between) / 2); padding: 10px; }
.story-stage .story-clients .story-actor { justify-self: center; width: min(210px, 100% - var(--between)); margin: 0;
  padding: 8px 4px; }
.story-stage .story-gap { flex: none; gap: 9px; height: 108px; margin-inline: calc(var(--between) / -2); padding: 0; }
.story-stage .story-gap:first-child { height: 80px; padding-bottom: 12px; }
.story-stage .story-gap:last-child { padding-top: 12px; }
.story-stage .story-lane p { padding: 5px 10px; border-radius: 13px; font-size: 13px; }
.story-stage .story-part { align-items: stretch; }
.story-stage .story-space { display: grid; grid-template-columns: minmax(0, 1fr); }
.story-stage .story-head { align-content: start; gap: 2px 6px; font-size: 16px; }
.story-stage .story-standing { padding-block: 2px; font-size: 13px; }
.story-detail { padding: 0 4px; border-radius: 4px; color: var(--soft); font-size: 13px; line-height: 18px; }
.story-head:has(.story-detail) { display: grid; grid-template-columns: 1fr auto; justify-items: start; }
.story-head .story-detail { grid-column: 1 / -1; max-width: 100%; margin: 0 -4px; }
:is(.story-machines-4, .story-machines-5) .story-machines .story-head, .story-stage .story-clients .story-head {
  display: grid; grid-template-columns: minmax(0, 1fr); justify-items: center; text-align: center; }
.story-stage .story-beliefs { align-content: start; }
.story-stage .story-beliefs .story-cell b { font-size: 14px; line-height: 20px; }

.story-shelf { display: flex; flex-direction: column; padding-top: 8px; }
.story-shelf .story-label { margin-bottom: 4px; font-size: 13px; }
.story-slots { display: grid; flex: 1; grid-template-columns: minmax(0, 1fr); grid-auto-rows: 1fr; gap: 6px; }
.story-slot { position: relative; display: flex; min-height: 34px; }
.story-slot > * { min-width: 0; }
.story-slot > i { position: absolute; top: 50%; right: calc(100% + var(--between) / 2 + 11px); color: var(--soft);
  font: normal 12px/1 var(--mono); white-space: nowrap; translate: 0 -50%; }
.story-actor:not(:first-child) .story-slot > i { display: none; }
.story-slot .story-cell b { font-size: 15px; line-height: 19px; }
.story-slot .story-cell small { font-size: 12.5px; line-height: 15px; }
.story-slot .story-empty.story-changed { background: var(--yellow-soft); }
:is(.story-lock, .story-versions) .story-cell { flex-flow: row wrap; align-items: center; align-content: center;
  justify-content: space-between; column-gap: 6px; padding-inline: 10px; }
.story-lock .story-slot .story-cell { border-color: var(--ink); background: var(--ink); color: var(--on); }
.story-lock .story-slot .story-cell b { font: 700 14px/19px var(--sans); }
.story-lock .story-slot .story-cell.story-changed { border-color: var(--yellow); }
.story-slot .story-cell[class*='story-tint']:not(.story-lost, .story-bad) { background: var(--tint-soft);
  color: var(--tint); }
.story-slot .story-cell[class*='story-tint']:not(.story-lost, .story-bad, .story-changed) { border-color: var(--tint); }

/* Keys run from top to bottom, so a region is a band across the stores. */
.story-ranges { display: grid; grid-template: repeat(var(--bands), 1fr) / minmax(0, 1fr); gap: 4px; margin-top: 8px; }
.story-region { display: flex; grid-area: var(--from) / 1 / var(--to); flex-direction: column; gap: 5px;
  padding: 6px 8px 8px; border: 1.5px solid var(--tint); border-radius: var(--radius-cell);
  background: var(--tint-soft); color: var(--tint); }
.story-facts { gap: 2px 4px; margin: -4px -3px 0; }
.story-facts .story-cell { flex: 0 1 auto; min-height: 0; padding: 0 3px; border: 0; border-radius: 4px; outline: 0;
  text-align: left; }
.story-facts .story-cell:first-child { flex-basis: 100%; }
.story-facts .story-cell:not(.story-changed) { background: none; }
.story-facts .story-cell.story-changed { outline: 1px solid var(--yellow); }
.story-facts .story-cell b { font: 13px/18px var(--sans); }
.story-entries { align-items: center; gap: 5px; }
.story-entries > small { font-size: 13px; }
.story-entries .story-cell { flex: none; max-width: 100%; min-height: 24px; padding-block: 0; }
.story-entries .story-cell:not(.story-changed, .story-lost, .story-bad) { border-color: var(--tint); }
.story-entries .story-cell b { font-weight: 400; }
.story-data { margin-top: auto; color: var(--ink); }
.story-figure .story-stage .story-cell.story-blamed { outline: 3px solid var(--blue); outline-offset: 1px; }
.story-figure .story-actor.story-cut-off { border: 1.5px dashed var(--red); box-shadow: none; }
.story-cut-off .story-detail { color: var(--red); }

.story-side { display: flex; flex-direction: column; gap: 12px; padding: 16px 20px; }
.story .story-sentences { display: grid; align-content: start; gap: 9px; padding: 0; list-style: none; }
.story-sentences li { display: flex; gap: 10px; color: var(--soft); font-size: 14px; line-height: 19px; }
.story-sentences li:not(.story-now) .story-number { background: var(--stage); color: var(--soft); }
.story-sentences li:not(.story-now) p { padding-top: 3px; }
.story-sentences .story-now { color: var(--ink); font-size: 17px; line-height: 24px; }
.story-ask, .story-reply { padding: 12px 14px; border-radius: var(--radius-box); outline: 0;
  background: var(--blue-soft); }
.story-reply > span { display: block; margin-bottom: 4px; }
.story-ask p { font-size: 16px; font-weight: 700; line-height: 22px; }
.story-ask div { display: flex; flex-wrap: wrap; gap: 8px; margin-top: 10px; }
.story-side details > :not(summary) { margin-top: 10px; }
/* The buttons are above the text. Below it they would move, and a choice could appear where the reader is clicking. */
.story-controls { display: flex; order: -1; align-items: center; gap: 10px; }
.story-dots { display: flex; flex: 1; flex-wrap: wrap; justify-content: center; gap: 5px; }
.story-dots i { width: 8px; height: 8px; border: 1px solid var(--edge); border-radius: 50%; }
.story-dots .story-seen { border-color: var(--ink); background: var(--ink); }
.story .story-button { min-height: 44px; padding: 4px 18px; border: 1.5px solid var(--edge);
  border-radius: var(--radius-box); background: var(--card); color: var(--ink); font: 700 15px/18px var(--sans);
  cursor: pointer; }
.story .story-button:hover { border-color: var(--blue); }
.story .story-ask .story-button { flex: 1 1 110px; padding-inline: 8px; border-color: var(--blue); color: var(--blue); }
.story .story-back { min-width: 80px; }
.story .story-main { min-width: 132px; padding-inline: 12px; border-color: var(--blue); background: var(--blue);
  color: var(--on); }
.story .story-main.story-cause { border-color: var(--red); background: var(--red); }
.story .story-button[aria-disabled='true'] { border-color: var(--line); background: none; color: var(--soft);
  font-weight: 400; cursor: default; }

/* The figure of the first page has one sentence and one button. */
.story-auto figcaption { position: absolute; width: 1px; height: 1px; overflow: hidden; padding: 0;
  clip-path: inset(50%); }
.story-auto .story-side:has(.story-controls) { flex-direction: row; align-items: center; gap: 20px; min-height: 104px; }
.story-auto .story-text { flex: 1; }
.story-auto .story-controls { order: 1; }
.story-auto :is(.story-back, .story-dots), .story-auto .story-text li:not(.story-now) { display: none; }
.story-auto .story .story-main { width: 156px; padding-inline: 0; }
.story-text { display: grid; align-content: start; gap: 12px; }

@keyframes story-appear { from { opacity: 0; } }
@keyframes story-change { from { opacity: 0.4; } }
@keyframes story-send { from { opacity: 0; scale: 0.6; } }
@media (prefers-reduced-motion: no-preference) {
  .story-moving .story-wire { animation: story-appear 400ms ease-out var(--delay, 0s) backwards; }
  .story-moving :is(.story-lane p, .story-fault) { animation: story-send 400ms ease-out var(--delay, 0s) backwards; }
  .story-moving .story-message + .story-message { --delay: 450ms; }
  .story-moving .story-changed { animation: story-change 350ms 300ms backwards; }
}

@container (min-width: 900px) {
  .story-figure:not(.story-auto) .story { grid-template-columns: minmax(0, 1fr) 380px;
    border-top: 1px solid var(--line); }
  .story-figure:not(.story-auto) .story-stage { min-height: 540px; }
}
@container (max-width: 899px) {
  .story-text li:not(.story-now) { display: none; }
  .story-figure:not(.story-auto) .story-text { min-height: 50px; }
}
@container (max-width: 520px) {
  .story-figure figcaption, .story-figure .story-footer { padding-inline: 14px; }
  /* The messages at the top and the buttons at the bottom must fit on one screen, so everything is lower. */
  .story-stage { padding: 8px; }
  .story-stage .story-clients .story-actor { padding-block: 2px; }
  .story-stage .story-gap { gap: 5px; height: 80px; }
  .story-stage .story-gap:first-child { height: 68px; }
  .story-shelf { padding-top: 3px; }
  .story-shelf .story-label { margin-bottom: 1px; }
  .story-slots { gap: 3px; }
  .story-slot, .story-slot > :is(.story-cell, .story-empty), .story-data .story-cell { min-height: 22px; }
  .story-ranges { margin-top: 3px; }
  .story-stage .story-scene { --between: 6px; }
  .story-numbered .story-scene { padding-left: 11px; }
  .story-stage .story-actor { padding: 4px; }
  .story-machines-5 .story-scene { --between: 4px; }
  .story-machines-5 .story-machines .story-actor { padding-inline: 2px; }
  .story-stage .story-head { row-gap: 0; font-size: 14px; }
  .story-stage .story-standing { padding-block: 0; }
  .story-stage :is(.story-standing, .story-detail, .story-label, .story-facts .story-cell b) { font-size: 12px; }
  .story-machines-5 .story-standing { padding-inline: 2px; font-size: 11px; }
  .story-machines-3 .story-machines .story-head { display: grid; grid-template-columns: minmax(0, 1fr);
    justify-items: center; text-align: center; }
  .story-stage .story-lane p { padding: 3px 8px; font-size: 12px; }
  .story-stage .story-beliefs .story-cell b { font-size: 13px; }
  .story-slot > i { right: calc(100% + 8px); }
  .story-slot .story-cell { padding: 0 1px; }
  .story-slot .story-cell b { font-size: 13px; line-height: 16px; }
  .story-slot .story-cell small { font-size: 11px; line-height: 13px; }
  :is(.story-lock, .story-versions) .story-cell { padding-inline: 6px; }
  /* One or two machines have room for the sizes of a wide figure. */
  ${FEW} .story-scene { --between: 10px; }
  ${FEW} .story-machines .story-actor { padding: 5px 8px; }
  .story-figure.story-machines-1 .story-machines .story-actor { padding: 8px 12px; }
  ${FEW} .story-machines .story-head { font-size: 16px; }
  ${FEW} .story-machines :is(.story-standing, .story-label, .story-slot small) { font-size: 13px; }
  ${FEW} .story-slot .story-cell b { font-size: 15px; }
  .story-machines-1 :is(.story-lock, .story-versions) .story-cell { padding-inline: 10px; }
  .story-region { gap: 2px; padding: 1px 4px 3px; font-size: 14px; }
  .story-facts { row-gap: 0; }
  .story-entries { gap: 3px; }
  .story-entries > small { font-size: 12px; line-height: 14px; }
  .story-entries .story-cell { min-height: 20px; padding-inline: 2px; }
  .story-entries .story-cell b { font-size: 11.5px; }
  .story-side { gap: 0; padding: 4px 10px 10px; }
  .story-sentences .story-now { gap: 8px; font-size: 15px; line-height: 20px; }
  .story-figure:not(.story-auto) .story-text { gap: 8px; min-height: 60px; }
  .story .story-ask, .story .story-reply { padding: 8px 10px; font-size: 14px; line-height: 19px; }
  .story-ask p { font-size: 15px; line-height: 20px; }
  .story-ask div { gap: 6px; margin-top: 6px; }
  .story .story-ask .story-button { flex-basis: 90px; padding-inline: 4px; font-size: 14px; line-height: 16px; }
  .story-controls { gap: 4px; padding-block: 2px 4px; background: var(--card); }
  .story-dots { gap: 3px; }
  .story .story-button { min-height: 40px; }
  /* The choices must fit on the screen below the buttons, so the step of a question has smaller text. */
  .story-text:has(.story-ask) :is(.story-now, .story-ask p) { font-size: 14px; line-height: 18px; }
  .story-auto .story-controls { position: sticky; bottom: 0; }
  .story-auto .story-side:has(.story-controls) { flex-direction: column; align-items: stretch; gap: 8px; }
  .story-auto .story-text { flex: none; min-height: 70px; }
  .story-auto .story .story-main { flex: 1; }
}
@media print { .story-controls { display: none; } }
`;
