import { NAVIGATION, type NavigationGroup, PACKAGE_NAVIGATION } from '#cli/docs/navigation';
import { checkWritable, writeSite } from '#cli/docs/write-site';
import { type Edition, thisEdition } from '#grader/edition';
import { PROJECT_ROOT } from '#grader/root';

import { BrokenDocs } from './broken-docs';
import { figureAssets, hasFigure } from './figures';
import { type Highlighter, codeHighlighter } from './markdown';
import { redirectPages } from './old-links/redirects';
import { type Library, readDocuments } from './read-documents';
import { playgroundPage } from './playground/playground-page';
import { renderPages } from './render-pages';
import { PLAYGROUND_PAGE, sidebarOf } from './sidebar';
import { siteAssets } from './site-assets';

export interface BuildOptions {
  /** The folder to which the site is written. If it is `undefined`, the pages are only checked. */
  readonly output: string | undefined;
  /** The project whose documents are rendered. Default: this project. */
  readonly root?: string;
  readonly navigation?: readonly NavigationGroup[];
  /** The syntax highlighter. Default: `codeHighlighter`, unless the site is only checked. */
  readonly highlight?: Highlighter;
  /**
   * The edition of TypeKV that the pages describe, such as the one without solutions. Default: the edition that
   * is running.
   */
  readonly edition?: Edition;
  /**
   * Makes the files that the page of the playground loads, by their paths in the site. Default: the site has no
   * playground.
   */
  readonly playground?: (library: Library) => Promise<ReadonlyMap<string, string>>;
}

/**
 * Renders the documents into a site of static pages that needs no server and no other host.
 *
 * @returns the number of pages
 * @throws BrokenDocs for a broken link or anchor, an unknown container, code in an unknown language, or a page that is
 *   missing in the navigation. Nothing is written then.
 */
export async function buildSite(options: BuildOptions): Promise<number> {
  const { output, root = PROJECT_ROOT, edition = thisEdition(), playground } = options;
  const { navigation = edition.isCheckout ? NAVIGATION : PACKAGE_NAVIGATION } = options;
  if (output !== undefined) checkWritable(output);
  // Skip highlighting for a check, because no page is written.
  const highlight = options.highlight ?? (output === undefined ? () => undefined : await codeHighlighter());
  const library = await readDocuments({ root, navigation, highlight, edition });
  if (library.problems.length > 0) throw new BrokenDocs(library.problems);
  const sidebar = sidebarOf(library.published, navigation);
  const pages = renderPages(library, sidebar, root, edition);
  if (playground !== undefined) pages.set(PLAYGROUND_PAGE, playgroundPage(sidebar));
  if (output === undefined) return pages.size;
  const figures = [...pages.values()].some(hasFigure) ? await figureAssets() : [];
  const loaded = playground === undefined ? [] : await playground(library);
  const redirects = redirectPages(library.moves);
  writeSite(output, new Map([...pages, ...redirects, ...siteAssets(library.published), ...figures, ...loaded]));
  return pages.size;
}
