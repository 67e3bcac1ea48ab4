/** Goal: the backtracking matcher is right, and always ends. Method: compare it with JavaScript's engine. */
import { BacktrackingMatcher } from './backtracking';
import { parseRegexp } from './parse-regexp';

const matcher = (pattern: string, stepsMax = 100_000): BacktrackingMatcher =>
  new BacktrackingMatcher(parseRegexp(pattern, true), stepsMax);

function allTexts(lengthMax: number): readonly string[] {
  return lengthMax === 0 ? [''] : ['', ...allTexts(lengthMax - 1).flatMap((text) => [`${text}a`, `${text}😀`])];
}

test('the matcher agrees with JavaScript for all pairs of parts and all short texts', () => {
  const repeated = ['a', '[^a]', '(?:a|.a)', '(?:a*)', '(?:.\\1?)'].flatMap((atom) =>
    ['', '*', '+?', '{2}', '{1,2}'].map((quantifier) => atom + quantifier),
  );
  const parts = [...repeated, '\\1', '\\b', '$', '(?=a.)', '(?!\\1)', '(?<=a.)', '(?<!^\\1+)'];
  const patterns = parts.flatMap((first) =>
    parts.flatMap((second) => [`^(.?)${first}${second}$`, `(.+)(?:${first}${second}){2}a`]),
  );
  const texts = allTexts(4);
  const wrong = patterns.filter((pattern) => {
    const [own, expected] = [matcher(pattern), new RegExp(pattern, 'u')];
    return texts.some((text) => own.test(text) !== expected.test(text));
  });
  expect(wrong).toEqual([]);
});

test.each(['^(?=a)(a+)+$', '(?:(?:){60000}){60000}b', '(a*)\\1\\1b', '(?=(a|a)*b)'])(
  '%s ends with an error',
  (pattern) => {
    expect(() => matcher(pattern).test(`${'a'.repeat(1_000)}!`)).toThrow('too many steps');
  },
);

test('a long text does not overflow the call stack', () => {
  expect(matcher('^((?!bad).)*$', 2_000_000).test('good'.repeat(25_000))).toBe(true);
});
