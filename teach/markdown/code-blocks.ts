import { renderAlternatives } from '#cli/docs/edition-page';
import { escapeMarkup } from '#harness/report/story/html/escape';
import { commandLine, copyButton } from '#harness/theme/copy-button';

import type { Markdown } from './markdown-types';

/** A command of a `console` block: the text after `$ `. It continues after a backslash, and from `do` to `done`. */
const COMMAND = /^\$ (.*; do\n[^]*?^ *done\b.*|(?:.*\\\n)*.*)\n/m;

/**
 * Gives each command and each block of code a button that copies it. A `text` block is an output or a diagram, so it
 * has none.
 */
export function addCopyButtons({ renderer }: Markdown): void {
  const plain = renderer.rules['fence']!;
  renderer.rules['fence'] = (tokens, index, ...rest) => {
    const { info, content } = tokens[index]!;
    const [language] = info.trim().split(/\s/);
    if (language === 'console') return terminal(content);
    const button = language === 'text' ? '' : copyButton('code');
    return `<div class="code-block">${plain(tokens, index, ...rest).trimEnd()}${button}</div>\n`;
  };
}

function terminal(session: string): string {
  // `split` puts the matches of the pattern's group at the odd indexes.
  const rows = session.split(COMMAND).map((text, i) => {
    if (i % 2 === 1) return renderAlternatives(text, (command) => commandLine(escapeMarkup(command)));
    return text.trim() === '' ? '' : `<pre tabindex="0"><samp>${escapeMarkup(text.trimEnd())}</samp></pre>`;
  });
  return `<div class="terminal dark-theme">${rows.join('')}</div>\n`;
}
