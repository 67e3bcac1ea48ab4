/**
 * Parses the blocks of a page that the site shows in a special way. All are plain Markdown, so that a page also reads
 * well on a Git host and in an editor's preview:
 *
 * | in the page | block |
 * | --- | --- |
 * | `<!-- generated: NAME WORDS -->` up to `<!-- end generated -->` | `NAME` |
 * | `<!-- tile -->` or `<!-- tile: WORDS -->` up to `<!-- end tile -->` | `tile` |
 * | `<details>`, and `<summary>WORDS</summary>` on the next line, up to `</details>` | `hint` |
 * | the same with `<details class="answer">` | `answer` |
 * | the same with `<details class="algorithm">` | `algorithm` |
 * | the same with `<details class="more">` | `more` |
 * | a block quote whose first paragraph is `**Think first**` | `question` |
 * | a block quote whose first paragraph is any other `**WORDS**` | `note` |
 *
 * A block becomes the tokens `container_BLOCK_open` and `container_BLOCK_close`, with `BLOCK WORDS` as their `info`.
 */
import type MarkdownIt from 'markdown-it';

import type { Markdown, Token } from '#teach/markdown/markdown-types';

interface Markers {
  /** Matches the beginning of the first line. */
  readonly begin: string;
  readonly end: string;
  /** Matches all lines before the content. */
  readonly head: RegExp;
  readonly info: (match: RegExpExecArray) => string;
}

const MARKERS: readonly Markers[] = [
  {
    begin: '<!-- generated',
    end: '<!-- end generated -->',
    head: /^<!-- generated: (.+) -->$/m,
    info: ([, info]) => info!,
  },
  {
    begin: '<!-- tile',
    end: '<!-- end tile -->',
    head: /^<!-- tile(?:: (.+))? -->$/m,
    info: ([, name = '']) => `tile ${name}`,
  },
  {
    begin: '<details',
    end: '</details>',
    head: /^<details(?: class="(answer|algorithm|more)")?>\n<summary>(.+)<\/summary>$/,
    info: ([, name = 'hint', title]) => `${name} ${title}`,
  },
];

const QUESTION_TITLE = 'Think first';

/** @param isReplaced whether the site ignores the content of the block with this name */
export function parseMarkedBlocks(markdown: Markdown, isReplaced: (name: string) => boolean): void {
  markdown.block.ruler.before(
    'table',
    'marked block',
    (state, first, limit, silent) => {
      const block = blockAt(state, first, limit);
      if (block !== undefined && !silent) pushBlock(state, block, isReplaced);
      return block !== undefined;
    },
    // A block may follow these without an empty line.
    { alt: ['paragraph', 'reference', 'blockquote', 'list'] },
  );
  markdown.core.ruler.after('block', 'titled quotes', ({ tokens }) => convertTitledQuotes(tokens));
}

/** Whether a line is a marker. One that remains in the text of a page is malformed, or lacks its partner. */
export function isMarker(line: string): boolean {
  return MARKERS.some(({ begin, end }) => line.startsWith(begin) || line === end);
}

/** A block, with the numbers of its lines. */
interface Block {
  readonly info: string;
  readonly first: number;
  readonly firstOfContent: number;
  readonly last: number;
}

function blockAt(state: MarkdownIt.StateBlock, first: number, limit: number): Block | undefined {
  const lineAt = (line: number): string =>
    state.src.slice(state.bMarks[line]! + state.tShift[line]!, state.eMarks[line]).trimEnd();
  const markers = MARKERS.find(({ begin }) => lineAt(first).startsWith(begin));
  const head = markers?.head.exec(`${lineAt(first)}\n${lineAt(first + 1)}`);
  if (markers === undefined || head?.index !== 0) return undefined;
  let depth = 0;
  for (let line = first; line < limit; line++) {
    if (lineAt(line).startsWith(markers.begin)) depth++;
    if (lineAt(line) === markers.end && --depth === 0)
      return { info: markers.info(head), first, firstOfContent: first + head[0].split('\n').length, last: line };
  }
  return undefined;
}

function pushBlock(state: MarkdownIt.StateBlock, block: Block, isReplaced: (name: string) => boolean): void {
  const { info, first, firstOfContent, last } = block;
  const name = info.split(' ')[0]!;
  Object.assign(state.push(`container_${name}_open`, 'div', 1), { info, map: [first, last + 1] });
  if (!isReplaced(name)) {
    // A paragraph continues up to `lineMax`, whatever range is parsed.
    const { lineMax } = state;
    state.lineMax = last;
    state.md.block.tokenize(state, firstOfContent, last);
    state.lineMax = lineMax;
  }
  Object.assign(state.push(`container_${name}_close`, 'div', -1), { info });
  state.line = last + 1;
}

function convertTitledQuotes(tokens: Token[]): void {
  for (const [i, open] of tokens.entries()) {
    if (open.type !== 'blockquote_open' || tokens[i + 1]!.type !== 'paragraph_open') continue;
    const title = /^\*\*([^*]+)\*\*$/.exec(tokens[i + 2]!.content)?.[1];
    if (title === undefined) continue;
    const name = title === QUESTION_TITLE ? 'question' : 'note';
    const close = tokens.slice(i).find(({ type, level }) => type === 'blockquote_close' && level === open.level)!;
    Object.assign(open, { type: `container_${name}_open`, info: `${name} ${title}` });
    Object.assign(close, { type: `container_${name}_close`, info: open.info });
    // The title's paragraph has three tokens: its start, its text and its end.
    tokens.splice(i + 1, 3);
  }
}
