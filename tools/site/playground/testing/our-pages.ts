import { NAVIGATION } from '#cli/docs/navigation';
import { EDITION } from '#grader/catalogue/course';
import { thisEdition } from '#grader/edition';
import { PROJECT_ROOT } from '#grader/root';
import { highlightTypeScript } from '#tools/site/layout/highlight-typescript';
import type { Highlighter } from '#tools/site/markdown';
import { type Library, readDocuments } from '#tools/site/read-documents';

/** Gives code blocks the markup that they have in the site, without shiki, which jest cannot load. */
const highlight: Highlighter = ({ options }) => void (options.highlight = highlightTypeScript);

/** Parses the pages of this checkout. */
export function readOurPages(): Promise<Library> {
  return readDocuments({ root: PROJECT_ROOT, navigation: NAVIGATION, highlight, edition: thisEdition(EDITION) });
}
