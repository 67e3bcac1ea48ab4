/**
 * Limits the work and the memory of planning, and lets it pause while it folds constants.
 *
 * Planning is synchronous, so it pauses as `evaluateInSlices` does: the attempt is abandoned, and the statement starts
 * again. The budget remembers the constants that took long, so the next attempt gets further.
 */
import { type SqlError, unsupported } from '#kit/sql/errors';

import type { MemoryAccount } from './memory-pool';
import { STEPS_MAX, STEPS_PER_READ, type WorkMeter, metered, tooManySteps } from './work';

/** Planning needs a few microseconds for each name, literal and operation. */
const EXPRESSIONS_MAX = 300_000;
/** The memory of one of them in a plan. Memory is taken in batches, so a short statement needs none. */
const EXPRESSION_BYTES = 500;
const EXPRESSIONS_PER_BATCH = 1_024;

/** Folding pauses after this many steps. */
const SLICE_STEPS = 8_000_000;
/** A constant with fewer steps is folded again. */
const REMEMBERED_STEPS_MIN = 1_000;

/** Abandons an attempt of a statement. */
export class PlanningPaused extends Error {}

type Warning = Pick<SqlError, 'code' | 'message'>;

export interface Folded<Result> {
  readonly result: Result;
  readonly warnings: readonly Warning[];
  readonly steps: number;
}

/** The state of the budget before an expression is compiled. */
export interface Mark {
  readonly steps: number;
  readonly warnings: number;
  readonly large: number;
  readonly dependents: number;
}

/** The budget of one statement. */
export class PlanningBudget<Result> implements WorkMeter {
  /** Whether somebody catches `PlanningPaused`. Otherwise, all folding counts against one limit. */
  private canPause = false;
  private folded: Map<object, Folded<Result>> | undefined;
  /** The remembered nodes with large values that no enclosing constant has replaced yet. */
  private readonly large: object[] = [];
  private readonly warnings: Warning[] = [];
  private dependents = 0;
  /** Whether `run` is on the stack. */
  isCompiling = false;

  /** The steps of this attempt, including those of remembered constants. So it measures how far the attempt has got. */
  private totalSteps = 0;
  private totalStepsAtPause = 0;
  /** The work since the last pause. One operation may read any values, so its reads count only when it has ended. */
  private steps = 0;
  private readSteps = 0;
  private expressions = 0;
  private paidExpressions = 0;
  private slice = 0;

  /** @param thread counts the pauses of the statement. Between the rows of `VALUES`, they renew the budget */
  constructor(
    private readonly thread?: { readonly pauses: number },
    private readonly memory?: MemoryAccount,
  ) {}

  allowPauses(): void {
    this.canPause = true;
  }

  forbidPauses(): void {
    this.canPause = false;
    this.folded = undefined;
  }

  startAttempt(): void {
    this.totalSteps = 0;
    this.renew();
  }

  private renew(): void {
    this.steps = this.readSteps = this.expressions = this.paidExpressions = 0;
    this.slice = this.thread?.pauses ?? 0;
    this.memory?.clear();
  }

  /** Calls `compile` for an outermost expression, with this budget as its meter. */
  run(compile: () => Result): Result {
    this.isCompiling = true;
    try {
      return metered(this, compile, undefined);
    } finally {
      this.isCompiling = false;
      if (this.warnings.length + this.large.length > 0) this.warnings.length = this.large.length = 0;
    }
  }

  /** @throws SqlError if the statement has too many expressions, or the server has no room for its plan */
  countExpressions(count: number): void {
    if (this.slice !== (this.thread?.pauses ?? 0)) this.renew();
    this.expressions += count;
    if (this.expressions > EXPRESSIONS_MAX)
      throw unsupported(`more than ${EXPRESSIONS_MAX} expressions in a statement and its views: split it`);
    const unpaid = this.expressions - this.paidExpressions;
    if (unpaid < EXPRESSIONS_PER_BATCH) return;
    this.memory?.take(unpaid * EXPRESSION_BYTES);
    this.paidExpressions = this.expressions;
  }

  spend(steps: number): void {
    this.totalSteps += steps;
    this.steps += steps;
    if (this.steps > STEPS_MAX) throw tooManySteps();
  }

  read(length: number): void {
    this.totalSteps += STEPS_PER_READ * length;
    this.readSteps += STEPS_PER_READ * length;
  }

  /** Notes an expression whose meaning depends on its place, such as a name. No expression around it is remembered. */
  noteDependent(): void {
    this.dependents++;
  }

  noteWarning(warning: Warning): void {
    if (this.isCompiling) this.warnings.push(warning);
  }

  mark(): Mark {
    const { totalSteps, warnings, large, dependents } = this;
    return { steps: totalSteps, warnings: warnings.length, large: large.length, dependents };
  }

  /** The constant of an earlier attempt. The caller repeats its warnings. */
  recall(node: object): Folded<Result> | undefined {
    const folded = this.folded?.get(node);
    if (folded === undefined) return undefined;
    this.totalSteps += folded.steps;
    return folded;
  }

  /** Whether the constant that was compiled since `start` is worth remembering, and means the same in every place. */
  wantsConstant(start: Mark): boolean {
    return (
      this.canPause && this.dependents === start.dependents && this.totalSteps - start.steps >= REMEMBERED_STEPS_MIN
    );
  }

  /** Remembers a constant in place of its large operands. @throws PlanningPaused */
  remember(node: object, result: Result, start: Mark): void {
    // Folding catches all errors, even that of the budget.
    this.spend(0);
    const folded = (this.folded ??= new Map<object, Folded<Result>>());
    for (const operand of this.large.splice(start.large)) folded.delete(operand);
    folded.set(node, { result, warnings: this.warnings.slice(start.warnings), steps: this.totalSteps - start.steps });
    // The planner makes some nodes again in each attempt. Pausing at those would never end.
    if (this.steps + this.readSteps < SLICE_STEPS || this.totalSteps <= this.totalStepsAtPause) return;
    this.totalStepsAtPause = this.totalSteps;
    throw new PlanningPaused();
  }

  /** Notes that the value of a remembered node must be forgotten as soon as it has been used. */
  noteLarge(node: object): void {
    this.large.push(node);
  }

  /** @throws SqlError if planning has worked too long without a pause */
  endExpression(): void {
    this.steps += this.readSteps;
    this.readSteps = 0;
    this.spend(0);
  }
}
