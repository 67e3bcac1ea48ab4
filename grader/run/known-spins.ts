import { SPIN_CPU_SECONDS, type StackFrame } from '#harness/workers/pool/protocol';

/**
 * Once an endless loop has been found, a task is stopped after only this many CPU seconds without a simulation event.
 */
const KNOWN_SPIN_CPU_SECONDS = 1;

/**
 * The placeholder location of a loop if the worker was stopped inside a built-in function, for which no stack is
 * available.
 */
const BUILT_IN = 'a built-in function';

/**
 * The endless loops that the tests of one grade have found. The first test that hits a loop uses the full CPU limit.
 * Later tests get a short limit, but a test that is stopped outside a known loop runs again with the full limit. So a
 * solution without an endless loop never fails because of the short limit.
 */
export class KnownSpins {
  private readonly functions = new Set<string>();
  private hasUnseen = false;

  /** @param isSolution whether a file belongs to the solution */
  constructor(private readonly isSolution: (file: string) => boolean) {}

  /**
   * The CPU seconds that a task may currently use without a simulation event before it is stopped as an endless loop.
   */
  get limitSeconds(): number {
    return this.functions.size === 0 && !this.hasUnseen ? SPIN_CPU_SECONDS : KNOWN_SPIN_CPU_SECONDS;
  }

  /**
   * Records a loop whose location is unknown, because a browser gives no stack. From now on the short limit applies to
   * all code.
   */
  addUnseen(): void {
    this.hasUnseen = true;
  }

  /**
   * Records a loop. It may be in the innermost function of the stack or in any caller, because a loop can call short
   * functions.
   */
  add(stack: readonly StackFrame[]): void {
    for (const name of this.functionsOf(stack)) this.functions.add(name);
  }

  /**
   * Whether a task with this stack was stopped in a known endless loop: whether the stack's innermost solution function
   * was also in the stack of such a loop. All built-in functions count as one function.
   */
  knows(stack: readonly StackFrame[]): boolean {
    const [innermost] = this.functionsOf(stack);
    return innermost !== undefined && this.functions.has(innermost);
  }

  private functionsOf(stack: readonly StackFrame[]): string[] {
    if (stack.length === 0) return [BUILT_IN];
    return stack.filter(({ file }) => this.isSolution(file)).map(({ name, file }) => `${name} ${file}`);
  }
}
