/**
 * Goal: a contract sees calls and effects in any style of code, and changes nothing. Method: instrument small modules.
 */
import type { BrokenClause } from '#harness/report/story/clue';
import { milestones } from '#harness/simulation/milestones';

import type { Call, Effect } from './contract';
import { type Hooks, HOOKS, instrument } from './instrument';
import { CALLS_AFTER_MARK_MAX, Monitor } from './monitor';

// oxlint-disable-next-line typescript/no-explicit-any -- the functions under test are untyped text
type TestContracts = Record<string, (call: Call<any>, argument: any) => void>;

const CLAUSE = { broken: 'did wrong', hint: 'Why?' };

/** Runs `code`, which defines `f`, and returns the checked `f`. */
function load(code: string, contracts: TestContracts, monitor = new Monitor()) {
  const at = (name: string, line: number) => () => ({ file: 'a.ts', line, function: name });
  const hooks: Hooks = {
    checked: (name, original) =>
      monitor.checked({ name, contract: contracts[name]!, place: at(name, 1) }, original as never),
    member: (target, line) => monitor.member(target, at('f', line)),
    started: () => undefined,
  };
  const f = new Function(HOOKS, `'use strict';${instrument(code, Object.keys(contracts))}\nreturn f;`)(hooks);
  return { f, monitor };
}

class Callback {
  #answers: unknown[] = [];
  answer(value: unknown): number {
    return this.#answers.push(value);
  }
}

test.each([
  'function f(p) {\n return p.callback.answer(7); }',
  'const f = (p) =>\n p?.callback.answer(7);',
  'const f = function (p) {\n return p?.["callback"]["answer"](7); };',
  'function f({ callback }) {\n return [7].map(callback.answer.bind(callback))[0]; }',
  'function f(p) {\n const { answer } = p.callback; return answer.call(p.callback, 7); }',
])('a call of a frozen object is seen with its line: %j', (code) => {
  const { f, monitor } = load(code, {
    f: (call, { callback }) =>
      call.watch(callback, 'answer', (effect: Effect, value: unknown) =>
        call.expect(CLAUSE, { value: [8, value] }, effect),
      ),
  });
  expect(f({ callback: Object.freeze(new Callback()) })).toBe(1);
  expect(monitor.clues).toMatchObject([
    { claim: '`f` did wrong', comparison: [{ label: 'value', expected: '8', yours: '7' }] },
    { kind: 'fact', place: { line: 2 } },
  ]);
});

test('watched objects keep their identity, and optional chains, classes and assignments work as before', () => {
  const code = `class A { #x = 1; x() { return this.#x; } }
    class B extends A { x() { return super.x() + 1; } }
    function f(p, none) {
      p.n++; p.kept = p; delete p.gone;
      return [none?.a.b.c, none?.a().b[0], new p.Made().size, new B().x(), p.kept === p, (1).toFixed(1)];
    }`;
  const { f } = load(code, { f: (call, p) => call.watch(p, 'other', () => undefined) });
  const p = { n: 1, gone: 1, Made: Map };
  expect(f(p)).toEqual([undefined, undefined, 0, 2, true, '1.0']);
  expect(p).toEqual({ n: 2, kept: p, Made: Map });
});

test('the innermost function is blamed first, also inside one file, and its caller for a precondition', () => {
  const code = 'function g(n) { return n + 1; } function f(n) { return g(n); }';
  const contracts: TestContracts = {
    f: (call, n) => call.onReturn((result) => call.expect(CLAUSE, { result: [n, result] })),
    g(call, n) {
      call.requires(n >= 0, { broken: 'passed a negative number', hint: '' });
      call.onReturn((result) => call.expect(CLAUSE, { result: [n, result] }));
    },
  };
  const claims = [1, -1].map((n) => {
    const { f, monitor } = load(code, contracts);
    f(n);
    return monitor.clues[0]!.claim;
  });
  expect(claims).toEqual(['`g` did wrong', '`f` passed a negative number']);
});

test.each([
  ['another input is named beside the mark', true, 'gave no answer'],
  ['the same input is an echo', false, undefined],
])('a second clause that a call breaks for %s', (_, isOtherInput, expected) => {
  const { f, monitor } = load('function f() {}', {
    f(call) {
      call.given(() => 'The first proposal.');
      call.expect(CLAUSE, { term: [1, 0] });
      if (isOtherInput) call.given(() => 'The third proposal.');
      call.expect({ broken: 'gave no answer', hint: '' }, { answers: [1, 0] });
    },
  });
  f();
  const clue = monitor.clues[0] as BrokenClause;
  expect([clue.claim, clue.alsoBroken]).toEqual(['`f` did wrong', expected]);
});

test('a promise is checked before its caller continues, and a watch ends with the call', async () => {
  const seen: string[] = [];
  const { f, monitor } = load('async function f(p) { await null; p.send(); return () => p.send(); }', {
    f(call, p) {
      call.watch(p, 'send', () => seen.push('send'));
      call.onReturn(() => seen.push('return'));
    },
  });
  (await f({ send() {} }))();
  expect([seen, monitor.watches.size]).toEqual([['send', 'return'], 0]);
});

test('a contract that throws does not disturb the solution', () => {
  const { f, monitor } = load('function f() { return 1; }', { f: (call) => call.onReturn((result) => result.a.b) });
  expect([f(), monitor.clues, monitor.errors.length]).toEqual([1, [], 1]);
});

describe('with several mistakes', () => {
  const alwaysBroken = (call: Call): void => call.onReturn(() => call.check(false, CLAUSE, () => ({})));
  const blamed = ({ broken }: Monitor) => [...broken.values()].filter(({ isEcho }) => !isEcho).map(({ name }) => name);
  const TWO_MISTAKES = 'function g() {} function h() {} function f() { g(); h(); g(); }';

  test('the clause whose first break came last is marked', () => {
    const { f, monitor } = load(TWO_MISTAKES, { g: alwaysBroken, h: alwaysBroken });
    f();
    expect([monitor.clues[0]!.place.function, blamed(monitor)]).toEqual(['h', ['g', 'h']]);
  });

  test('the mark shows the first break in the latest case', () => {
    const { f, monitor } = load('function f() {}', { f: (call, n) => call.expect(CLAUSE, { n: [0, n] }) });
    f(1);
    milestones.subjects++;
    f(2);
    f(3);
    expect(monitor.clues).toMatchObject([{ comparison: [{ yours: '2' }] }]);
  });

  test('the checks can end at a clause, which stays marked', () => {
    const { f, monitor } = load(TWO_MISTAKES, { g: alwaysBroken, h: alwaysBroken }, new Monitor(() => true));
    f();
    expect([monitor.clues[0]!.place.function, blamed(monitor)]).toEqual(['g', ['g']]);
  });

  test('the checks of a run that only repeats its mistake come to an end', () => {
    const { f, monitor } = load('function f() {}', { f: alwaysBroken });
    for (let i = 0; i < 2 * CALLS_AFTER_MARK_MAX; i++) f();
    expect(monitor.breaks).toBe(CALLS_AFTER_MARK_MAX);
  });

  test('a caller is blamed only for a call in which no callee breaks a clause, even after an await', async () => {
    const code = 'function g() {} async function f(calls) { await null; if (calls) g(); }';
    const { f, monitor } = load(code, { f: alwaysBroken, g: alwaysBroken });
    await f(true);
    await f(true);
    expect(blamed(monitor)).toEqual(['g']);
    await f(false);
    expect(blamed(monitor)).toEqual(['g', 'f']);
  });

  test('only a needless write lets its call break a second clause', () => {
    const markedAfter = (courseRule: 'sortedPeers' | 'twoWrites'): string => {
      const { f, monitor } = load('function f() {}', {
        f(call) {
          call.check(false, { broken: 'synced', hint: '', courseRule }, () => ({}));
          alwaysBroken(call);
        },
      });
      f();
      return monitor.clues[0]!.claim;
    };
    expect([markedAfter('sortedPeers'), markedAfter('twoWrites')]).toEqual(['`f` synced', '`f` did wrong']);
  });

  test('a call that throws before its checks is not counted as judged', () => {
    const { f, monitor } = load('function f(p) { return p.x; }', { f: alwaysBroken });
    f({});
    expect(() => f()).toThrow(TypeError);
    expect(monitor.judgedCalls).toEqual({ f: 1 });
  });
});

test('calls on a growing list compare a linear number of items, and a short list at each call', () => {
  const compared: number[] = [];
  const { f } = load('function f() {}', { f: (call, items) => void (call.affords(items) && compared.push(items)) });
  for (let items = 1; items <= 20_000; items++) f(items);
  f(100);
  expect(compared.reduce((sum, items) => sum + items)).toBeLessThan(3_100_000);
  expect([compared[999], compared.at(-2)! > 19_000, compared.at(-1)]).toEqual([1_000, true, 100]);
});
