import type { Explained } from '#cli/debug/messages';

/**
 * The position at which the debugger opens a failing run: the step of the story in which the marked line ran, or else
 * its last step that tells of an event. The end of the run often shows only idle timers and heartbeats.
 *
 * @param last the last position of the run
 */
export function openingPosition({ story, clues }: Explained, last: number): number {
  const positions = story.steps.map(({ event }) => event);
  const ofClue = positions[(clues[0]?.step ?? 0) - 1];
  return ofClue ?? positions.findLast((position) => position !== undefined) ?? last;
}
