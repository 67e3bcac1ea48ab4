import { readFileSync } from 'node:fs';
import { resolve } from 'node:path';

import { isFileError } from '#grader/file-error';
import { type Clue, isDocComment } from '#harness/report/story/clue';
import { decodeText } from '#kit/decode-text';
import { isBelow } from '#server/system/paths';

const LINES_AROUND = 5;
const LINE_LENGTH_MAX = 200;

/**
 * Adds the lines of the source to a clue. The place comes from a worker, which runs the solution's code, so only
 * sources in the solution's `folder` are read.
 */
export function withExcerpt(clue: Clue, folder: string): Clue {
  const { file, line } = clue.place;
  const path = resolve(file);
  if (!isBelow(folder, path) || !/\.ts$/i.test(path)) return clue;
  try {
    const lines = decodeText(readFileSync(path)).split(/\r?\n/);
    if (lines[line - 1] === undefined) return clue;
    const firstLine = line - linesBefore(lines.slice(0, line - 1));
    const lastLine = line + linesAfter(lines.slice(line));
    const shown = lines.slice(firstLine - 1, lastLine).map((text) => text.slice(0, LINE_LENGTH_MAX));
    return { ...clue, excerpt: { firstLine, lines: shown } };
  } catch (error) {
    // The student may have renamed the file during the grade.
    if (isFileError(error)) return clue;
    throw error;
  }
}

/** How many of the last lines to show. A doc comment ends them, because only a piece of it would fit. */
function linesBefore(lines: readonly string[]): number {
  const near = lines.slice(-LINES_AROUND).reverse();
  const comment = near.findIndex(isDocComment);
  return near.slice(0, comment < 0 ? undefined : comment).findLastIndex((text) => text.trim() !== '') + 1;
}

/** How many of the first lines to show. A page folds doc comments, so their lines do not count. */
function linesAfter(lines: readonly string[]): number {
  const counted = [...lines.keys()].filter((i) => !isDocComment(lines[i]!)).slice(0, LINES_AROUND);
  return (counted.findLast((i) => lines[i]!.trim() !== '') ?? -1) + 1;
}
