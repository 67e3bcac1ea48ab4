import { existsSync } from 'node:fs';
import { join } from 'node:path';

import { type PageEdition, pageFor } from '#cli/docs/edition-page';
import { CHECKED_ONLY, type NavigationGroup } from '#cli/docs/navigation';
import { readUserText } from '#grader/user-text';
import { treeFiles } from '#server/system/list-files';
import type { Markdown } from '#teach/markdown/markdown-types';

import { type Document, parseDocument } from './document';
import type { Problem } from './broken-docs';
import { type Generators, UNCACHED } from './cache/generators';
import { checkBlocks, checkInterfaces } from './check-blocks';
import { checkExcerpts } from './check-excerpts';
import { resolveLinks } from './links';
import { type Highlighter, makeMarkdown } from './markdown';

/** All input from which the pages are rendered. */
export interface Library {
  readonly markdown: Markdown;
  readonly generators: Generators;
  /** The documents that get a page, in the order of the navigation. */
  readonly published: readonly Document[];
  /** Source files that the documents link to. */
  readonly sources: readonly string[];
  /** The problems that are found quickly. */
  readonly problems: readonly Problem[];
  /** Finds the remaining problems. */
  furtherProblems(): readonly Problem[];
}

export interface ReadOptions {
  readonly root: string;
  readonly navigation: readonly NavigationGroup[];
  readonly highlight: Highlighter;
  readonly edition: PageEdition;
  readonly generators?: Generators;
}

export async function readDocuments(options: ReadOptions): Promise<Library> {
  const { root, navigation, highlight, edition, generators = UNCACHED } = options;
  const markdown = makeMarkdown(highlight, edition, generators);
  const found = findDocuments(root, navigation, edition);
  const alsoChecked = CHECKED_ONLY.filter((file) => edition.kind === 'checkout' && existsSync(join(root, file)));
  const read = (file: string): Document =>
    parseDocument(markdown, file, pageFor(edition, readUserText(join(root, file), file)));
  const published = found.published.map(read);
  const all = [...published, ...alsoChecked.map(read)];
  const documents = new Map(all.map((document) => [document.file, document]));
  const links = all.map((document) => resolveLinks(document, { root, documents, published: new Set(found.published) }));
  return {
    markdown,
    generators,
    published,
    sources: [...new Set(links.flatMap(({ sources }) => sources))].sort(),
    problems: [
      ...found.problems,
      ...all.flatMap(checkBlocks),
      ...all.flatMap((document) => checkExcerpts(document, root)),
      ...links.flatMap(({ problems }) => problems),
    ],
    furtherProblems: () => all.flatMap((document) => checkInterfaces(document, generators)),
  };
}

interface FoundDocuments {
  /** The documents that get a page, in the order of the navigation. */
  readonly published: readonly string[];
  readonly problems: readonly Problem[];
}

/**
 * Finds the files that the navigation lists. It reports a missing file as a problem, and in a checkout also a page that
 * the navigation omits.
 */
function findDocuments(root: string, navigation: readonly NavigationGroup[], { kind }: PageEdition): FoundDocuments {
  const named = navigation.flatMap(({ files }) => files);
  const missing = named.filter((file) => !existsSync(join(root, file)));
  const forgotten = treeFiles(root, 'docs').filter(
    (file) => kind === 'checkout' && file.endsWith('.md') && !named.includes(file),
  );
  const problem = (file: string, message: string): Problem => ({ file, line: 1, message });
  return {
    published: named.filter((file) => !missing.includes(file)),
    problems: [
      ...missing.map((file) =>
        problem(file, 'this file does not exist, but it is in the navigation (cli/docs/navigation.ts)'),
      ),
      ...forgotten.map((file) => problem(file, 'this page is not in the navigation: add it to cli/docs/navigation.ts')),
    ],
  };
}
