/** Fits text into the rows of a terminal. */
import { stripVTControlCharacters } from 'node:util';

import { WIDE } from '#harness/report/text/wrap';

/** One way to print a part of a screen. */
export interface Form {
  readonly lines: readonly string[];
  /** Forms with a lower rank get their rows first. */
  readonly rank: number;
}

/** The ways to print one part of a screen, from the shortest to the longest. Without room, the part is left out. */
export type Block = readonly Form[];

/** The width of a tab depends on the terminal. */
export function withoutTabs(line: string): string {
  return line.replaceAll('\t', '  ');
}

/** The number of rows that lines need in a terminal, which breaks those that are too long. */
export function rowsOf(lines: readonly string[], columns: number): number {
  const widthOf = (line: string): number => stripVTControlCharacters(withoutTabs(line)).replace(WIDE, '  ').length;
  return lines.reduce((rows, line) => rows + Math.max(1, Math.ceil(widthOf(line) / columns)), 0);
}

/** Prints the blocks in their order, each in the longest form for which its rank has left room. */
export function fitBlocks(blocks: readonly Block[], rows: number, columns: number): string[] {
  const chosen = blocks.map((): readonly string[] => []);
  const forms = blocks.flatMap((block, at) => block.map((form) => ({ ...form, at })));
  for (const { lines, at } of forms.sort((one, other) => one.rank - other.rank))
    if (rowsOf(chosen.with(at, lines).flat(), columns) <= rows) chosen[at] = lines;
  return chosen.flat();
}

/** A block that gets one line after the other. If it is cut, it ends in `…`. */
export function growing(lines: readonly string[], rankOf: (count: number) => number): Block {
  return lines.map((last, i) => ({
    lines: [...lines.slice(0, i), i === lines.length - 1 ? last : `${last} …`],
    rank: rankOf(i + 1),
  }));
}

/** Divides lines into pages of at most `rows` rows. A line that needs more has a page of its own. */
export function pagesOf(lines: readonly string[], rows: number, columns: number): string[][] {
  const pages: string[][] = [];
  for (const line of lines) {
    const last = pages.at(-1);
    if (last !== undefined && rowsOf([...last, line], columns) <= rows) last.push(line);
    else if (line !== '') pages.push([line]);
  }
  return pages;
}
