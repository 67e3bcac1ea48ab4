import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { setImmediate } from 'node:timers/promises';

import type { PageEdition } from '#cli/docs/edition-page';
import { type NavigationGroup, navigationOf } from '#cli/docs/navigation';
import { addToSite, checkWritable, writeSite } from '#cli/docs/write-site';
import type { FirstPage } from '#cli/checkout';
import { SIDEBAR_FILE, type SidebarGroup, hasFigure } from '#cli/docs/page-template';
import type { Stubs } from '#cli/pack/stub-texts';
import { EDITION } from '#grader/catalogue/course';
import { thisEdition } from '#grader/edition';
import { PROJECT_ROOT } from '#grader/root';

import { BrokenDocs } from './broken-docs';
import { type Generators, UNCACHED } from './cache/generators';
import { FREE_PLAY_PAGE, figureAssets } from './figures';
import { type Highlighter, codeHighlighter } from './markdown';
import { type Library, readDocuments } from './read-documents';
import { playgroundPage } from './playground/playground-page';
import { pageRenderers } from './render-pages';
import { searchEntries } from './search/search-entries';
import { testResults } from './search/test-results';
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
  readonly edition?: PageEdition;
  /**
   * The texts for the pages of the files of `labs/`. Default: those in `root`, or, in an edition for students, a
   * placeholder for the student's own.
   */
  readonly stubs?: Stubs | undefined;
  /**
   * Makes the files that the page of the playground loads, by their paths in the site. Default: the site has no
   * playground.
   */
  readonly playground?: (library: Library) => Promise<ReadonlyMap<string, string>>;
  /** Default: nothing is cached. */
  readonly generators?: Generators;
  /** A page that is written before all others. Default: none. */
  readonly first?: FirstPage | undefined;
  /** Updates the files of the documents after the first page is written, and tells whether one has changed. */
  readonly updateDocuments?: () => boolean;
  /** Is told each step. */
  readonly progress?: (text: string) => void;
}

/** The parts of a site. Each is made when it is needed. */
interface Site {
  readonly library: Library;
  readonly sidebar: readonly SidebarGroup[];
  readonly pages: ReadonlyMap<string, () => string>;
  readonly playgroundFiles: () => Promise<ReadonlyMap<string, string>>;
}

/**
 * Renders the documents into a site of static pages that needs no server and no other host.
 *
 * @returns the number of pages
 * @throws BrokenDocs for a broken link or anchor, an unknown container, code in an unknown language, or a page that is
 *   missing in the navigation. Nothing is written then, except perhaps the first page.
 */
export async function buildSite(options: BuildOptions): Promise<number> {
  const { output, generators = UNCACHED, first, updateDocuments, progress } = options;
  if (output !== undefined) checkWritable(output);
  progress?.('Reading the pages');
  // Skip highlighting for a check, because no page is written.
  const highlight = options.highlight ?? (output === undefined ? () => undefined : await codeHighlighter(generators));
  let site = await readSite(options, highlight);
  if (output !== undefined && first !== undefined && site.library.problems.length === 0)
    await writeFirstPage(site, output, first, progress);
  progress?.('Making the tables from the code');
  if (updateDocuments?.() === true) site = await readSite(options, highlight);
  const { library } = site;
  const problems = [...library.problems, ...library.furtherProblems()];
  if (problems.length > 0) throw new BrokenDocs(problems);
  const pages = new Map<string, string>();
  for (const [path, render] of site.pages) {
    progress?.(`Rendering the pages: ${pages.size} of ${site.pages.size}`);
    pages.set(path, render());
    // The bundler works in another process meanwhile, and needs answers from this one.
    await setImmediate();
  }
  if (output === undefined) return pages.size;
  progress?.('Making the index of the search');
  const index = generators('search/search-index').searchIndexScript(
    searchEntries(library.published),
    testResults(library),
  );
  const assets = [
    ...(await assetsOf([...pages.values()])),
    ['assets/search-index.js', index] as const,
    [SIDEBAR_FILE, JSON.stringify(site.sidebar)] as const,
  ];
  const playground = await site.playgroundFiles();
  progress?.('Writing the pages');
  // The pages come last, because a browser may already wait for one of them.
  writeSite(output, new Map([...assets, ...playground, ...pages]));
  return pages.size;
}

async function readSite(options: BuildOptions, highlight: Highlighter): Promise<Site> {
  const { root = PROJECT_ROOT, edition = thisEdition(EDITION), generators = UNCACHED, playground, progress } = options;
  const { navigation = navigationOf(edition.kind) } = options;
  const library = await readDocuments({ root, navigation, highlight, edition, generators });
  const sidebar = sidebarOf(library.published, navigation);
  const pages = pageRenderers(library, sidebar, root, edition, options.stubs);
  if (playground === undefined) return { library, sidebar, pages, playgroundFiles: () => Promise.resolve(new Map()) };
  pages.set(PLAYGROUND_PAGE, () => playgroundPage(sidebar));
  let files: Promise<ReadonlyMap<string, string>> | undefined;
  const playgroundFiles = (): Promise<ReadonlyMap<string, string>> => {
    progress?.('Building the playground and the debugger');
    return (files ??= playground(library));
  };
  return { library, sidebar, pages, playgroundFiles };
}

/** The styles and scripts that these pages load. */
async function assetsOf(pages: readonly string[]): Promise<ReadonlyMap<string, string>> {
  return new Map([...siteAssets(), ...(pages.some(hasFigure) ? await figureAssets() : [])]);
}

/**
 * Stands in for a page until it is written. It loads itself again, and so becomes that page. It changes its address
 * each time, because a browser does not scroll to the anchor after a reload.
 */
const PLACEHOLDER = `<!doctype html>
<html lang="en">
<meta charset="utf-8">
<meta name="color-scheme" content="light dark">
<title>In a moment · TypeKV</title>
<main><h1>This page follows in a moment</h1>
<p>If <code>npx typekv docs</code> has ended, run it again.</p></main>
<script>
setTimeout(() => location.replace(location.pathname + (location.search ? '' : '?again') + location.hash), 500);
</script>
</html>
`;

/** Writes one page with all that it loads, and a placeholder for each page that the folder does not have yet. */
async function writeFirstPage(
  site: Site,
  output: string,
  first: FirstPage,
  progress?: (text: string) => void,
): Promise<void> {
  progress?.(`Rendering ${first.page}`);
  const html = site.pages.get(first.page)?.();
  if (html === undefined) return;
  const playground = first.page === PLAYGROUND_PAGE ? await site.playgroundFiles() : [];
  const others = [...site.pages.keys(), ...(site.pages.has(PLAYGROUND_PAGE) ? [FREE_PLAY_PAGE] : [])];
  const placeholders = others
    .filter((path) => !existsSync(join(output, path)))
    .map((path) => [path, PLACEHOLDER] as const);
  addToSite(output, new Map([...placeholders, ...(await assetsOf([html])), ...playground, [first.page, html]]));
  first.ready();
}
