import type { Stage } from '#browser/figures/scene';
import { MICROSECONDS_PER_MILLISECOND } from '#harness/simulation/simulation';

/** The clock drift of stores that must not start an election: their clocks run at a tenth of the normal speed. */
export const SLOW_CLOCK_PPM = -900_000;

export interface Step {
  /** The text of the button that runs this step. */
  readonly label: () => string;
  /** Runs the step. Completes when the next step can start. */
  readonly run: () => Promise<void> | void;
}

/** Adds a button that runs the steps in order. At the end, the reader chooses between two final steps. */
export function offerSteps(stage: Stage, steps: readonly Step[], ends: readonly [Step, Step]): void {
  let done = 0;
  let isBusy = false;
  const offered = (choice: 0 | 1): Step | undefined => {
    if (done === steps.length) return ends[choice];
    return choice === 0 ? steps[done] : undefined;
  };
  const press = async (choice: 0 | 1): Promise<void> => {
    const step = offered(choice);
    if (isBusy || step === undefined) return;
    isBusy = true;
    await step.run();
    done++;
    isBusy = false;
    stage.hold();
  };
  const canPress = (choice: 0 | 1) => (): boolean => !isBusy && offered(choice) !== undefined;
  const label = (): string => (isBusy ? 'Wait …' : (offered(0)?.label() ?? 'Start again to see the other end'));
  stage.offer({ id: 'next step', label, canPress: canPress(0), press: () => void press(0) });
  stage.offer({ id: 'other end', label: ends[1].label, canPress: canPress(1), press: () => void press(1) });
}

/**
 * Adds buttons that each run a whole experiment, and then hold the picture. Only one experiment runs at a time.
 * @param experiments by the labels of their buttons, which are also the buttons' ids
 */
export function offerExperiments(stage: Stage, experiments: Readonly<Record<string, () => Promise<void>>>): void {
  let isBusy = false;
  for (const [label, run] of Object.entries(experiments)) {
    const press = async (): Promise<void> => {
      if (isBusy) return;
      isBusy = true;
      await run();
      isBusy = false;
      stage.hold();
    };
    stage.offer({ id: label, label: () => label, canPress: () => !isBusy, press: () => void press() });
  }
}

/** Holds the picture each time that `hasOutcome` becomes true. */
export function holdWhen(stage: Stage, hasOutcome: () => boolean): void {
  let had = false;
  stage.context.simulation.invariant(() => {
    const has = hasOutcome();
    if (has && !had) stage.hold();
    had = has;
  });
}

/** The virtual time, in whole milliseconds. */
export function nowMs({ context }: Stage): number {
  return Math.round(context.simulation.now / MICROSECONDS_PER_MILLISECOND);
}

const POLL_MS = 5;

/** Waits until `isDone` returns true, however long it takes. */
export async function until({ context: { simulation } }: Stage, isDone: () => boolean): Promise<void> {
  while (!isDone()) await simulation.sleep(POLL_MS);
}
