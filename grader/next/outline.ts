/** Finds the sections and the `<details>` blocks of a page. The rendered page of an own lab has the same anchors. */
import { parseMarkdown } from './markdown';
import { type Block, blocksOf } from './markdown-blocks';
import { slug } from './slug';

export interface Section {
  readonly level: number;
  /** What a reader sees. */
  readonly text: string;
  readonly anchor: string;
  /** The index of its first line. */
  readonly begin: number;
  /** The inline code of the heading. */
  readonly code: readonly string[];
  /** The blocks up to the next heading of any level. */
  readonly blocks: readonly Block[];
}

const parsedPages = new Map<string, readonly Section[]>();

export function sectionsOf(page: string): readonly Section[] {
  const known = parsedPages.get(page);
  if (known !== undefined) return known;
  const sections: (Section & { blocks: Block[] })[] = [];
  for (const block of blocksOf(page)) {
    const { heading, text, code } = block;
    if (heading === undefined) sections.at(-1)?.blocks.push(block);
    else sections.push({ ...heading, text, code, anchor: newAnchor(text, sections), blocks: [] });
  }
  parsedPages.set(page, sections);
  return sections;
}

/** Whether a heading begins a task: `## Task 1: …` in a lesson. The page of an own lab may also have `### Task …`. */
export function isTaskHeading({ level, text }: Pick<Section, 'level' | 'text'>): boolean {
  return level === 2 ? /^Task \d/.test(text) : level === 3 && text.startsWith('Task ');
}

/** The blocks of a section and of the following ones, up to the next heading of the level `level` or above. */
export function blocksBelow(page: string, section: Section, level = section.level): readonly Block[] {
  const sections = sectionsOf(page);
  const begin = sections.indexOf(section);
  const end = sections.findIndex((each, i) => i > begin && each.level <= level);
  return sections.slice(begin, end < 0 ? undefined : end).flatMap(({ blocks }) => blocks);
}

/** The anchor of a heading that follows others. A repeated heading gets a number: `example`, `example-1`. */
export function newAnchor(text: string, earlier: readonly { readonly anchor: string }[]): string {
  const base = slug(text) || 'section';
  let anchor = base;
  for (let i = 1; earlier.some((heading) => heading.anchor === anchor); i++) anchor = `${base}-${i}`;
  return anchor;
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
  const literal = literalTags(page);
  for (const { 0: tag, index } of page.matchAll(DETAILS_TAG)) {
    if (literal.has(index)) continue;
    if (tag.startsWith('</')) {
      if (depth > 0 && --depth === 0) blocks.push({ begin, end: index + tag.length });
    } else if (depth > 0) depth++;
    else if (opening.test(tag)) [begin, depth] = [index, 1];
  }
  return blocks;
}

/** Removes blocks. One on lines of its own may be indented in a list: that goes too, and the empty line after it. */
export function withoutBlocks(page: string, opening: RegExp): string {
  if (!opening.test(page)) return page;
  return detailsOf(page, opening).reduceRight((text, { begin, end }) => {
    const [before, after] = [text.slice(0, begin), text.slice(end)];
    const line = before.lastIndexOf('\n') + 1;
    return before.slice(line).trim() === '' ? before.slice(0, line) + after.replace(/^ *\n{0,2}/, '') : before + after;
  }, page);
}

/** Removes the hints that give an algorithm. */
export function withoutAlgorithms(page: string): string {
  return withoutBlocks(page, /<details\b[^<>]*\bclass=["']?algorithm\b/i);
}

const DETAILS_TAG = /<\/?details\b[^<>]*>/gi;

/**
 * The offsets of the `<details>` tags that are text, code, or in a comment. Tokens have no offsets, so we write its
 * offset into each tag before we parse the page. A tag that is only indented too far still counts as a tag, because
 * otherwise students would get such an answer.
 */
function literalTags(page: string): ReadonlySet<number> {
  const tokens = parseMarkdown(page.replace(DETAILS_TAG, (_, offset: number) => `<details offset=${offset}>`));
  const texts = tokens
    .flatMap((token) => token.children ?? token)
    .flatMap(({ type, content }) => {
      if (type === 'html_block' || type === 'html_inline') return content.match(/<!--[^]*?-->/g) ?? [];
      return type === 'code_block' ? [] : content;
    });
  return new Set([...texts.join().matchAll(/<details offset=(\d+)>/g)].map(([, offset]) => Number(offset)));
}
