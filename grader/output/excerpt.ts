import { readFileSync } from 'node:fs';
import { resolve, sep } from 'node:path';

import { isFileError } from '#grader/file-error';
import type { Clue } from '#harness/story/clue';
import { decodeText } from '#kit/decode-text';

const LINES_AROUND = 5;
const LINE_LENGTH_MAX = 200;

/**
 * Adds the lines of the source to a clue. The place comes from a worker, which runs the solution's code, so only
 * sources in the solution's `folder` are read.
 */
export function withExcerpt(clue: Clue, folder: string): Clue {
  const { file, line } = clue.place;
  const path = resolve(file);
  if (!path.startsWith(resolve(folder) + sep) || !/\.ts$/i.test(path)) return clue;
  try {
    const lines = decodeText(readFileSync(path)).split(/\r?\n/);
    if (lines[line - 1] === undefined) return clue;
    const firstLine = line - linesToShow(lines.slice(0, line - 1).reverse());
    const lastLine = line + linesToShow(lines.slice(line));
    const shown = lines.slice(firstLine - 1, lastLine).map((text) => text.slice(0, LINE_LENGTH_MAX));
    return { ...clue, excerpt: { firstLine, lines: shown } };
  } catch (error) {
    // The student may have renamed the file during the grade.
    if (isFileError(error)) return clue;
    throw error;
  }
}

/**
 * How many of these lines to show, counted from the clue's line outwards. A doc comment ends the excerpt, because only
 * a piece of it would fit.
 */
function linesToShow(outwards: readonly string[]): number {
  const near = outwards.slice(0, LINES_AROUND);
  const comment = near.findIndex((text) => /^\s*(?:\/\*\*|\*)/.test(text));
  return near.slice(0, comment < 0 ? undefined : comment).findLastIndex((text) => text.trim() !== '') + 1;
}
