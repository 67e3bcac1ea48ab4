import type { LiveRun } from '#browser/figures/live-run';
import type { Press } from '#browser/figures/messages';

type PlannedPress = Pick<Press, 'at' | 'button'>;

/**
 * Presses buttons while a run continues without its reader.
 *
 * @returns to be called as `SimulationOptions.pace`. `undefined`: no button is pressed before the next event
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
