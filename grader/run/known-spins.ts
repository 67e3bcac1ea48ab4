import { SPIN_CPU_SECONDS, type StackFrame } from '#harness/workers/pool/protocol';

/** CPU time without an event after which a known loop is recognized. Seconds. */
const KNOWN_SPIN_CPU_SECONDS = 1;

/** A process that is inside of a built-in function gives no stack. */
const BUILT_IN = 'a built-in function';

/**
 * The endless loops that the tests of one grade have found. The first test that runs into a loop has the whole limit.
 * After it the limit is short, but only for this loop: code that is stopped early anywhere else runs again with the
 * whole limit. So a solution without an endless loop is never stopped early.
 */
export class KnownSpins {
  private readonly functions = new Set<string>();
  private hasUnseen = false;

  /** @param isSolution whether a file belongs to the solution */
  constructor(private readonly isSolution: (file: string) => boolean) {}

  /** The CPU time that a task may use now without an event. Seconds. */
  get limitSeconds(): number {
    return this.functions.size === 0 && !this.hasUnseen ? SPIN_CPU_SECONDS : KNOWN_SPIN_CPU_SECONDS;
  }

  /** In a browser, nobody can see where a loop is. So after the first one, the limit is short for all code. */
  addUnseen(): void {
    this.hasUnseen = true;
  }

  /** The loop is in the innermost function, or in a caller of it: the loop may call functions that are short. */
  add(stack: readonly StackFrame[]): void {
    for (const name of this.functionsOf(stack)) this.functions.add(name);
  }

  /**
   * Whether the innermost function of the solution was in the stack of a known loop. All built-in functions count as
   * one.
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
