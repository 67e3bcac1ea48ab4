import { STEP, type Step, placeWithoutSteps, withSteps } from './count-work';

const CODE = `let sum = 0;
for (const a of [1, 2]) for (const b of [1, 2]) sum += a * b;
outer: inner: while (true) {
  do sum++; while (sum < 12);
  for (;;) { if (sum < 15) continue outer; break inner; }
}
if (sum > 0) for (const key in { x: 1 }) sum += key.length; else sum = 0;
const add = (a) => (b) => ({ value: a + b });
function isStrict() { 'use strict'; return this === undefined; }
[add(sum)(1).value, isStrict()]`;

function run(code: string, step: Step): unknown {
  return (new Function(STEP, `return eval(${JSON.stringify(withSteps(code))})`) as (step: Step) => unknown)(step);
}

test('code with steps has the same result and the same lines', () => {
  expect(run(CODE, () => 0)).toEqual([17, true]);
  expect(withSteps(CODE).split('\n')).toHaveLength(CODE.split('\n').length);
});

test('each call is a step, and each loop counts its own iterations from its start', () => {
  const steps: string[] = [];
  const code = 'const f = () => 1; for (const a of [1, 2]) for (const b of [1]) f();';
  run(code, (iteration, start) => steps.push(iteration === undefined ? 'step' : `${iteration} since ${start}`));
  expect(steps).toEqual(['step', '1 since 1', 'step', '1 since 3', 'step', '2 since 1', 'step', '1 since 7', 'step']);
});

test.each(['a * b', 'key.length', 'value: a', 'return this'])('the place of "%s" is found again', (text) => {
  const placeIn = (code: string): { line: number; column: number } => {
    const before = code.slice(0, code.indexOf(text)).split('\n');
    return { line: before.length, column: before.at(-1)!.length };
  };
  expect(placeWithoutSteps(CODE, placeIn(withSteps(CODE)))).toEqual(placeIn(CODE));
});
