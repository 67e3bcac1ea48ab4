import MarkdownIt from 'markdown-it';
import anchor from 'markdown-it-anchor';

import type { PageEdition } from '#cli/docs/edition-page';
import { EDITION } from '#grader/catalogue/course';
import { thisEdition } from '#grader/edition';
import { slug } from '#grader/next/slug';
import type { Markdown } from '#teach/markdown/markdown-types';
import { addSiteLook } from '#teach/markdown/site-look';

import { type Generators, UNCACHED } from './cache/generators';
import { addContainers } from './containers';
import { CODE_THEME, withClasses } from './layout/code-colors';

/** The languages of code blocks. Any other language fails the build. */
export const LANGUAGES = ['ts', 'js', 'json', 'console', 'xml', 'diff', 'proto', 'sql', 'yaml', 'text'] as const;

/** A plugin of markdown-it that highlights code. */
export type Highlighter = (markdown: Markdown) => void;

/** Highlights code in the colours of the editor: TypeScript with the editor's parser, other languages with shiki. */
export async function codeHighlighter(generators: Generators): Promise<Highlighter> {
  // Only highlighting needs this large package, so it is loaded late.
  const { default: shiki } = await import('@shikijs/markdown-it');
  // With a time limit, shiki leaves the rest of a line without colours on a busy machine. The plugin passes the option
  // on, although its type does not have it.
  const unlimited = { tokenizeTimeLimit: 0 };
  const plugin = await shiki({
    ...unlimited,
    theme: CODE_THEME,
    langs: ['json', 'xml', 'diff', 'proto', 'sql', 'yaml'],
  });
  return (markdown) => {
    (plugin as unknown as Highlighter)(markdown);
    const withShiki = markdown.options.highlight!;
    markdown.options.highlight = (code, language, attributes) =>
      language === 'ts' || language === 'js'
        ? generators('layout/highlight-typescript').highlightTypeScript(code)
        : withClasses(withShiki(code, language, attributes));
  };
}

/** The Markdown of the course's pages. Raw HTML is shown as text, except for the markers of `marked-blocks.ts`. */
export function makeMarkdown(
  highlight: Highlighter,
  edition: PageEdition = thisEdition(EDITION),
  generators = UNCACHED,
): Markdown {
  const markdown = new MarkdownIt({ html: false });
  const permalink = anchor.permalink.headerLink({ safariReaderFix: true });
  // The cast is needed because markdown-it and markdown-it-anchor declare different types for the same tokens.
  (markdown.use as (plugin: unknown, options: unknown) => void)(anchor, { slugify: slug, permalink, tabIndex: false });
  addContainers(markdown, edition, generators);
  addSiteLook(markdown);
  highlight(markdown);
  return markdown;
}
