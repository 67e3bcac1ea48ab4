/** What a CPU budget applies to: one test, or a whole grading run. */
export type BudgetOwner = 'test' | 'grade';

/** CPU time that a test, or a whole grade, may use: the sum over its tasks, whichever processes run them. */
export class CpuBudget {
  private used = 0;

  /** @param whole the enclosing budget, which is charged as well */
  constructor(
    readonly owner: BudgetOwner,
    readonly seconds: number,
    private readonly whole?: CpuBudget,
  ) {}

  get usedSeconds(): number {
    return this.used;
  }

  spend(seconds: number): void {
    this.used += seconds;
    this.whole?.spend(seconds);
  }

  /** The budget that is used up, either this one or the enclosing one; `undefined` while there is time left. */
  get exhausted(): CpuBudget | undefined {
    return this.used > this.seconds ? this : this.whole?.exhausted;
  }
}
