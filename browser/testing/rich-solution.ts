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

/** Its output is part of the trace, so it must be the same on each host. */
const LIBRARY = `import assert from 'node:assert/strict';
import { EventEmitter } from 'node:events';
import { inspect, isDeepStrictEqual } from 'node:util';

const key = Buffer.concat([Buffer.from('6b', 'hex'), new Uint8Array(8)]);
key.writeBigUInt64BE(7n, 1);
assert.deepEqual(new Set([1]).union(new Set([2])), new Set([2, 1]));
assert(key.equals(Uint8Array.from(key)) && key.subarray(0, 1).toString() === 'k' && key.copy(new Uint8Array(2)) === 2);
assert(!isDeepStrictEqual([1], ['1']) && Buffer.compare(key, Uint8Array.of(1)) === 1);
const record = Object.assign({}, { constructor: 1, hasOwnProperty: 2 });
console.log('%s', { record: 1 }, record, new Map([[1, {}]]));
const events = new EventEmitter();
events.emit = events.emit.bind(events);
events.on('key', console.log).emit('key', key.toString('base64'), key.toHex(), inspect({ key }));
`;

/** A correct solution whose `rawDelete` runs `statement`, amid TypeScript that our own code does not use. */
export function richSolution(statement: string): BrokenSolution {
  const solution = inDelete(`const { Steps } = await import('./barrel');
    await import('./library');
    const log = await new Steps(1).run();
    if (log !== '28,Steps,Last') throw new Error(log);`);
  writeFileSync(solution.file('barrel.ts'), "export * from './limits';\nexport * from './steps';\n");
  writeFileSync(solution.file('library.ts'), LIBRARY);
  writeFileSync(solution.file('limits.ts'), LIMITS);
  writeFileSync(solution.file('steps.ts'), steps(statement));
  return solution;
}
