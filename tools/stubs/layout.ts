/** Lays out code for students, who read it in a narrow pane beside a lesson. The reference has longer lines. */
import { assert } from '#kit/assert';

const COLUMNS = 80;

/** Matches a doc comment, or consecutive line comments, on lines of their own. */
const COMMENT = /^([ \t]*)(?:\/\*\*((?:(?!\*\/)[^])*)\*\/$|\/\/.*(?:\n\1\/\/.*)*)/gm;

/** Matches the beginning of a list item, or of a line with a tag. The group has a list item's marker. */
const ITEM = /^(?:([-*] |\d+\. )|@\w)/;

/** Matches a line that is complete by itself: an empty line, a row of a table, a fence, or a tag without text. */
const WHOLE_LINE = /^(?:$|\||```|@\w+$)/;

/** Matches a word. A code span counts as a part of a word, even if it contains spaces. */
const WORD = /(?:`[^`]*`|\S)+/g;

/** Matches a word that would begin a list item, a tag or a table if it began a line. */
const MARKER = /^(?:[-*+>]$|\d+\.$|[@|])/;

/** A paragraph, a list item or a tag, or a line that must stay as it is. */
interface Block {
  text: string;
  /** The indentation of the block's later lines. `undefined`: the block is not wrapped. */
  readonly hanging?: number;
}

/** Formats the code of a source file and wraps its comments, both at 80 columns. */
export async function laidOut(source: string): Promise<string> {
  // Loaded late, because jest's sandbox cannot load this ES module.
  const { format } = await import('oxfmt');
  const { code, errors } = await format('stub.ts', source, { printWidth: COLUMNS, singleQuote: true });
  assert(errors.length === 0, `the formatter refuses the code: ${errors[0]?.message}`);
  return wrapComments(code, COLUMNS);
}

/**
 * Reflows the comments of a source file. No word changes or moves into another paragraph. Tables, fenced or indented
 * examples, and code spans are never broken, so they may be wider than `columns`.
 */
export function wrapComments(source: string, columns: number): string {
  return source.replace(COMMENT, (comment, indentation: string, doc: string | undefined) => {
    const wrapped = (lines: readonly string[], sign: string): string =>
      blocksOf(lines)
        .flatMap((block) => wrap(block, columns - `${indentation}${sign} `.length))
        .map((line) => `${indentation}${sign} ${line}`.trimEnd())
        .join('\n');
    if (doc === undefined) return wrapped(comment.replace(/^[ \t]*\/\/ ?/gm, '').split('\n'), '//');
    if (!doc.includes('\n') && comment.length <= columns) return comment;
    const text = doc.replace(/\n[ \t]*\* ?/g, '\n').trim();
    return `${indentation}/**\n${wrapped(text.split('\n'), ' *')}\n${indentation} */`;
  });
}

function blocksOf(lines: readonly string[]): Block[] {
  const blocks: Block[] = [];
  let [isFenced, isExample] = [false, false];
  lines.forEach((line, i) => {
    const text = line.trim();
    const depth = line.length - line.trimStart().length;
    const item = ITEM.exec(text);
    const last = blocks.at(-1);
    if (text.startsWith('```')) isFenced = !isFenced;
    isExample = depth >= 2 && (isExample || (item === null && /^(?:@example)?$/.test(lines[i - 1] ?? '')));
    if (isFenced || isExample || WHOLE_LINE.test(text)) blocks.push({ text: line });
    else if (item !== null) blocks.push({ text: line, hanging: depth + (item[1]?.length ?? 2) });
    else if (last?.hanging !== undefined && isContinuation(depth, last.hanging)) last.text += ` ${text}`;
    else blocks.push({ text: line, hanging: depth });
  });
  return blocks;
}

/** A line without indentation continues a paragraph, and an indented line continues a list item or a tag. */
function isContinuation(depth: number, hanging: number): boolean {
  return hanging === 0 ? depth === 0 : depth >= hanging;
}

function wrap({ text, hanging }: Block, width: number): string[] {
  if (hanging === undefined) return [text];
  const [first = '', ...others] = unbreakablePieces(text);
  const lines = [/^ */.exec(text)![0] + first];
  for (const piece of others) {
    const longer = `${lines.at(-1)} ${piece}`;
    if (longer.length <= width) lines[lines.length - 1] = longer;
    else lines.push(' '.repeat(hanging) + piece);
  }
  return lines;
}

/** The words of a text. A marker stays with the word before it, and the marker that begins the text with the next. */
function unbreakablePieces(text: string): string[] {
  const pieces: string[] = [];
  (text.match(WORD) ?? []).forEach((word, i) => {
    const isTied = i > 0 && (MARKER.test(word) || (i === 1 && MARKER.test(pieces[0]!)));
    pieces.push(isTied ? `${pieces.pop()} ${word}` : word);
  });
  return pieces;
}
