import { writeFileSync } from 'node:fs';

import { type BrokenSolution, inDelete } from '#grader/run/testing/broken-solution';

/** The line of `steps.ts` that has the statement. */
export const STATEMENT_LINE = 19;

const steps = (statement: string): string => `import { Limits, Order, Unit, doubled } from './barrel';
import limits = require('./limits');

export class Steps {
  accessor log: unknown[] = [];

  constructor(private readonly start: number) {}

  @doubled
  size(): number {
    return this.start + Limits.MAX + Unit.Ten;
  }

  async run(): Promise<string> {
    {
      using first = { [Symbol.dispose]: () => void this.log.push(Order[Order.Last]) };
      await using second = { [Symbol.asyncDispose]: async () => void this.log.push(limits.nameOfSteps()) };
      this.log.push(this.size());
      ${statement}
    }
    return this.log.join();
  }
}
`;

const LIMITS = `import { Steps } from './barrel';

export namespace Limits {
  export const MAX = 3;
}
export enum Order { First, Last }
export const enum Unit { Ten = 10 }
export const nameOfSteps = (): string => Steps.name;

export function doubled<This>(method: (this: This) => number, _context: ClassMethodDecoratorContext) {
  return function (this: This): number {
    return 2 * method.call(this);
  };
}
`;

/** A correct solution whose `rawDelete` runs `statement`, amid TypeScript that our own code does not use. */
export function richSolution(statement: string): BrokenSolution {
  const solution = inDelete(`const { Steps } = await import('./barrel');
    const log = await new Steps(1).run();
    if (log !== '28,Steps,Last') throw new Error(log);`);
  writeFileSync(solution.file('barrel.ts'), "export * from './limits';\nexport * from './steps';\n");
  writeFileSync(solution.file('limits.ts'), LIMITS);
  writeFileSync(solution.file('steps.ts'), steps(statement));
  return solution;
}
