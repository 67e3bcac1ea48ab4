import type { ScenarioContext } from '#harness/scenario/context';
import type { Purpose } from '#harness/simulation/choices/choices';

const DRAWS_PER_STEP_MAX = 16;

/**
 * Draws the steps of a test that compares a solution with a model. Each step has its own random choices, so shrinking
 * can remove a step without changing the others. Each step must therefore be legal after any subset of the earlier
 * steps.
 */
export class RandomSteps {
  private step = 0;
  private draws = 0;

  /** @param number identifies this sequence of steps within the test, starting at 1 */
  constructor(
    private readonly context: ScenarioContext,
    private readonly purpose: Purpose,
    private readonly number = 1,
  ) {}

  async run(steps: number, action: () => Promise<void> | void): Promise<void> {
    for (this.step = 1; this.step <= steps; this.step++) {
      this.draws = 0;
      if (this.context.shouldRun(this.number, this.step)) await action();
    }
  }

  /** @returns a number from 0 to `bound` - 1 */
  draw(bound: number): number {
    return this.context.simulation.choices.choose(
      this.purpose,
      this.number,
      this.step * DRAWS_PER_STEP_MAX + this.draws++,
      bound,
    );
  }
}
