/**
 * Highlights TypeScript with the parser of the playground's editor. A site has pages for 40,000 lines of source, which
 * would take shiki more time than all the rest of the build.
 */
import { typescriptLanguage } from '@codemirror/lang-javascript';
import { highlightCode, tagHighlighter } from '@lezer/highlight';

import { CODE_KINDS } from '#browser/playground/page/code-kinds';
import { escapeMarkup } from '#harness/report/story/html/escape';

const CLASSES = tagHighlighter(CODE_KINDS.map(({ kind, tags }) => ({ tag: tags, class: `code-${kind}` })));

/** The markup has the same form as that of shiki after `withClasses`. JavaScript is highlighted in the same way. */
export function highlightTypeScript(block: string): string {
  const code = block.replace(/\n$/, '');
  let html = '';
  const addText = (text: string, className: string): void => {
    const escaped = escapeMarkup(text);
    html += className === '' ? escaped : `<span class="${className}">${escaped}</span>`;
  };
  const addLineBreak = (): void => {
    html += '</span>\n<span class="line">';
  };
  highlightCode(code, typescriptLanguage.parser.parse(code), CLASSES, addText, addLineBreak);
  return `<pre tabindex="0"><code><span class="line">${html}</span></code></pre>`;
}
