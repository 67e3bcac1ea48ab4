import type { LiveRun } from '#browser/figures/live-run';
import type { Press } from '#browser/figures/messages';

type PlannedPress = Pick<Press, 'at' | 'button'>;

/**
 * Presses buttons at given times, in a run without a reader.
 *
 * @returns a function to use as `SimulationOptions.pace`. It returns `undefined` if no button is due before the next
 *   event
 */
export function pressOnTime(
  run: () => LiveRun,
  presses: readonly PlannedPress[],
): (nextAt: number) => Promise<void> | undefined {
  const waiting = [...presses];
  return (nextAt) => {
    const [next] = waiting;
    if (next === undefined || next.at > nextAt) return undefined;
    waiting.shift();
    run().press(next.button, next.at);
    return Promise.resolve();
  };
}
