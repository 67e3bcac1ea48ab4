import MiniSearch from 'minisearch';

import { searchExcerpt } from '#cli/docs/lab-pages';

/** A section of a page: one result of the search. */
export interface SearchEntry {
  readonly id: number;
  /** The path of the page from the site's root, with the section's anchor. */
  readonly address: string;
  readonly page: string;
  readonly section: string;
  readonly text: string;
  /** The terms that this section introduces to the course. */
  readonly terms: string;
  /** The factor by which the section's score is multiplied. */
  readonly weight: number;
}

/** What the search shows for each graded test, by the test's id, in the order of the course. */
export type TestResults = Readonly<
  Record<string, Pick<SearchEntry, 'address' | 'page' | 'section'> & { readonly excerpt: string }>
>;

/** The options of the index. The page's script loads the index with the same options. */
const SEARCH_OPTIONS = {
  fields: ['section', 'page', 'terms', 'text'],
  storeFields: ['address', 'page', 'section', 'excerpt', 'weight'],
  searchOptions: { prefix: true, fuzzy: 0.15, boost: { section: 3, terms: 3, page: 1.5 } },
};

/** The index as a script. A page that was opened from disk may run scripts, but not fetch data. */
export function searchIndexScript(entries: readonly SearchEntry[], tests: TestResults): string {
  const index = new MiniSearch<SearchEntry>({
    ...SEARCH_OPTIONS,
    extractField: (entry, field) => fieldOf(entry, field),
  });
  index.addAll(entries);
  const data = { options: SEARCH_OPTIONS, index: index.toJSON(), tests };
  return `window.TYPEKV_SEARCH = ${JSON.stringify(data)};\n`;
}

function fieldOf(entry: SearchEntry, field: string): string | number {
  // The last digits of a computed weight differ between versions of Node, and the pages must not.
  if (field === 'weight') return Number(entry.weight.toPrecision(6));
  if (field !== 'excerpt') return entry[field as keyof SearchEntry];
  return searchExcerpt(entry.text);
}
