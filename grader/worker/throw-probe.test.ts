/** Goal: a probe sees the errors of one statement, and changes no result. Method: run both versions. */
import { runInNewContext } from 'node:vm';

import { getLineInfo } from 'acorn';

import { originalPlaces, toJavaScript } from '#harness/workers/loader/javascript';

import { PROBE, ThrowProbe, withThrowProbe } from './throw-probe';

/** Calls the function with a good and a bad argument. Each body fails at `.missing` for the bad one. */
function compile(body: string): string {
  const calls = '[{ missing: [1, 2] }, undefined].map((x) => { try { return f(x); } catch { return "threw"; } })';
  return toJavaScript('/probe.ts', `function f(x: any) {\n${body}\n}\nJSON.stringify(${calls});`);
}

function withProbe(code: string): string {
  return withThrowProbe(code, code.indexOf('missing'));
}

test.each([
  'return x.missing;',
  'const a = x.missing, b = 2; return [a, b];',
  'let { missing: [a, ...rest], b = 3 } = x; a++; return [a, rest, b];',
  'for (const each of [x]) if (each.missing) return 1; else return 2;',
  'outer: for (let i = x.missing[0]; i < 3; i++) for (;;) continue outer; return 1;',
  'return [x].map((each) => ({ found: each.missing }));',
  'switch (1) { case 1: const a = x.missing; return a; }',
  'let a = [() => { a = 5; }, x.missing]; a[0](); return a;',
  'let { a, b: [c] } = { a: () => c, b: x.missing }; c = 7; return a();',
  'const read = () => a; const a = 1, b = [read(), x.missing], c = b; return c;',
  'if (x !== 1) var a = x.missing; else return 0; return a;',
  'const a = x.missing; try { a = 1; } catch { return "constant"; }',
])('a probe keeps the result of `%s`, and sees its error', (body) => {
  const code = compile(body);
  const probe = new ThrowProbe();
  expect(runInNewContext(withProbe(code), { [PROBE]: probe })).toBe(runInNewContext(code));
  expect([probe.starts, probe.errors.length]).toEqual([2, 1]);
});

test.each([
  'const read = () => a; const { missing: a, b = read() } = x; return b;',
  'const { a = "length", missing: { [a]: b } } = x; return b;',
  'const Named = class { static a = x.missing; }; return Named.name;',
])('a probe keeps the result of `%s`, and sees its start', (body) => {
  const code = compile(body);
  const probe = new ThrowProbe();
  expect(runInNewContext(withProbe(code), { [PROBE]: probe })).toBe(runInNewContext(code));
  expect(probe.starts).toBe(2);
});

test('the default value of a parameter gets no probe', () => {
  expect(withProbe(compile('function g(a = x.missing) { return a; } return g();'))).not.toContain(PROBE);
});

test('the stops map to the line of the error, and the other code keeps its lines', () => {
  const code = withProbe(compile('return Math.max(\nx.first,\nx.missing,\nx.last,\n);'));
  const offsets = [code.indexOf('debugger'), code.lastIndexOf('debugger'), code.indexOf('first'), code.indexOf('last')];
  expect(offsets.map((offset) => originalPlaces(code)(getLineInfo(code, offset))?.line)).toEqual([4, 4, 3, 5]);
});
