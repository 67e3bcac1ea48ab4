import type { Story } from './story';

/** A story that teaches: a figure of a page. Its data are a file in `docs/figures/`. */
export interface Figure extends Story {
  readonly title: string;
  /** The run that the debugger opens for free play: a part (`lab2a`) for a free run, or the id of a graded test. */
  readonly freePlay: string;
}

/** The index of the step that a still picture shows: the step of the first question, or else the last step. */
export function stillStep({ steps }: Story): number {
  const asking = steps.findIndex(({ ask }) => ask !== undefined);
  return asking < 0 ? steps.length - 1 : asking;
}

/** Whether a figure plays by itself until a step needs its button. A figure with a question waits at every step. */
export function playsByItself({ steps }: Story): boolean {
  return steps.every(({ ask }) => ask === undefined);
}
