/** The program of a figure's worker. */
import { LiveRun } from '#browser/figures/live-run';
import { FigureClock, LEAD_SECONDS } from '#browser/figures/clock';
import type { Frame, ToFigure } from '#browser/figures/messages';
import { isShownKind } from '#browser/figures/recording/pack';
import { type PlannedPress, pressOnTime, pressesOf } from '#browser/figures/recording/press-on-time';
import type { Scene } from '#browser/figures/scene';
import { SCENES } from '#browser/figures/scenes/all';

import { bundledCode } from './bundled-code';

const FRAME_MS = 33;

let clock: FigureClock;
let run: LiveRun;
/** Schedules a frame of the current run. A paused run sends no frames unless this is called. */
let showSoon: () => void;
let scene: Scene;
let seed: number;
/** Whether to pause after the next event that the picture shows. */
let isStepping = false;

addEventListener('message', ({ data }: MessageEvent<ToFigure>) => {
  if (data.kind === 'start') start(data.scene, data.isScripted);
  else if (data.kind === 'press') press(data.button);
  else if (data.kind === 'speed') clock.setSpeed(data.factor);
  else if (data.kind === 'drawn') clock.setDrawn(data.now);
  else if (data.kind === 'back') goBack();
  else {
    isStepping = data.kind === 'step';
    clock[data.kind]();
  }
  showSoon();
});

function start(name: string, isScripted: boolean): void {
  scene = SCENES.find((candidate) => candidate.name === name)!;
  clock = new FigureClock(scene.speed);
  const [script] = scene.recordings;
  // Without a script, use a new seed for each start, so that runs vary as they do in a real system.
  seed = isScripted ? (script.seed ?? 1) : 1 + Math.floor(Math.random() * 1_000_000);
  const presses = isScripted ? pressesOf(script) : [];
  clock.set(clock.before(presses[0]?.at ?? 0, LEAD_SECONDS));
  begin(presses);
}

/**
 * Rewinds the figure. A run is determined by its seed and its presses, so it is replayed at full speed up to the
 * earlier moment.
 */
function goBack(): void {
  const at = clock.before(clock.now);
  const presses = run.pressesUntil(at);
  clock = clock.replaceAt(at);
  begin(presses);
}

function begin(presses: readonly PlannedPress[]): void {
  const itsClock = clock;
  let isFirst = true;
  let hasCaughtUp = false;
  let isHeld = false;
  let timer: ReturnType<typeof setTimeout> | undefined;
  /** The simulation has run all events before this virtual time. On a busy machine, it is behind the clock. */
  let reached = 0;
  const beginsAt = itsClock.now;
  const pressAgain = pressOnTime(() => itsRun, presses);
  const pace = (nextAt = Infinity): Promise<void> | undefined => {
    const wait = pressAgain(nextAt) ?? itsClock.pace(nextAt);
    hasCaughtUp ||= wait !== undefined && nextAt > itsClock.now;
    reached = nextAt;
    showSoon();
    return wait;
  };
  const onHold = (): void => {
    // After a rewind, the run passes its earlier outcomes again without stopping.
    if (itsRun.now <= beginsAt) return;
    itsClock.pause();
    itsClock.set(itsRun.now);
    [isHeld, isStepping] = [true, false];
  };
  const itsRun = new LiveRun({ scene, code: bundledCode, seed, pace, onHold });
  run = itsRun;
  const show = (): void => {
    timer = undefined;
    if (run !== itsRun || !hasCaughtUp) return;
    const frame: Frame = { ...itsRun.frame(Math.min(itsClock.now, reached)), isFirst, isHeld };
    postMessage(frame);
    [isFirst, isHeld] = [false, false];
    isStepping &&= !frame.events.some(({ kind }) => isShownKind(kind));
    if (isStepping) itsClock.step();
    if (!itsClock.isPaused) showSoon();
  };
  showSoon = () => void (timer ??= setTimeout(show, FRAME_MS));
  void itsRun.run().finally(() => {
    itsClock.pause();
    hasCaughtUp = true;
    showSoon();
  });
}

function press(button: string): void {
  run.press(button, clock.now);
  clock.interrupt();
}
