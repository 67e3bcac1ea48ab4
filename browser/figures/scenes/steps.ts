import type { Stage } from '#browser/figures/scene';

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
  };
  const canPress = (choice: 0 | 1) => (): boolean => !isBusy && offered(choice) !== undefined;
  const label = (): string => (isBusy ? 'Wait …' : (offered(0)?.label() ?? 'Start again to see the other end'));
  stage.offer({ id: 'next step', label, canPress: canPress(0), press: () => void press(0) });
  stage.offer({ id: 'other end', label: ends[1].label, canPress: canPress(1), press: () => void press(1) });
}

const POLL_MS = 5;

/** Waits until `isDone` returns true, however long it takes. */
export async function until({ context: { simulation } }: Stage, isDone: () => boolean): Promise<void> {
  while (!isDone()) await simulation.sleep(POLL_MS);
}
