import { Unavailable } from '#kit/unavailable';

const PAUSE_MS = 50;

/**
 * Retries a step until the cluster answers, as a user or a supervisor would. A missing answer is not a bug: it happens
 * during faults, and for some time after them. If no answer ever comes, the limits of the run end the retries.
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
