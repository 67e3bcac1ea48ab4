import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';

import { decodeText } from '#kit/decode-text';
import { figureMarkdown } from '#tools/figures/figure-files';

import { TABLES } from './containers';
import { kitSections } from './kit/kit-sections';

/** A block of a page: its name, the words after it, and its content. */
const BLOCK = /^::: (\S+)(.*)\n([\s\S]*?)^:::$/gm;

/**
 * Writes the generated tables into a page's Markdown, so that they can be read in an editor and on a Git host. The site
 * does not use these copies; see `withoutTables`.
 */
export function withTables(page: string): string {
  return page.replace(BLOCK, (block: string, name: string, words: string) => {
    const copy = generated(name, words.trim().split(/\s+/));
    return copy === undefined ? block : `::: ${name}${words}\n\n${copy}\n\n:::`;
  });
}

function generated(name: string, words: readonly string[]): string | undefined {
  // The sections of the kit have headings and links, so the site renders their copy like any other Markdown.
  if (name === 'kit') return kitSections(words);
  if (name === 'simulation') return figureMarkdown(words);
  const table = TABLES[name];
  return table && markdownTable(table(words));
}

/** Removes the copies of the generated tables from a page. Line numbers are preserved. */
export function withoutTables(page: string): string {
  return page.replace(BLOCK, (block: string, name: string, words: string, content: string) =>
    name in TABLES || name === 'simulation' ? `::: ${name}${words}\n${content.replace(/.+/g, '')}:::` : block,
  );
}

/** Keeps only what people have written. */
export function withoutGeneratedBlocks(page: string): string {
  return withoutTables(page).replace(BLOCK, (block: string, name: string) => (name === 'kit' ? '' : block));
}

/** Regenerates the tables in the pages' Markdown files. */
export function updateTables(root: string, files: readonly string[]): void {
  for (const file of files) {
    const path = join(root, file);
    const before = decodeText(readFileSync(path));
    const after = withTables(before);
    if (after !== before) writeFileSync(path, after);
  }
}

/** @param html a table of `htmlTable` */
function markdownTable(html: string): string {
  const rows = [...html.matchAll(/<tr>(.*?)<\/tr>/g)].map(([, row]) =>
    [...row!.matchAll(/<t[dh][^>]*>(.*?)<\/t[dh]>/g)].map(([, cell]) => markdownOf(cell!)),
  );
  const [head, ...others] = rows.map((cells) => `| ${cells.join(' | ')} |`);
  return [head, `|${' --- |'.repeat(rows[0]!.length)}`, ...others].join('\n');
}

/** Converts an HTML cell to Markdown. Entities such as `&lt;` also work in Markdown, except in code. */
function markdownOf(cell: string): string {
  return cell
    .replace(/<code>(.*?)<\/code>/g, (_, code: string) => `\`${plain(code)}\``)
    .replace(
      /<a href="([^"]*)">(.*?)<\/a>/g,
      (_, address: string, text: string) => `[${text}](${address.replace('.html', '.md')})`,
    )
    .replaceAll('|', '\\|');
}

function plain(markup: string): string {
  return markup
    .replaceAll('&lt;', '<')
    .replaceAll('&gt;', '>')
    .replaceAll('&quot;', '"')
    .replaceAll('&#39;', "'")
    .replaceAll('&amp;', '&');
}
