/**
 * Finds the headings and the `<details>` blocks of a Markdown page. The edition for students has no Markdown parser, so
 * this file follows the rules of CommonMark for them. The rendered page of an own lab takes its anchors from here.
 */
import { slug } from './slug';

export interface OutlineHeading {
  readonly level: number;
  /** Its Markdown, without the marks that make it a heading. */
  readonly source: string;
  /** What a reader sees. */
  readonly text: string;
  readonly anchor: string;
  /** The indexes of its first line, and of the line after it. */
  readonly begin: number;
  readonly end: number;
}

/** The marks of the block quotes and list items in which a line begins. */
const CONTAINERS = /^(?: {0,3}(?:> ?|(?:[-+*]|\d+[.)]) +))*/;
const ATX_HEADING = /^ {0,3}(#{1,6})(?:[ \t]+(.*?))??(?:[ \t]+#+)?[ \t]*$/;
const UNDERLINE = /^ {0,3}(?:=+|-+)[ \t]*$/;
/** A line that is no part of a paragraph: a rule, a table's row, or a tag of `<details>`. */
const OTHER_BLOCK = /^ {0,3}(?:(?:[-*_][ \t]*){3,}$|\||<\/?(?:details|summary)\b)/i;

export function headingsOf(page: string): readonly OutlineHeading[] {
  const headings: OutlineHeading[] = [];
  const add = (level: number, source: string, begin: number, end: number): void => {
    const text = visibleHeading(source);
    headings.push({ level, source, text, anchor: newAnchor(text, headings), begin, end });
  };
  const lines = withoutCodeBlocks(page).split(/\r?\n/);
  // The first line of the current paragraph, and whether it is outside of all quotes and lists.
  let paragraph: { readonly begin: number; readonly isTop: boolean } | undefined;
  for (const [i, line] of lines.entries()) {
    const inner = line.replace(CONTAINERS, '');
    const [, marks, source = ''] = ATX_HEADING.exec(inner) ?? [];
    const isUnderline = paragraph?.isTop === true && UNDERLINE.test(line);
    if (isUnderline) {
      const text = lines.slice(paragraph!.begin, i).map((each) => each.trim());
      add(line.includes('=') ? 1 : 2, text.join(' '), paragraph!.begin, i + 1);
    } else if (marks !== undefined) add(marks.length, source, i, i + 1);
    if (isUnderline || marks !== undefined || inner.trim() === '' || OTHER_BLOCK.test(line)) paragraph = undefined;
    else if (inner !== line) paragraph = { begin: i, isTop: false };
    else if (!/^(?: {4}|\t)/.test(line)) paragraph ??= { begin: i, isTop: true };
  }
  return headings;
}

/** The anchor of a heading that follows others. A repeated heading gets a number: `example`, `example-1`. */
export function newAnchor(text: string, earlier: readonly { readonly anchor: string }[]): string {
  const base = slug(text) || 'section';
  let anchor = base;
  for (let i = 1; earlier.some((heading) => heading.anchor === anchor); i++) anchor = `${base}-${i}`;
  return anchor;
}

const CODE_SPAN = /(?<![`\\])(`+)(?!`)(.+?)(?<!`)\1(?!`)/g;
const INLINE_TAG = /<\/?(?:a|b|br|code|del|em|i|img|ins|kbd|mark|s|samp|small|span|strong|sub|sup|u|var)\b[^>]*>/gi;
const ENTITIES: Readonly<Record<string, string>> = { amp: '&', lt: '<', gt: '>', quot: '"', nbsp: ' ' };

function visibleHeading(source: string): string {
  // Code and escaped characters are set aside, so that the other patterns do not see them.
  const literals: string[] = [];
  const setAside = (text: string): string => `\uE000${literals.push(text) - 1}\uE000`;
  return source
    .replace(CODE_SPAN, (_, __, code: string) => setAside(code.replace(/^ (.*) $/, '$1')))
    .replace(/\\([!-/:-@[-`{-~])/g, (_, character: string) => setAside(character))
    .replace(/!\[[^\]]*\]\([^)]*\)/g, '')
    .replace(/\[([^\]]*)\](?:\((?:[^()]|\([^()]*\))*\)|\[[^\]]*\])/g, '$1')
    .replace(INLINE_TAG, '')
    .replace(/(\*{1,3}|~~)(\S(?:.*?\S)?)\1/g, '$2')
    .replace(/(?<![\p{L}\p{N}])(_{1,3})(\S(?:.*?\S)??)\1(?![\p{L}\p{N}])/gu, '$2')
    .replace(/&(#?\w+);/g, (_, name: string) => (Object.hasOwn(ENTITIES, name) ? ENTITIES[name]! : ''))
    .replace(/\uE000(\d+)\uE000/g, (_, i: string) => literals[Number(i)]!)
    .trim();
}

/** A `<details>` block that is in no other one. */
export interface DetailsBlock {
  /** The offsets of its first character, and of the character after it. */
  readonly begin: number;
  readonly end: number;
}

/** @param opening only the blocks whose first tag matches, also if they are inside of other blocks */
export function detailsOf(page: string, opening: RegExp = /^/): readonly DetailsBlock[] {
  const blocks: DetailsBlock[] = [];
  let [begin, depth] = [0, 0];
  const text = withoutCodeBlocks(page).replace(CODE_SPAN, blank);
  for (const { 0: tag, index } of text.matchAll(/<\/?details\b[^>]*>/gi)) {
    if (tag.startsWith('</')) {
      if (depth > 0 && --depth === 0) blocks.push({ begin, end: index + tag.length });
    } else if (depth > 0) depth++;
    else if (opening.test(tag)) [begin, depth] = [index, 1];
  }
  return blocks;
}

/** Replaces fenced code, comments that begin a line, and a byte order mark with spaces. All offsets stay the same. */
function withoutCodeBlocks(page: string): string {
  let closing: RegExp | undefined;
  const lines = page.replace(/^\uFEFF/, ' ').split('\n');
  const kept = lines.map((line) => {
    const inner = line.replace(CONTAINERS, '').trim();
    if (closing !== undefined) {
      if (closing.test(line)) closing = undefined;
      return blank(line);
    }
    const [fence] = /^(?:`{3,}(?=[^`]*$)|~{3,})/.exec(inner) ?? [];
    if (fence !== undefined) closing = new RegExp(`^[\\s>]*${fence}+\\s*$`);
    else if (inner.startsWith('<!--') && !inner.includes('-->')) closing = /-->/;
    return closing === undefined ? line.replace(/^\s*<!--.*?-->\s*$/, blank) : blank(line);
  });
  return kept.join('\n');
}

function blank(text: string): string {
  return ' '.repeat(text.length);
}
