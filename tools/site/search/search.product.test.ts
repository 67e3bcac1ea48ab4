/** Goal: an ordinary word leads to the right section. Method: search the index of our pages as the site does. */
import { runInNewContext } from 'node:vm';

import MiniSearch, { type AsPlainObject, type Options } from 'minisearch';

import { readOurPages } from '#tools/site/playground/testing/our-pages';

import { searchEntries } from './search-entries';
import { searchIndexScript } from './search-index';

let search: MiniSearch;

beforeAll(async () => {
  const script = searchIndexScript(searchEntries((await readOurPages()).published));
  const { index, options } = runInNewContext(script, { window: {} }) as { index: AsPlainObject; options: Options };
  search = MiniSearch.loadJS(index, options);
});

test.each([
  ['install', 'start.html'],
  ['submit', 'start.html'],
  ['plagiarism', 'instructors.html'],
])('the first result for "%s" is in %s', (word, page) => {
  const results = search.search(word, { boostDocument: (_id, _term, fields) => fields!['weight'] as number });
  expect((results[0]!['address'] as string).split('#')[0]).toBe(page);
});
