import type { FailureView } from '#harness/report/failure-view';
import { renderClue, renderDifference, renderSuspect } from '#harness/story/html/render-clue';
import { renderStory } from '#harness/story/html/render-story';

/** The story of a failure, with its clause and its marked line. A page has room for all steps. */
export function renderView({ symptom, clause, line, suspect }: FailureView): string {
  const comparison = clause === undefined ? symptom?.story?.comparison : undefined;
  return renderStory(symptom?.story, [
    ...(comparison === undefined ? [] : [renderDifference(comparison)]),
    ...[clause, line].flatMap((clue) => (clue === undefined ? [] : renderClue(clue))),
    ...(suspect === undefined ? [] : [renderSuspect(suspect)]),
  ]);
}
