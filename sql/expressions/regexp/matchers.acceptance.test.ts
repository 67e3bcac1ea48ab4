/** Goal: both matchers are right, and always end. Method: compare them with JavaScript's engine. */
import { withStepLimit } from '#sql/limits/work';

import type { Pattern } from '../like-pattern';
import { Automaton, countStates } from './automaton';
import { BacktrackingMatcher } from './backtracking';
import { IcuParser } from './icu-parser';
import { PcreParser } from './pcre-parser';
import type { RegexpNode } from './regexp-node';

const parse = (pattern: string): RegexpNode => new PcreParser(pattern, '', false).parse();
const tooMany = (): Error => new Error('too many steps');

function limited(pattern: Pattern, stepsMax: number): Pattern {
  return { test: (text) => withStepLimit(stepsMax, tooMany, () => pattern.test(text)) };
}

const matcher = (pattern: string, stepsMax = 100_000): Pattern =>
  limited(new BacktrackingMatcher(parse(pattern)), stepsMax);

function allTexts(lengthMax: number): readonly string[] {
  return lengthMax === 0 ? [''] : ['', ...allTexts(lengthMax - 1).flatMap((text) => [`${text}a`, `${text}😀`])];
}

test('the matchers agree with JavaScript for all pairs of parts and all short texts', () => {
  const repeated = ['a', '[^a]', '(?:a|.a)', '(?:a*)', '(?:.\\1?)'].flatMap((atom) =>
    ['', '*', '+?', '{2}', '{1,2}'].map((quantifier) => atom + quantifier),
  );
  const parts = [...repeated, '\\1', '\\b', '$', '(?=a.)', '(?!\\1)', '(?<=a.)', '(?<!^.)'];
  const patterns = parts.flatMap((first) =>
    parts.flatMap((second) => [`^(.?)${first}${second}$`, `(.+)(?:${first}${second}){2}a`]),
  );
  const texts = allTexts(4);
  const wrong = patterns.filter((pattern) => {
    const [root, expected] = [parse(pattern), new RegExp(pattern, 'u')];
    const matchers = [matcher(pattern), ...(countStates(root) < Infinity ? [new Automaton(root)] : [])];
    return matchers.some((own) => texts.some((text) => own.test(text) !== expected.test(text)));
  });
  expect(wrong).toEqual([]);
});

test.each(['^(?=a)(a+)+$', '(?:(?:){60000}){60000}b', '(a*)\\1\\1b', '(?=(a|a)*b)'])(
  '%s ends with an error',
  (pattern) => {
    expect(() => matcher(pattern).test(`${'a'.repeat(1_000)}!`)).toThrow('too many steps');
  },
);

test('the automaton needs a few steps per character where backtracking never ends', () => {
  expect(limited(new Automaton(parse('^(\\w+\\s?)+$')), 20_000).test(`${'é'.repeat(1_000)}!`)).toBe(false);
});

test('the size of an automaton is known before it is built, so a short pattern cannot cause a large one', () => {
  expect(countStates(parse('(?:(?:ab){1000}){1000}'))).toBeGreaterThan(2_000_000);
});

test('a long text does not overflow the call stack', () => {
  expect(matcher('^((?!bad).)*$', 2_000_000).test('good'.repeat(25_000))).toBe(true);
});

test('a class that repeats its members costs no more per character than a short one', () => {
  const pattern = new Automaton(parse(`[${'\\va-c'.repeat(20_000)}]`));
  expect(limited(pattern, 1_100).test('я'.repeat(1_000))).toBe(false);
});

test('nested classes count their steps, because each level multiplies the tests if case is ignored', () => {
  const pattern = new Automaton(new IcuParser(`${'[0'.repeat(100)}${']'.repeat(100)}`, 'i').parse());
  expect(() => limited(pattern, 100_000).test('k')).toThrow('too many steps');
});
