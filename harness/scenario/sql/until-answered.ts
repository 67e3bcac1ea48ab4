import { Unavailable } from '#kit/unavailable';

const PAUSE_MS = 50;

/**
 * Repeats a step that the cluster did not answer, as a person or a supervisor does. That is no mistake of a solution:
 * it happens during faults, and for some time after them. The limits of the run end a step that never gets an answer.
 */
export async function untilAnswered<Result>(
  clock: { sleep(milliseconds: number): Promise<void> },
  step: () => Promise<Result>,
): Promise<Result> {
  for (;;) {
    try {
      return await step();
    } catch (error) {
      if (!(error instanceof Unavailable)) throw error;
      await clock.sleep(PAUSE_MS);
    }
  }
}
