/** What keeps SQL from blocking a store: a budget for each piece of work, and one time slice for all requests. */
import type { ComputationRuntime } from '#cluster/transactions/coprocessor';
import { NotImplemented } from '#kit/errors';
import { type WorkMeter, metered } from '#sql/limits/work';

/** The budget for one row, and for rebuilding the expressions of a request. */
const STEPS_MAX = 500_000;
/** The cost of a step varies, so time is limited, too. */
const WORK_MS_MAX = 50;
/** The clock is read once per this many steps, so an ordinary row does not read it. */
const CLOCK_STEPS = 2_000;

/** How long all requests together compute before the store does its other work. */
const SLICE_MS = 4;
/** A request that has waited longer may belong to a statement that has ended. */
const WAIT_MS_MAX = 2_000;

/** The SQL server reads the range itself if it gets this error. */
export function leftToServer(reason: string): NotImplemented {
  return new NotImplemented(`this computation at a store: ${reason}`);
}

export class WorkBudget implements WorkMeter {
  private steps = 0;
  private clockAtSteps = CLOCK_STEPS;
  private endMs: number | undefined;

  constructor(private readonly runtime: ComputationRuntime | undefined) {}

  /**
   * Calls a synchronous function with a full budget.
   * @throws NotImplemented if it needs more
   */
  run<Argument, Result>(work: (argument: Argument) => Result, argument: Argument): Result {
    this.steps = 0;
    this.clockAtSteps = CLOCK_STEPS;
    this.endMs = undefined;
    const result = metered(this, work, argument);
    // Constant folding catches all errors, even that of the budget.
    this.throwIfExhausted();
    return result;
  }

  spend(steps: number): void {
    this.steps += steps;
    if (this.steps < this.clockAtSteps) return;
    this.clockAtSteps = Math.min(this.steps + CLOCK_STEPS, STEPS_MAX);
    const nowMs = this.runtime?.now() ?? 0;
    this.endMs ??= nowMs + WORK_MS_MAX;
    if (nowMs > this.endMs) this.steps = Infinity;
    this.throwIfExhausted();
  }

  private throwIfExhausted(): void {
    if (this.steps > STEPS_MAX) throw leftToServer('it needs too much work at once');
  }
}

/**
 * Runs the work of all requests in the order of arrival. They share one slice per turn of the event loop, so the delay
 * of the store's other work does not grow with their number.
 */
export class SharedSlices {
  private last: Promise<unknown> = Promise.resolve();
  private usedMs = 0;
  /** Completes in the first turn of the event loop after the start of the slice. So light work never waits for it. */
  private turn: Promise<void> | undefined;

  /**
   * @param work is synchronous, and returns soon after `isDue()`
   * @throws NotImplemented if too much other work came first
   */
  async run<Result>(runtime: ComputationRuntime | undefined, work: (isDue: () => boolean) => Result): Promise<Result> {
    if (runtime === undefined) return work(() => false);
    const arrivedMs = runtime.now();
    const result = this.last.then(async () => {
      if (this.usedMs >= SLICE_MS) {
        await this.turn;
        this.usedMs = 0;
        this.turn = runtime.sleep(0);
      }
      const startMs = runtime.now();
      if (startMs - arrivedMs > WAIT_MS_MAX) throw leftToServer('the store is busy');
      try {
        return work(() => this.usedMs + runtime.now() - startMs >= SLICE_MS);
      } finally {
        this.usedMs += runtime.now() - startMs;
      }
    });
    this.last = result.catch(() => undefined);
    return result;
  }
}
