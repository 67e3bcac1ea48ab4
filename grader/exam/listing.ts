/** The code that a question prints. Its lines are numbered from 1, because a gap would show where one was removed. */
import type { ListedLine, Listing } from './exam';
import { type Mutation, applyChange } from './mutations';
import { type SourceFunction, functionsIn, linesWithoutComments, parse } from './source';

/** A window is shorter than `LISTING_LINES_MAX`, because long lines wrap. */
const WINDOW_LINES = 24;
/** In fewer lines, finding the changed one is no task. */
const SEARCHED_LINES_MIN = 12;

export interface Excerpt {
  readonly listing: Listing;
  /** The printed number of the mutation's line. If that line is removed, the number of the line before it. */
  readonly number: number;
}

/** A line of the file. */
interface Line {
  readonly line: number;
  readonly text: string;
}

/** The unchanged function, with a mark at the statement that the mutation removes. */
export function markedExcerpt({ source, change, function: inside }: Mutation): Excerpt {
  const last = change.line + change.before.split('\n').length - 1;
  const lines = windowOf(linesOf(inside, linesWithoutComments(parse(source.text))), change.line, 0.6);
  const listed = numbered([lines], ({ line }) => line >= change.line && line <= last);
  return excerpt(source.file, [inside], listed, change.line);
}

/**
 * The changed function. A short one is shown among other functions of its file.
 *
 * @param hidden the functions that must not be shown
 * @param position from 0 to 1: where the changed line is in the window of a long function
 */
export function changedExcerpt(mutation: Mutation, hidden: readonly SourceFunction[], position: number): Excerpt {
  const { source, change, function: inside } = mutation;
  const text = linesWithoutComments(parse(applyChange(source.text, change)));
  const own = windowOf(linesOf(inside, text), change.line, position);
  const shown = new Map([[inside, own]]);
  let count = own.length;
  for (const other of neighbours(mutation)) {
    const lines = linesOf(other, text);
    const isHidden = hidden.some(({ node }) => node.getText() === other.node.getText());
    if (isHidden || count >= SEARCHED_LINES_MIN || count + lines.length > WINDOW_LINES) continue;
    shown.set(other, lines);
    count += lines.length;
  }
  const functions = [...shown.keys()].sort((left, right) => left.first - right.first);
  const listed = numbered(functions.map((each) => shown.get(each)!));
  return excerpt(source.file, functions, listed, change.line);
}

/** The other functions of the file: first the callers and callees, and then the nearest. */
function neighbours({ source, function: inside }: Mutation): SourceFunction[] {
  const calls = ({ node }: SourceFunction, { name }: SourceFunction): boolean => node.getText().includes(`${name}(`);
  const distance = (other: SourceFunction): number =>
    Math.abs(other.first - inside.first) + (calls(inside, other) || calls(other, inside) ? 0 : source.text.length);
  return functionsIn(inside.node.getSourceFile())
    .filter(({ first, last }) => last < inside.first || first > inside.last)
    .sort((left, right) => distance(left) - distance(right));
}

/** The lines of a function that are not empty, without their common indentation. */
function linesOf({ first, last }: SourceFunction, text: readonly string[]): Line[] {
  const lines = text
    .slice(first - 1, last)
    .map((each, i) => ({ line: first + i, text: each.replaceAll('\t', '  ') }))
    .filter((each) => each.text !== '');
  const indentation = Math.min(...lines.map((each) => each.text.search(/\S/)));
  return lines.map((each) => ({ ...each, text: each.text.slice(indentation) }));
}

/** The first line of a function, and the lines around `line`. `undefined` stands for lines that are left out. */
function windowOf(lines: readonly Line[], line: number, position: number): (Line | undefined)[] {
  if (lines.length <= WINDOW_LINES + 2) return [...lines];
  const at = lines.findLastIndex((each) => each.line <= line);
  const wanted = at - 3 - Math.floor(position * (WINDOW_LINES - 8));
  const start = Math.max(1, Math.min(wanted, lines.length - WINDOW_LINES));
  const end = start + WINDOW_LINES;
  return [
    lines[0],
    ...(start > 1 ? [undefined] : []),
    ...lines.slice(start, end),
    ...(end < lines.length ? [undefined] : []),
  ];
}

type NumberedLine = ListedLine & { readonly line: number };

function numbered(functions: readonly (Line | undefined)[][], isMarked?: (line: Line) => boolean): NumberedLine[] {
  let number = 0;
  return functions
    .flat()
    .map((each) =>
      each === undefined
        ? { line: Infinity, number: null, text: '…' }
        : { ...each, number: ++number, ...(isMarked?.(each) === true && { isMarked: true }) },
    );
}

function excerpt(file: string, functions: readonly SourceFunction[], lines: NumberedLine[], line: number): Excerpt {
  return {
    listing: {
      file,
      function: functions.map(({ name }) => name).join(', '),
      lines: lines.map(({ line: _, ...listed }) => listed),
    },
    number: lines.findLast((each) => each.line <= line)!.number!,
  };
}
