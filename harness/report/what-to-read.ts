/** Results and reports identify a section of a page by its path in TypeKV: `docs/lab1.md#durability`. */
export const PAGE_PATH = /(?<![\w/])docs\/([\w-]+)\.md/g;

/**
 * Replaces the paths of pages in a text with the commands that open them: `npx typekv docs lab1#durability`. A
 * student's project has no folder `docs/`, and a file that we write may be read there even if a checkout wrote it.
 */
export function withDocsCommands(text: string): string {
  return text.replaceAll(PAGE_PATH, 'npx typekv docs $1');
}

/** The address of a section, relative to the site: `lab1.html#durability`. */
export function siteAddress(docs: string): string {
  return docs.replaceAll(PAGE_PATH, '$1.html');
}

/**
 * The reading list for a failure: the section of the lab page, and any references, as in
 * `npx typekv docs lab2b#reads; Ongaro (2014), section 6.4`.
 */
export function whatToRead({ docs, references }: { readonly docs: string; readonly references: string }): string {
  const command = withDocsCommands(docs);
  return references === '' ? command : `${command}; ${references}`;
}
