/** Goal: both matchers are right, and always end. Method: compare them with JavaScript's engine. */
import { Automaton, countStates } from './automaton';
import { BacktrackingMatcher } from './backtracking';
import { parseRegexp } from './parse-regexp';

const OPTIONS = { isCaseSensitive: true, isBytes: false };

const matcher = (pattern: string, stepsMax = 100_000): BacktrackingMatcher =>
  new BacktrackingMatcher(parseRegexp(pattern, OPTIONS), stepsMax);

function allTexts(lengthMax: number): readonly string[] {
  return lengthMax === 0 ? [''] : ['', ...allTexts(lengthMax - 1).flatMap((text) => [`${text}a`, `${text}😀`])];
}

test('the matchers agree with JavaScript for all pairs of parts and all short texts', () => {
  const repeated = ['a', '[^a]', '(?:a|.a)', '(?:a*)', '(?:.\\1?)'].flatMap((atom) =>
    ['', '*', '+?', '{2}', '{1,2}'].map((quantifier) => atom + quantifier),
  );
  const parts = [...repeated, '\\1', '\\b', '$', '(?=a.)', '(?!\\1)', '(?<=a.)', '(?<!^\\1+)'];
  const patterns = parts.flatMap((first) =>
    parts.flatMap((second) => [`^(.?)${first}${second}$`, `(.+)(?:${first}${second}){2}a`]),
  );
  const texts = allTexts(4);
  const wrong = patterns.filter((pattern) => {
    const [root, expected] = [parseRegexp(pattern, OPTIONS), new RegExp(pattern, 'u')];
    const matchers = [matcher(pattern), ...(countStates(root) < Infinity ? [new Automaton(root, 100_000)] : [])];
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
  expect(new Automaton(parseRegexp('^(\\w+\\s?)+$', OPTIONS), 20_000).test(`${'é'.repeat(1_000)}!`)).toBe(false);
});

test('the size of an automaton is known before it is built, so a short pattern cannot cause a large one', () => {
  expect(countStates(parseRegexp('(?:(?:ab){1000}){1000}', OPTIONS))).toBeGreaterThan(2_000_000);
});

test('a long text does not overflow the call stack', () => {
  expect(matcher('^((?!bad).)*$', 2_000_000).test('good'.repeat(25_000))).toBe(true);
});
