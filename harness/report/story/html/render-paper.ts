/**
 * A story for paper: the sentences of all steps, beside one picture. Seven pictures in the width of a sheet would be
 * too small to read. The page needs `STORY_STYLE` and `PAPER_STYLE`.
 */
import { type Story, statesAfterSteps } from '#harness/report/story/story';

import { classes, prose, spoken } from './markup';
import { renderScene } from './render-story';

/** @param isOpen whether the story stops early, and the reader is asked how it continues */
export function renderPaperStory(story: Story, isOpen = false): string {
  const open = isOpen
    ? '<li class="story-open"><span class="story-number">?</span> <p>What happens next?</p></li>'
    : '';
  return `<div class="story story-paper"><ol>${renderItems(story, 0)}${open}</ol>${renderLastScene(story)}</div>`;
}

/** Empty if no machine has a state: the picture would then only repeat the last sentence. */
function renderLastScene(story: Story): string {
  const last = story.steps.length - 1;
  const states = statesAfterSteps(story)[last]!;
  const machines = story.actors.filter(({ kind }) => kind === 'machine').map(({ name }) => states.get(name)!);
  if (!machines.some(({ rows = {}, regions, standing }) => Object.keys(rows).length > 0 || regions || standing))
    return '';
  const widest = Math.max(machines.length, story.actors.length - machines.length);
  return `<figure ${classes('still', widest > 3 && 'crowded')}><figcaption>Step ${last + 1}</figcaption>\
${renderScene(story, last, 'strip')}</figure>`;
}

/**
 * Only the sentences of a story.
 * @param first the index of the first step to show
 */
export function renderPaperSentences(story: Story, first = 0): string {
  return `<div class="story story-paper"><ol>${renderItems(story, first)}</ol></div>`;
}

function renderItems({ steps }: Story, first: number): string {
  const items = steps.map(
    ({ say, isBroken }, i) => `<li ${classes(isBroken && 'violation')}>${renderNumber(i)}<p>${prose(say)}</p></li>`,
  );
  return items.slice(first).join('');
}

function renderNumber(index: number): string {
  return `<span class="story-number">${spoken('Step ')}${index + 1}</span> `;
}

/** Printers omit backgrounds and may have no colours, so every meaning also has a border or a weight. */
export const PAPER_STYLE = `
.story.story-paper { align-items: start; gap: 8px 14px; font: inherit; }
.story-paper ol { display: grid; flex: 1 1 240px; gap: 4px; min-width: 0; padding: 0; list-style: none; }
.story-paper li { position: relative; display: flex; gap: 7px; }
.story-paper li p { min-width: 0; }
.story-paper .story-number { width: 1.55em; height: 1.55em; border: 1px solid var(--ink); background: none;
  color: var(--ink); font-size: 0.85em; }
.story-paper .story-violation { color: var(--red); font-weight: 700; }
.story-paper .story-open { font-weight: 700; }
.story-paper .story-open .story-number { border-style: dashed; }
.story-still { position: relative; flex: 1 1 420px; min-width: 0; padding: 6px 8px 8px; border: 1px solid var(--edge);
  border-radius: var(--radius-box); --stage: var(--card); background: var(--card); font-size: 14px; zoom: 0.8; }
.story-still.story-crowded { flex-basis: 540px; }
.story-still figcaption { margin-bottom: 4px; color: var(--soft); }
.story-still .story-scene { padding: 0; }
.story-still .story-space { display: none; }
.story-still .story-actor { padding: 4px 6px; }
.story-still .story-gap { padding: 14px 0; }
.story-still .story-gap:empty { padding: 3px 0; }
.story-still .story-actor:only-child .story-single .story-cell, .story-still :is(.story-cell, .story-empty) {
  min-height: 0; padding-block: 1px; }
.story-still .story-lane p { padding-block: 1px; border: 1.5px solid var(--wire); background: var(--card);
  color: var(--ink); print-color-adjust: exact; }
.story-still .story-fault { print-color-adjust: exact; }
.story-still .story-standing:is(.story-leads, .story-down) { border: 1px solid; background: none; color: var(--ink); }
.story-still .story-cell.story-bad { border: 4px double var(--red); outline: 0; }
`;
