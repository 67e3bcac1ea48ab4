import type { Clue } from '#harness/story/clue';
import { type Story, statesAfterSteps } from '#harness/story/story';

import { classes, inline, spoken } from './markup';
import { renderActors } from './render-actors';
import { renderClue } from './render-clue';
import { renderMessages } from './render-messages';
import { STEP_WIDTHS } from './style';

/** Estimates for the width of a step, in pixels. A text that needs more than its estimate wraps. */
const PIXELS = { perCodeCharacter: 7.6, perSentenceCharacter: 1.8, aroundCell: 48, actorMin: 112 };

/**
 * All steps of a story side by side, and the lines of the solution. The page needs `STORY_STYLE`.
 *
 * A step that tells of an event has a button with the event's index in `data-event`. The page decides what it does.
 */
export function renderStory(story: Story, clues: readonly Clue[] = []): string {
  const shape = story.actors.length === 0 ? 'list' : `width-${stepWidth(story)}`;
  const steps = story.steps.map((_, index) => renderStep(story, index));
  const code = clues.length === 0 ? '' : `<div class="story-clues">${clues.map(renderClue).join('')}</div>`;
  return `<div class="story"><ol ${classes('steps', `count-${steps.length}`, shape)} \
aria-label="The steps that lead to the failure">${steps.join('\n')}</ol>${code}</div>`;
}

/**
 * One step as a list item: its sentence, and the actors after it.
 * @param index from 0
 */
export function renderStep(story: Story, index: number): string {
  const { say, isBroken, event } = story.steps[index]!;
  const link =
    event === undefined
      ? ''
      : `<button type="button" class="story-event" data-event="${event}" \
aria-label="Show step ${index + 1} in the trace">in the trace</button>`;
  return `<li ${classes('step', isBroken && 'broken')}><div class="story-caption">\
<span class="story-number">${spoken('Step ')}${index + 1}</span>\
<p>${inline(say)}${isBroken ? spoken(' This step violates the property.') : ''}</p>${link}</div>\
${renderScene(story, index)}</li>`;
}

/** The clients are above the machines, and the gap between them belongs to the messages and the fault. */
function renderScene(story: Story, index: number): string {
  if (story.actors.length === 0 && story.steps[index]!.fault === undefined) return '';
  const parts = [
    renderActors(story, 'client', index),
    renderMessages(story.actors, story.steps[index]!),
    renderActors(story, 'machine', index),
  ];
  return `<div class="story-scene">${parts.join('')}</div>`;
}

/** The smallest of `STEP_WIDTHS` in which the actors and the sentences of all steps are easy to read. */
function stepWidth(story: Story): number {
  const states = statesAfterSteps(story);
  const machines = story.actors.filter(({ kind }) => kind === 'machine');
  const cells = machines.flatMap(({ name }) =>
    states.flatMap((all) => Object.values(all.get(name)!.rows ?? {}).flat()),
  );
  const widestCell = Math.max(0, ...cells.map(({ text }) => text.length)) * PIXELS.perCodeCharacter;
  const needed = Math.max(
    machines.length * Math.max(PIXELS.actorMin, widestCell + PIXELS.aroundCell),
    (story.actors.length - machines.length) * PIXELS.actorMin,
    ...story.steps.map(({ say }) => say.length * PIXELS.perSentenceCharacter),
  );
  // Wide steps need many lines of the page, so only three or more actors in a row get the greatest width.
  const widths =
    Math.max(machines.length, story.actors.length - machines.length) < 3 ? STEP_WIDTHS.slice(0, -1) : STEP_WIDTHS;
  return widths.find((width) => width >= needed) ?? widths.at(-1)!;
}
