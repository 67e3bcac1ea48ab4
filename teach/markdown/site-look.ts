import { escapeMarkup } from '#harness/report/story/html/escape';

import { addCopyButtons } from './code-blocks';
import type { Markdown } from './markdown-types';

/** Renders tables and code with the markup that the site's style sheets expect. */
export function addSiteLook(markdown: Markdown): void {
  scrollWideTables(markdown);
  keepShortCodeOnOneLine(markdown);
  addCopyButtons(markdown);
  hideTopicsOfHints(markdown);
}

/** The words after the links of `About: [Requests](#requests): ReaderClosed.` are for the grader, not for readers. */
function hideTopicsOfHints(markdown: Markdown): void {
  markdown.core.ruler.before('inline', 'topics of hints', ({ tokens }) => {
    for (const token of tokens)
      if (token.type === 'inline') token.content = token.content.replace(/^(About: .*\]\([^)]*\)):\s.*\.$/s, '$1.');
  });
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
