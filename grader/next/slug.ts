import { decodeEntities } from './markdown';

/**
 * The anchor of a heading, computed as code hosts do, so that links work in the repository and on the site:
 * `Column families` gives `column-families`. Accents are composed, because text from a PDF often has them decomposed.
 */
export function slug(heading: string): string {
  const kept = heading
    .normalize('NFC')
    .trim()
    .toLowerCase()
    .replace(/[^\p{Letter}\p{Mark}\p{Number}\s_-]/gu, '');
  return kept.replace(/\s/g, '-');
}

/** The anchor of the heading that a test names. The name may be a copy of the Markdown, with its entities. */
export function anchorOfName(name: string): string {
  return slug(decodeEntities(name));
}
