/** The program of a figure's worker. */
import { LiveRun } from '#browser/figures/live-run';
import { FigureClock } from '#browser/figures/clock';
import type { Frame, Press, ToFigure } from '#browser/figures/messages';
import { isShownKind } from '#browser/figures/recording/pack';
import { pressOnTime } from '#browser/figures/recording/press-on-time';
import type { Scene } from '#browser/figures/scene';
import { SCENES } from '#browser/figures/scenes/all';

import { bundledCode } from './bundled-code';

const FRAME_MS = 33;

let clock: FigureClock;
let run: LiveRun;
let frames: ReturnType<typeof setInterval>;
let scene: Scene;
let seed: number;
/** Whether to pause after the next event that the picture shows. */
let isStepping = false;

addEventListener('message', ({ data }: MessageEvent<ToFigure>) => {
  if (data.kind === 'start') start(data.scene);
  else if (data.kind === 'press') press(data.button);
  else if (data.kind === 'speed') clock.setSpeed(data.factor);
  else if (data.kind === 'back') goBack();
  else {
    isStepping = data.kind === 'step';
    clock[data.kind]();
  }
});

function start(name: string): void {
  scene = SCENES.find((candidate) => candidate.name === name)!;
  clock = new FigureClock(scene.speed);
  // Use a new seed for each start, so that runs vary as they do in a real system.
  seed = 1 + Math.floor(Math.random() * 1_000_000);
  begin([]);
}

/**
 * Rewinds the figure. A run is determined by its seed and its presses, so it is replayed at full speed up to the
 * earlier moment.
 */
function goBack(): void {
  clearInterval(frames);
  const at = clock.before(clock.now);
  const presses = run.pressesUntil(at);
  clock = clock.replaceAt(at);
  begin(presses);
}

function begin(presses: readonly Press[]): void {
  const itsClock = clock;
  let isFirst = true;
  let hasCaughtUp = false;
  const pressAgain = pressOnTime(() => itsRun, presses);
  const pace = (nextAt = Infinity): Promise<void> | undefined => {
    const wait = pressAgain(nextAt) ?? itsClock.pace(nextAt);
    hasCaughtUp ||= wait !== undefined && nextAt > itsClock.now;
    return wait;
  };
  const itsRun = new LiveRun({ scene, code: bundledCode, seed, pace });
  run = itsRun;
  const show = (): void => {
    if (!hasCaughtUp) return;
    const frame: Frame = { ...itsRun.frame(itsClock.now), isFirst };
    postMessage(frame);
    isFirst = false;
    isStepping &&= !frame.events.some(({ kind }) => isShownKind(kind));
    if (isStepping) itsClock.step();
  };
  frames = setInterval(show, FRAME_MS);
  const timer = frames;
  void itsRun.run().finally(() => {
    clearInterval(timer);
    hasCaughtUp = true;
    show();
  });
}

function press(button: string): void {
  run.press(button, clock.now);
  clock.interrupt();
}
