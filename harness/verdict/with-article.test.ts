import { withArticle } from './with-article';

test('a noun that begins with a vowel gets "an"', () => {
  expect([withArticle('vote'), withArticle('Error'), withArticle('addition', 'A')]).toEqual([
    'a vote',
    'an Error',
    'An addition',
  ]);
});
