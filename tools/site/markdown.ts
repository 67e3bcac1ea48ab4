import { createHash } from 'node:crypto';
import { existsSync, readFileSync, renameSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';

import MarkdownIt from 'markdown-it';

import { cacheFolder, unfinishedName } from '#grader/cache-folder';
import { thisEdition } from '#grader/edition';
import { slug } from '#grader/next/slug';
import { PROJECT_ROOT } from '#grader/root';
import { escapeMarkup } from '#harness/story/html/escape';
import { decodeText } from '#kit/decode-text';

import { addContainers } from './containers';
import { addCopyButtons } from './layout/code-blocks';
import { CODE_THEME, withClasses } from './layout/code-colors';
import type { Markdown } from './markdown-types';

/** The languages of code blocks. Any other language fails the build. */
export const LANGUAGES = ['ts', 'js', 'json', 'console', 'xml', 'diff', 'proto', 'sql', 'yaml', 'text'] as const;

/** A plugin of markdown-it that highlights code. */
export type Highlighter = (markdown: Markdown) => void;

/** Highlights code with shiki, in the colours of the editor. */
export async function shikiHighlighter(): Promise<Highlighter> {
  // An ESM-only package. CommonJS can import it only this way.
  const { default: shiki } = await import('@shikijs/markdown-it');
  const langs = LANGUAGES.filter((name) => name !== 'text' && name !== 'console');
  const plugin = await shiki({ theme: CODE_THEME, langs });
  return (markdown) => {
    (plugin as unknown as Highlighter)(markdown);
    cacheHighlighting(markdown);
  };
}

/** Keeps highlighted code in `.cache/highlighted`, because highlighting takes most of the time of a build. */
function cacheHighlighting({ options }: Markdown): void {
  const highlight = options.highlight!;
  const folder = cacheFolder('highlighted');
  // The result also depends on the options and the theme, and on the versions of shiki and its grammars.
  const settings = createHash('sha256')
    .update(readFileSync(__filename))
    .update(readFileSync(join(__dirname, 'layout', 'code-colors.ts')))
    .update(readFileSync(join(PROJECT_ROOT, 'package-lock.json')));
  options.highlight = (...block) => {
    const name = settings.copy().update(JSON.stringify(block)).digest('hex');
    if (existsSync(join(folder, name))) return decodeText(readFileSync(join(folder, name)));
    const html = withClasses(highlight(...block));
    const unfinished = join(folder, unfinishedName(name));
    writeFileSync(unfinished, html);
    renameSync(unfinished, join(folder, name));
    return html;
  };
}

/** The Markdown of the course's pages. Raw HTML is shown as text; pages use containers instead. */
export async function makeMarkdown(highlight: Highlighter, edition = thisEdition()): Promise<Markdown> {
  // Use a dynamic import, because the package's type declarations describe an ES module.
  const { default: anchor } = await import('markdown-it-anchor');
  const markdown = new MarkdownIt({ html: false });
  const permalink = anchor.permalink.headerLink({ safariReaderFix: true });
  // The cast is needed because markdown-it and markdown-it-anchor declare different types for the same tokens.
  (markdown.use as (plugin: unknown, options: unknown) => void)(anchor, { slugify: slug, permalink, tabIndex: false });
  addContainers(markdown, edition);
  scrollWideTables(markdown);
  keepShortCodeOnOneLine(markdown);
  addCopyButtons(markdown);
  highlight(markdown);
  return markdown;
}

/** A table that is wider than the screen can be scrolled separately, also with the keyboard. */
function scrollWideTables(markdown: Markdown): void {
  markdown.renderer.rules['table_open'] = () =>
    '<div class="table" tabindex="0" role="region" aria-label="Table"><table>\n';
  markdown.renderer.rules['table_close'] = () => '</table></div>\n';
}

/** The maximum number of characters of code that is kept on one line. */
const SHORT_CODE = 24;

/** Keeps short inline code on one line. Otherwise a browser would break a line within `--seed`. */
function keepShortCodeOnOneLine(markdown: Markdown): void {
  markdown.renderer.rules['code_inline'] = (tokens, index) => {
    const { content } = tokens[index]!;
    return `<code${content.length <= SHORT_CODE ? ' class="whole"' : ''}>${escapeMarkup(content)}</code>`;
  };
}
