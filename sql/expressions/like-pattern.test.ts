import { likePattern } from './like-pattern';
import { searchFor } from './strings';

function allTexts(alphabet: readonly string[], lengthMax: number): readonly string[] {
  if (lengthMax === 0) return [''];
  return ['', ...allTexts(alphabet, lengthMax - 1).flatMap((text) => alphabet.map((letter) => text + letter))];
}

test('LIKE agrees with a regular expression for all short patterns and texts', () => {
  const texts = allTexts(['a', '😀'], 5);
  const wrong = allTexts(['a', '😀', '%', '_'], 5).filter((pattern) => {
    const simple = new RegExp(`^${pattern.replaceAll('%', '.*').replaceAll('_', '.')}$`, 'u');
    const fast = likePattern(pattern, '\\');
    return texts.some((text) => fast.test(text) !== simple.test(text));
  });
  expect(wrong).toEqual([]);
});

test('the search for a long part agrees with indexOf', () => {
  const texts = allTexts(['ab'.repeat(70), 'aab'.repeat(44)], 4);
  const wrong = texts.filter((part) => texts.some((text) => searchFor(part)(text, 1) !== text.indexOf(part, 1)));
  expect(wrong).toEqual([]);
});
