import type { ScenarioContext } from '#harness/scenario/context';
import { runScenario } from '#harness/scenario/run-scenario';
import { hostTurn } from '#harness/simulation/yield';
import { AFTER_EVERY_TEST } from '#harness/testing/after-every-test';
import { requireModule } from '#harness/testing/require-module';

/** The simulations of the current test, from the oldest to the newest. */
let running: SteppedSimulation[] = [];

AFTER_EVERY_TEST.push(async () => {
  // Stop the simulations in reverse order, because the listeners of `RunFailed.onMade` form a stack.
  const failures: unknown[] = [];
  for (const simulation of running.toReversed()) await simulation.stop().catch((error) => failures.push(error));
  if (failures.length > 0) throw failures[0];
});

/**
 * A simulation that a unit test drives step by step. Events run only during `run`, so the test can inspect the stores
 * and make assertions between two steps. All latencies are minimal and there are no random faults. A violated invariant
 * fails the test. The simulation is stopped after the test.
 */
export class SteppedSimulation {
  /** Set before `start` completes. */
  context!: ScenarioContext;
  private readonly ended: Promise<void>;
  private stepsInProgress = 0;
  private endScript = (): void => undefined;
  private resume = (): void => undefined;

  private constructor(replaced: Readonly<Record<string, object>>, onStart: () => void) {
    const load = <Exports>(name: string): Exports => (replaced[name] ?? requireModule(name)) as Exports;
    const run = (context: ScenarioContext): Promise<void> => {
      this.context = context;
      onStart();
      return new Promise((resolve) => (this.endScript = resolve));
    };
    this.ended = runScenario(
      { id: 'stepped simulation', faults: [], run, maxMilliseconds: Infinity },
      {
        seed: 1,
        code: { instance: () => ({ load }) },
        keepEvents: false,
        variation: { minimalLatency: true },
        pace: () => this.pace(),
      },
    ).then(({ failure }) => {
      if (failure !== undefined) throw new Error(`${failure.verdict} (${failure.property}): ${failure.message}`);
    });
    // Avoid an unhandled rejection. `run` and `stop` report the failure.
    this.ended.catch(() => undefined);
  }

  /** @param replaced modules that the nodes load instead of the real ones, keyed by import name */
  static async start(replaced: Readonly<Record<string, object>> = {}): Promise<SteppedSimulation> {
    await new Promise<void>((resolve) => running.push(new SteppedSimulation(replaced, resolve)));
    return running.at(-1)!;
  }

  /** Runs events until `work` is done. @throws Error if an invariant is violated, or if `work` can never complete */
  async run<Result>(work: Promise<Result>): Promise<Result> {
    this.stepsInProgress++;
    this.resume();
    try {
      return await Promise.race([work, this.ended.then(() => work)]);
    } finally {
      this.stepsInProgress--;
    }
  }

  /** Ends the simulation. @throws Error if an invariant was violated */
  stop(): Promise<void> {
    running = running.filter((other) => other !== this);
    // The simulation checks whether its script has ended only after an event, so end the script in an event.
    this.context.simulation.schedule(0, this.endScript);
    return this.run(this.ended);
  }

  /** Pauses the simulation's event loop while no call of `run` is in progress. */
  private pace(): Promise<void> | undefined {
    if (this.stepsInProgress > 0) return undefined;
    // Pending microtasks may still schedule events, so resume only after they have run.
    return new Promise((resolve) => (this.resume = () => void hostTurn().then(resolve)));
  }
}
