import { visibleText } from '#kit/visible-text';

/** A line has room for at least one character, which may be two code units. Otherwise, breaking would never end. */
const WIDTH_MIN = 2;

/** Characters that a terminal draws two columns wide, although they are one code unit. */
export const WIDE =
  /[\u1100-\u115f\u2e80-\ua4cf\uac00-\ud7a3\uf900-\ufaff\ufe30-\ufe6f\uff00-\uff60]|\p{Emoji_Presentation}/gu;

/** Matches a line break, except between the code of a syntax error, ` 12 | f(a b)`, and its marks, `    :     ^`. */
const BREAK_OUTSIDE_EXCERPT = /\n(?! +: [ |]*[\^|`])/;

const DOCS_COMMAND = /npx typekv docs \S+/g;

/**
 * Breaks a long line at spaces into lines of at most `width` characters. They all keep the indentation of the line. A
 * word that is too long is not broken: it may be a path that a reader copies. Neither is the command that opens a page.
 */
export function wrap(line: string, width: number): string[] {
  const indentation = /^ */.exec(line)![0];
  return lines(line, width, Infinity, indentation, (rest) => {
    const words = rest.replaceAll(DOCS_COMMAND, (command) => command.replaceAll(' ', '_'));
    const end = words.lastIndexOf(' ', width);
    return end > indentation.length ? end : words.indexOf(' ', indentation.length);
  });
}

/**
 * Breaks each line of a text into lines of at most `room` characters, and omits nothing. The continuations of an
 * indented line are indented further, so that the items of a list stay apart. A word that is too long is broken.
 */
export function wrapText(text: string, room: number): string {
  const width = Math.max(WIDTH_MIN, room);
  const wrapLine = (line: string): string[] => {
    const own = /^ */.exec(line)![0].length;
    const indentation = ' '.repeat(own === 0 ? 0 : Math.min(own + 2, Math.floor(width / 4)));
    return lines(line, width, Infinity, indentation, (rest) => breakOf(rest, width));
  };
  const wrapped = text.split(BREAK_OUTSIDE_EXCERPT).flatMap((block) => {
    const [code = '', carets, ...labels] = block.split('\n');
    const gutter = /^ *\d+ \| /.exec(code)?.[0].length ?? Infinity;
    if (carets === undefined || gutter + WIDTH_MIN > width) return block.split('\n').flatMap(wrapLine);
    const rows = wrapMarkedCode({ code, carets }, gutter, width);
    // The labels of several marks cannot keep their columns if the code has several rows.
    const placed = rows.length > 2 ? labels.map((label) => label.replace(/:[ |]+/, ': ')) : labels;
    return [...rows, ...placed.flatMap(wrapLine)];
  });
  return wrapped.join('\n');
}

/**
 * Breaks a line of code and its carets at the same columns, and puts the carets below the row that they mark.
 * @param gutter the width of the line number with its bar
 */
function wrapMarkedCode({ code, carets }: { code: string; carets: string }, gutter: number, width: number): string[] {
  // The compiler counts columns: an accent has none, and a wide character is followed by an empty cell.
  const cells = code.match(/\P{Mn}\p{Mn}*/gu)!.flatMap((each) => (each.search(WIDE) < 0 ? [each] : [each, '']));
  const rows: string[] = [];
  for (let start = gutter; start < Math.max(gutter + 1, cells.length, carets.length);) {
    let end = start + width - gutter;
    if (cells[end] === '') end--;
    const margin = start === gutter ? code.slice(0, gutter) : '| '.padStart(gutter);
    rows.push(margin + cells.slice(start, end).join('').trimEnd());
    const marks = carets.slice(start, end).trimEnd();
    if (marks !== '') rows.push(carets.slice(0, gutter) + marks);
    start = end;
  }
  return rows;
}

/**
 * Breaks a text for a column of `room` characters into at most `maxLines` lines. A word is broken if the line would be
 * less than half full. A text that is too long ends in `…`.
 */
export function wrapCell(text: string, room: number, maxLines: number): string[] {
  const width = Math.max(WIDTH_MIN, room);
  const broken = lines(oneLine(text), width, maxLines, '', (rest) => breakOf(rest, width));
  const last = broken.pop()!;
  return [...broken, last.length > width ? `${last.slice(0, characterStart(last, width - 1))}…` : last];
}

function breakOf(text: string, width: number): number {
  const space = text.lastIndexOf(' ', width);
  return space > width / 2 ? space : characterStart(text, width);
}

/** Moves an index back if it is between the two code units of one character. */
function characterStart(text: string, index: number): number {
  return text.codePointAt(index - 1)! > 0xffff ? index - 1 : index;
}

/** @param endOf returns the index at which to break a text; negative if it cannot be broken */
function lines(
  text: string,
  width: number,
  maxLines: number,
  indentation: string,
  endOf: (text: string) => number,
): string[] {
  const broken: string[] = [];
  let rest = text;
  while (rest.length > width && broken.length < maxLines - 1) {
    const end = endOf(rest);
    if (end < 0) break;
    broken.push(rest.slice(0, end).trimEnd());
    rest = indentation + rest.slice(end).trimStart();
  }
  return [...broken, rest];
}

function oneLine(text: string): string {
  return visibleText(text).replace(/\s+/g, ' ').trim();
}
