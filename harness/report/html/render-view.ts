import type { Evidence, Pointer } from '#harness/report/failure-view';
import { renderClue, renderDifference, renderSuspect } from '#harness/story/html/render-clue';
import { renderStory } from '#harness/story/html/render-story';

/** The story of a failure, with its clause and its marked line. A page has room for all steps. */
export function renderView(view: Evidence): string {
  const { symptom, clause, withheld = [] } = view;
  const comparison = clause === undefined ? symptom?.story?.comparison : undefined;
  const cards = [...(comparison === undefined ? [] : [renderDifference(comparison)]), ...renderPointer(view)];
  return renderStory(symptom?.story, cards) + withheld.map(renderClosed).join('');
}

function renderPointer({ clause, line, suspect }: Pointer): string[] {
  return [
    ...[clause, line].flatMap((clue) => (clue === undefined ? [] : renderClue(clue))),
    ...(suspect === undefined ? [] : [renderSuspect(suspect)]),
  ];
}

function renderClosed(pointer: Pointer): string {
  const what = pointer.clause ? 'which call went wrong' : pointer.line ? 'the line' : 'a guess';
  const content = renderStory(undefined, renderPointer(pointer));
  return `<details class="story-withheld"><summary>Show ${what}</summary>${content}</details>`;
}
