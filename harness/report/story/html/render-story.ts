import { type SceneSize, boxesAt } from '#harness/report/story/boxes';
import { STEPS_MAX, type Story, statesAfterSteps } from '#harness/report/story/story';

import { classes, sentence, spoken } from './markup';
import { renderActors } from './render-actors';
import { renderMessages } from './render-messages';
import { LINE_WIDTH } from './style';

/** Estimates for the width that a step needs, in pixels. A longer text wraps. */
const PIXELS = {
  cell: { perCharacter: 7.6, around: 48, min: 112, max: 134 },
  caption: { perCharacter: 1.8, max: 240 },
};

/**
 * All steps of a story side by side, followed by `cards`, the markup of its clues. The page needs `STORY_STYLE`.
 *
 * If a step tells of an event, its number is a button with the event's index in `data-event`. The page handles it.
 * For a fault without an event, the button also has the fault's index in `data-fault`.
 */
export function renderStory(story: Story | undefined, cards: readonly string[] = []): string {
  const clues = cards.length === 0 ? '' : `<div ${classes('clues')}>${cards.join('')}</div>`;
  return `<div class="story">${story === undefined ? '' : renderSteps(story)}${clues}</div>`;
}

function renderSteps(story: Story): string {
  const shape = story.actors.length === 0 ? 'list' : `columns-${columns(story)}`;
  const steps = story.steps.map((_, index) => renderStep(story, index));
  const label = story.steps.some(({ isBroken }) => isBroken) ? 'The steps that lead to the failure' : 'The steps';
  const count = Math.min(steps.length, STEPS_MAX);
  return `<ol ${classes('steps', `count-${count}`, shape)} aria-label="${label}">${steps.join('\n')}</ol>`;
}

/**
 * One step as a list item: its sentence, and the actors after it.
 * @param index from 0
 */
export function renderStep(story: Story, index: number): string {
  const { say, isBroken, event, faultIndex } = story.steps[index]!;
  const name = `Show step ${index + 1} in the trace`;
  const fault = faultIndex === undefined ? '' : ` data-fault="${faultIndex}"`;
  const number =
    event === undefined
      ? `<span class="story-number">${spoken('Step ')}${index + 1}</span>`
      : `<button type="button" ${classes('number', 'event')} data-event="${event}"${fault} title="${name}" \
aria-label="${name}">${index + 1}</button>`;
  return `<li ${classes('step', isBroken && 'broken')}><div class="story-caption">${number}\
<p>${sentence(say)}${isBroken ? spoken(' This step violates the property.') : ''}</p></div>\
${renderScene(story, index, 'strip')}</li>`;
}

/** The clients are above the machines, and the gap between them belongs to the messages and the fault. */
export function renderScene(story: Story, index: number, size: SceneSize): string {
  if (story.actors.length === 0 && story.steps[index]!.fault === undefined) return '';
  const parts = [
    renderActors(boxesAt(story, 'client', index), 'client', size),
    renderMessages(story.actors, story.steps[index]!, size),
    renderActors(boxesAt(story, 'machine', index), 'machine', size),
  ];
  return `<div class="story-scene">${parts.join('')}</div>`;
}

/** The number of steps in a line of a wide page. A narrower page keeps their width, and so needs more lines. */
function columns(story: Story): number {
  const fitting = Math.min(STEPS_MAX, Math.max(2, Math.floor(LINE_WIDTH / neededWidth(story))));
  const lines = Math.ceil(story.steps.length / fitting);
  // Five steps look better as three and two than as four and one.
  return lines === 1 ? fitting : Math.ceil(story.steps.length / lines);
}

function neededWidth(story: Story): number {
  const { cell, caption } = PIXELS;
  const machines = story.actors.filter(({ kind }) => kind === 'machine');
  const states = statesAfterSteps(story).flatMap((all) => machines.map(({ name }) => all.get(name)!));
  const cells = states.flatMap(({ rows }) => Object.values(rows ?? {}).flat());
  const widestCell = Math.max(cell.min, ...cells.map(({ text }) => text.length * cell.perCharacter + cell.around));
  // A name wraps only between its words.
  const words = story.actors.flatMap(({ name }) => name.split(' '));
  const widestWord = Math.max(0, ...words.map(({ length }) => length * cell.perCharacter + cell.around));
  return Math.max(
    machines.length * Math.min(widestCell, cell.max),
    (story.actors.length - machines.length) * Math.max(cell.min, widestWord),
    ...story.steps.map(({ say }) => Math.min(caption.max, say.length * caption.perCharacter)),
  );
}
