import type { CodeSource } from '#harness/simulation/code-source';
import type { ScenarioContext } from '#harness/scenario/context';
import { type RunOptions, type RunResult, runScenario } from '#harness/scenario/run-scenario';
import type { Scenario } from '#harness/scenario/scenario';
import type { DecidedEvents } from '#harness/simulation/decisions/decided-events';
import type { DecisionAt } from '#harness/simulation/decisions/decision';
import type { TraceEvent } from '#harness/trace/trace';

export interface SteppedRunOptions extends Pick<RunOptions, 'seed' | 'variation' | 'onStart' | 'beats'> {
  readonly scenario: Scenario;
  readonly code: CodeSource;
  readonly decisions: readonly DecisionAt[];
  /** The number of initial steps whose trace is not recorded. Recording costs more than the run itself. */
  readonly untracedSteps: number;
}

/**
 * A run that pauses between two events until it is told to continue. It cannot go back: to reach an earlier step, start
 * a new run.
 */
export class SteppedRun {
  context!: ScenarioContext;
  decided!: DecidedEvents;
  /** The result of a run that has ended. */
  result: RunResult | undefined;
  private readonly ended: Promise<void>;
  private decisions: readonly DecisionAt[];
  private mayRun: () => boolean = () => false;
  private continueRun: () => void = () => undefined;
  private waits: () => void = () => undefined;
  private isAbandoned = false;
  readonly untracedSteps: number;

  constructor(options: SteppedRunOptions) {
    const { scenario, decisions, variation, untracedSteps, ...others } = options;
    this.untracedSteps = untracedSteps;
    this.decisions = decisions;
    this.ended = runScenario(scenario, {
      ...others,
      variation: { ...variation, decisions },
      keepEvents: false,
      watch: (context, decided) => {
        this.context = context;
        this.decided = decided;
        if (untracedSteps === 0) context.simulation.trace.keepFromNow();
      },
      pace: () => this.pace(),
      afterEvent: () => this.isAbandoned,
    }).then((result) => {
      this.result = result;
      this.waits();
    });
  }

  /** The number of events that have happened. */
  get step(): number {
    return this.context.simulation.events;
  }

  /** Runs events until `mayRun` returns false or the run ends. `mayRun` is called before each event. */
  async runWhile(mayRun: () => boolean): Promise<void> {
    if (this.result !== undefined) return;
    const waits = new Promise<void>((resolve) => (this.waits = resolve));
    this.mayRun = mayRun;
    this.continueRun();
    await waits;
  }

  /**
   * Turns detailed tracing on or off. While it is on, the trace is kept, and includes the source lines of the solution.
   */
  look(isLooking: boolean): void {
    const { simulation } = this.context;
    simulation.namesLines = isLooking;
    if (isLooking) simulation.trace.keepFromNow();
  }

  /** Ends the run where it is. */
  async abandon(): Promise<void> {
    this.isAbandoned = true;
    this.mayRun = () => true;
    this.continueRun();
    await this.ended;
  }

  private pace(): Promise<void> | undefined {
    if (this.step === this.untracedSteps) this.context.simulation.trace.keepFromNow();
    if (this.mayRun()) return undefined;
    return new Promise((resolve) => {
      this.continueRun = resolve;
      this.waits();
    });
  }

  /** The events of the trace from step number `step` on. Step 0 has what was traced before the first event. */
  traceFrom(step: number): readonly TraceEvent[] {
    const events = this.context.simulation.trace.events();
    return events.slice(events.findLastIndex((event) => event.step! < step) + 1);
  }

  /** The decisions for the steps that have already run. */
  get happened(): readonly DecisionAt[] {
    return this.decisions.filter(({ step }) => step <= this.step);
  }

  /**
   * Whether this run can continue with `decisions`: they must match the run's own decisions for all steps that have
   * already run.
   */
  hasDecided(decisions: readonly DecisionAt[]): boolean {
    return JSON.stringify(this.happened) === JSON.stringify(decisions.filter(({ step }) => step <= this.step));
  }

  decide(decisions: readonly DecisionAt[]): void {
    this.decisions = decisions;
    this.decided.decide(decisions);
  }
}
