import type { Evidence, Pointer } from '#harness/report/failure-view';
import { renderClue, renderDifference, renderPrinted, renderSuspect } from '#harness/report/story/html/render-clue';
import { renderStory } from '#harness/report/story/html/render-story';

/** The story of a failure, with its clause and its marked line. A page has room for all steps. */
export function renderView(view: Evidence): string {
  const { symptom, clause, withheld = [], printed = [] } = view;
  const comparison = clause === undefined ? symptom.story?.comparison : undefined;
  const cards = [
    ...(comparison === undefined ? [] : [renderDifference(comparison)]),
    ...renderPointer(view),
    ...(printed.length === 0 ? [] : [renderPrinted(printed)]),
  ];
  return renderStory(symptom.story, cards) + withheld.map(renderClosed).join('');
}

function renderPointer({ clause, line, suspect }: Pointer): string[] {
  return [
    ...[clause, line].flatMap((clue) => (clue === undefined ? [] : renderClue(clue))),
    ...(suspect === undefined ? [] : [renderSuspect(suspect)]),
  ];
}

function renderClosed(pointer: Pointer): string {
  const content = renderStory(undefined, renderPointer(pointer));
  return `<details class="story-withheld"><summary>Show ${describePointer(pointer)}</summary>${content}</details>`;
}

function describePointer({ clause, line }: Pointer): string {
  if (clause !== undefined) return 'which call went wrong';
  return line === undefined ? 'a guess' : 'the line';
}
