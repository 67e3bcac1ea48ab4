/**
 * The reading list for a failure: the section of the lab page, and any references, as in
 * `docs/lab2b.md#reads; Ongaro (2014), section 6.4`.
 */
export function whatToRead({ docs, references }: { readonly docs: string; readonly references: string }): string {
  return references === '' ? docs : `${docs}; ${references}`;
}
