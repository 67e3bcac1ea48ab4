/** The code that a question prints. Its lines are numbered from 1, because a gap would show where one was removed. */
import { dedent } from '#harness/report/story/clue';

import type { ListedLine, Listing } from './exam';
import { type Mutation, applyChange } from './mutations';
import { type SourceFunction, functionsIn, linesWithoutComments, parse } from './source';

/** A window is shorter than `LISTING_LINES_MAX`, because long lines wrap. */
const WINDOW_LINES = 24;
/** In fewer lines, finding the changed one is no task. */
const LINES_MIN = 12;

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

/**
 * The unchanged function, with a mark at the statement that the mutation removes.
 * @param hidden the functions that must not be shown beside it
 */
export function markedExcerpt(mutation: Mutation, hidden: readonly SourceFunction[]): Excerpt {
  const { source, change } = mutation;
  const last = change.line + change.before.split('\n').length - 1;
  const others = neighbours(mutation, hidden).filter((other) => calls(other, mutation.function));
  const shown = withContext(mutation, source.text, others.slice(0, 1), 0.6);
  return excerpt(mutation, shown, (line) => line >= change.line && line <= last);
}

/** @param position from 0 to 1: where the changed line is in the window of a long function */
export function changedExcerpt(mutation: Mutation, hidden: readonly SourceFunction[], position: number): Excerpt {
  const text = applyChange(mutation.source.text, mutation.change);
  return excerpt(mutation, withContext(mutation, text, neighbours(mutation, hidden), position), () => false);
}

/** The lines to show of each function, in the order of the file. `undefined` stands for lines that are left out. */
type Shown = readonly (readonly [SourceFunction, readonly (Line | undefined)[]])[];

/** The function of a mutation. A short one gets the first of `others` that fit. */
function withContext(mutation: Mutation, source: string, others: readonly SourceFunction[], position: number): Shown {
  const text = linesWithoutComments(parse(source));
  const own = windowOf(linesOf(mutation.function, text), mutation.change.line, position);
  const shown = [[mutation.function, own] as const];
  let count = own.length;
  for (const other of others) {
    const lines = linesOf(other, text);
    if (count >= LINES_MIN || count + lines.length > WINDOW_LINES) continue;
    shown.push([other, lines]);
    count += lines.length;
  }
  return shown.sort(([left], [right]) => left.first - right.first);
}

function calls({ node }: SourceFunction, { name }: SourceFunction): boolean {
  return node.getText().includes(`${name}(`);
}

/** The other functions of the file: first the callers and callees, and then the nearest. */
function neighbours({ source, function: inside }: Mutation, hidden: readonly SourceFunction[]): SourceFunction[] {
  const distance = (other: SourceFunction): number =>
    Math.abs(other.first - inside.first) + (calls(inside, other) || calls(other, inside) ? 0 : source.text.length);
  return functionsIn(inside.node.getSourceFile())
    .filter(({ first, last }) => last < inside.first || first > inside.last)
    .filter(({ node }) => !hidden.some((each) => each.node.getText() === node.getText()))
    .sort((left, right) => distance(left) - distance(right));
}

/** The lines of a function that are not empty, without their common indentation. */
function linesOf({ first, last }: SourceFunction, text: readonly string[]): Line[] {
  return dedent(text.slice(first - 1, last))
    .map((each, i) => ({ line: first + i, text: each }))
    .filter((each) => each.text !== '');
}

/** The first line of a function, and the lines around `line`. */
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

function excerpt({ source, change }: Mutation, shown: Shown, isMarked: (line: number) => boolean): Excerpt {
  const all = shown.flatMap(([, lines]) => lines);
  const printed = all.filter((each) => each !== undefined);
  const lines = all.map((each): ListedLine =>
    each === undefined
      ? { number: null, text: '…' }
      : { number: printed.indexOf(each) + 1, text: each.text, ...(isMarked(each.line) && { isMarked: true }) },
  );
  return {
    listing: { file: source.file, function: shown.map(([{ name }]) => name).join(', '), lines },
    number: printed.findLastIndex(({ line }) => line <= change.line) + 1,
  };
}
