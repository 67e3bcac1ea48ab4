/**
 * Goal: the call that a checked run blames is the one at which a debugged run stops, in any style of code. Method: run
 * a small module in both ways, with a statement that records the argument in place of `debugger`.
 */
import { type Hooks, HOOKS, instrument } from './instrument';
import { Monitor } from './monitor';
import { type SolutionCall, withStatementAtStart } from './solution-calls';

const CALLS = 'for (const n of [1, 2, 3, 4]) f(n);';

/** Finds the call that breaks a contract which forbids the argument 3. */
function findCall(code: string): SolutionCall | undefined {
  const monitor = new Monitor();
  const place = () => ({ file: 'a.ts', line: 1, function: 'f' });
  const hooks: Hooks = {
    checked: (name, original) =>
      monitor.checked(
        {
          name,
          place,
          text: String(original),
          contract: (call, n) => {
            // A call that a contract makes is missing in the debugged run.
            (original as (n: number) => unknown)(0);
            call.onReturn(() => call.check(n !== 3, { broken: 'got 3', hint: '' }, () => ({})));
          },
        },
        original as never,
      ),
    member: (target) => target,
    started: (offset) => monitor.started('a.ts', offset),
  };
  new Function(HOOKS, `'use strict';${instrument(code, ['f'], { countsCalls: true })}`)(hooks);
  return monitor.brokenCall;
}

test.each([
  'function f(n) { return n; }',
  'function f(n) {}',
  'const f = (n) => ({ n });',
  'const f = (n) => (m) => n.x + m;',
  'const f = (n) => n.toFixed();',
  'function f(n) { return n === 4 ? 0 : [1].map((n) => n); }',
  'const one = (n) => n; function f(n, m = one(9)) { return m; }',
  'const wrap = (g) => (n) => g(9); const f = wrap((n) => n);',
])('the debugged run stops at the call that broke the clause: %s', (definition) => {
  const code = `${definition}\n${CALLS}`;
  const { offset, number } = findCall(code)!;
  const stopped: number[] = [];
  const debugged = withStatementAtStart(code, offset, `if (++calls === ${number}) stopped.push(n);`);
  new Function('stopped', `let calls = 0;${debugged}`)(stopped);
  expect(stopped).toEqual([3]);
});
