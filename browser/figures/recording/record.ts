import { LiveRun } from '#browser/figures/live-run';
import type { Frame } from '#browser/figures/messages';
import type { Scene, Script } from '#browser/figures/scene';
import type { CodeSource } from '#harness/scenario/code-source';
import { MICROSECONDS_PER_MILLISECOND } from '#harness/simulation/simulation';

import { pressOnTime } from './press-on-time';

/** Runs a scene at full speed, and records a frame for each moment at which something happened. */
export function record(
  scene: Scene,
  code: CodeSource,
  { presses, endMs, seed = 1 }: Script,
): Promise<readonly Frame[]> {
  const frames: Frame[] = [];
  const press = pressOnTime(
    () => run,
    presses.map(({ atMs, button }) => ({ at: atMs * MICROSECONDS_PER_MILLISECOND, button })),
  );
  const endAt = endMs * MICROSECONDS_PER_MILLISECOND;
  let run: LiveRun;
  return new Promise((resolve, reject) => {
    const pace = (nextAt = Infinity): Promise<void> | undefined => {
      if (nextAt > run.now) frames.push(run.frame(run.now));
      const pressed = press(Math.min(nextAt, endAt));
      if (pressed !== undefined || nextAt <= endAt) return pressed;
      resolve(frames);
      // Never resolve, so that the run stays paused here.
      return new Promise(() => undefined);
    };
    run = new LiveRun({ scene, code, seed, pace });
    run.run().then(() => resolve([...frames, run.frame(run.now)]), reject);
  });
}
