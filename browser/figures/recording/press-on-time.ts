import type { LiveRun } from '#browser/figures/live-run';
import type { Press } from '#browser/figures/messages';
import type { Script } from '#browser/figures/scene';
import { MICROSECONDS_PER_MILLISECOND } from '#harness/simulation/simulation';

export type PlannedPress = Pick<Press, 'at' | 'button'>;

export function pressesOf({ presses }: Script): readonly PlannedPress[] {
  return presses.map(({ atMs, button }) => ({ at: atMs * MICROSECONDS_PER_MILLISECOND, button }));
}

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
