/** Reduces Markdown to a flat list of blocks, with the text that a reader of the rendered page sees. */
import type MarkdownIt from 'markdown-it';

import { visibleText } from '#kit/visible-text';

import { HTML_MARKUP, HTML_TAGS, decodeEntities, parseMarkdown } from './markdown';

type Token = MarkdownIt.Token;

/** A `<details>` block. */
export interface Details {
  readonly summary: string;
  readonly isAnswer: boolean;
}

export interface Block {
  /** An `item` is a paragraph in a list. A `row` names its columns, because a table is often wider than a terminal. */
  readonly kind: 'heading' | 'paragraph' | 'item' | 'row' | 'code';
  /** Only code has more than one line. */
  readonly text: string;
  /** The indentation and the marker of an item or a row: `- `, `   2. `. */
  readonly prefix: string;
  /** The level of a heading, and the index of its first line. */
  readonly heading?: { readonly level: number; readonly begin: number };
  /** The inline code. */
  readonly code: readonly string[];
  /** The addresses of the links, and the text after the last one. */
  readonly links: readonly string[];
  readonly afterLinks: string;
  /** The `<details>` blocks that enclose it, the outermost first. */
  readonly details: readonly Details[];
}

export function blocksOf(markdown: string): readonly Block[] {
  const reader = new BlockReader();
  for (const token of parseMarkdown(markdown)) reader.read(token);
  return reader.blocks;
}

/** Puts each paragraph, list item and table row on a line of its own. Code blocks keep their lines. */
export function plainText(blocks: readonly Block[]): string {
  return blocks.map(({ prefix, text }) => prefix + text).join('\n');
}

/** The tags that separate words. */
const BREAKS = /^(?:br|p|div|li|d[dt]|t[dh])$/;

class BlockReader {
  readonly blocks: Block[] = [];
  /** The inline content of the block that is being read. */
  private content = { text: '', code: [] as string[], links: [] as string[], linksEnd: 0 };
  private heading: Block['heading'];
  private readonly details: { summary: string; isAnswer: boolean }[] = [];
  private isInSummary = false;
  /** The next number of each open list; `undefined` for a list with bullets. */
  private readonly numbers: (number | undefined)[] = [];
  /** The marker of each open item. It becomes spaces after the first block of the item. */
  private markers: string[] = [];
  private table: { columns?: readonly string[]; cells: string[] } | undefined;

  read(token: Token): void {
    const { type, content } = token;
    if (type === 'heading_open') this.heading = { level: Number(token.tag.slice(1)), begin: token.map![0] };
    else if (type === 'bullet_list_open') this.numbers.push(undefined);
    else if (type === 'ordered_list_open') this.numbers.push(Number(token.attrGet('start') ?? 1));
    else if (type === 'bullet_list_close' || type === 'ordered_list_close') this.numbers.pop();
    else if (type === 'list_item_open') this.openItem();
    else if (type === 'list_item_close') this.markers.pop();
    else if (type === 'table_open') this.table = { cells: [] };
    else if (type === 'table_close') this.table = undefined;
    else if (type === 'tr_close') this.endRow();
    else if (type === 'fence' || type === 'code_block') this.add('code', content.trimEnd(), '');
    else if (type === 'inline' || type === 'html_block') {
      for (const child of token.children ?? [token]) this.readInline(child);
      if (this.table === undefined) this.endParagraph();
      else this.table.cells.push(this.takeText());
    }
  }

  private openItem(): void {
    const number = this.numbers.pop();
    this.numbers.push(number === undefined ? undefined : number + 1);
    this.markers.push(number === undefined ? '- ' : `${number}. `);
  }

  private readInline(token: Token): void {
    const { type, content } = token;
    if (type === 'text' || type === 'code_inline') this.write(content);
    if (type === 'code_inline') this.content.code.push(content);
    if (type === 'softbreak' || type === 'hardbreak') this.write(' ');
    if (type === 'link_open') this.content.links.push(linkAddress(token));
    if (type === 'link_close') this.content.linksEnd = this.content.text.length;
    if (type === 'html_inline' || type === 'html_block') this.readHtml(content.replace(/\s+/g, ' '));
  }

  private readHtml(html: string): void {
    let at = 0;
    for (const { 0: markup, 1: slash, 2: tag = '', 3: attributes = '', index } of html.matchAll(HTML_MARKUP)) {
      this.write(decodeEntities(html.slice(at, index)));
      at = index + markup.length;
      if (HTML_TAGS.has(tag.toLowerCase())) this.readTag(tag.toLowerCase(), slash === '', attributes);
      else if (!markup.startsWith('<!--')) this.write(markup);
    }
    this.write(decodeEntities(html.slice(at)));
  }

  private readTag(name: string, isOpening: boolean, attributes: string): void {
    if (BREAKS.test(name)) this.write(' ');
    if (name !== 'summary' && name !== 'details') return;
    this.endParagraph();
    this.isInSummary = name === 'summary' && isOpening && this.details.length > 0;
    if (name === 'summary') return;
    if (isOpening) this.details.push({ summary: '', isAnswer: /\bclass=["']?answer\b/.test(attributes) });
    else this.details.pop();
  }

  private write(text: string): void {
    if (this.isInSummary) this.details.at(-1)!.summary += text;
    else this.content.text += text;
  }

  private takeText(): string {
    const { text } = this.content;
    this.content.text = '';
    return text.trim();
  }

  private endParagraph(): void {
    const kind = this.heading ? 'heading' : this.markers.length > 0 ? 'item' : 'paragraph';
    this.add(kind, this.content.text.trim().normalize('NFC'), this.markers.join(''));
  }

  private endRow(): void {
    const { columns, cells } = this.table!;
    this.table = { columns: columns ?? cells, cells: [] };
    if (columns === undefined) return;
    const labelled = cells.map((cell, i) => (cell && columns[i] ? `${columns[i]}: ${cell}` : cell));
    this.add('row', labelled.filter(Boolean).join('; '), '- ');
  }

  private add(kind: Block['kind'], text: string, prefix: string): void {
    const { heading, content } = this;
    const { code, links } = content;
    this.content = { text: '', code: [], links: [], linksEnd: 0 };
    this.heading = undefined;
    if (text === '' && heading === undefined) return;
    const afterLinks = content.text.slice(content.linksEnd).trimEnd().normalize('NFC');
    const details = [...this.details];
    // Titles, headings and hints reach a terminal in many places.
    this.blocks.push({
      kind,
      text: visibleText(text),
      prefix,
      code,
      links,
      afterLinks,
      details,
      ...(heading && { heading }),
    });
    this.markers = this.markers.map((marker) => ' '.repeat(marker.length));
  }
}

/** The parser encodes the characters outside of ASCII in an address, but anchors have them as they are. */
function linkAddress(link: Token): string {
  const address = String(link.attrGet('href'));
  try {
    return decodeURI(address).normalize('NFC');
  } catch {
    return address;
  }
}
