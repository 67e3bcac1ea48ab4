/**
 * Checks that code quoted in a page still matches its source file. An **excerpt** is a code block that names a file
 * after its language, as in `ts kit/bytes.ts`. The excerpt's lines must be consecutive in that file. Indentation and
 * empty lines are ignored, and a line `// …` stands for any number of omitted lines.
 */
import { readFileSync, statSync } from 'node:fs';
import { join, posix } from 'node:path';

import { isPrivateFileOfPart } from '#grader/catalogue/public-files';
import { decodeText } from '#kit/decode-text';

import type { Document } from './document';
import type { Problem } from './broken-docs';

const OMISSION = '// …';

/** Folders that pages must not quote: `reference/` is the solution, and students overwrite the stubs in `labs/`. */
const NOT_QUOTED = /^(?:reference|labs)\//;

/** A line without its indentation. */
interface Line {
  readonly text: string;
  /** Counted from 1. */
  readonly number: number;
}

type Mistake = Omit<Problem, 'file'>;

/** The first mistake of each excerpt in a page. @param root the folder to which the names of files are relative */
export function checkExcerpts({ file, tokens }: Document, root: string): Problem[] {
  return tokens.flatMap(({ type, info, content, map }) => {
    const [, source] = info.trim().split(/\s+/);
    if (type !== 'fence' || source === undefined) return [];
    const mistake = mistakeOf(content, (map?.[0] ?? 0) + 1, posix.normalize(source), root);
    return mistake === undefined ? [] : [{ file, ...mistake }];
  });
}

/** @param line the line of the page that opens the block */
function mistakeOf(excerpt: string, line: number, source: string, root: string): Mistake | undefined {
  const path = join(root, source);
  if (NOT_QUOTED.test(source)) return { line, message: `a page must not quote ${source}: link to the stub instead` };
  if (isPrivateFileOfPart(source))
    return { line, message: `a page must not quote ${source}, because this file must not leave the checkout` };
  if (source.startsWith('..') || statSync(path, { throwIfNoEntry: false })?.isFile() !== true)
    return { line, message: `the excerpt names the file ${source}, which does not exist` };
  const runs = runsOf(linesOf(excerpt, line + 1));
  if (runs.length === 0) return { line, message: `the excerpt of ${source} has no code` };
  const missing = firstMissing(runs, linesOf(decodeText(readFileSync(path)), 1));
  if (missing === undefined) return undefined;
  const advice = `Copy the code again, or mark omitted lines with '${OMISSION}'`;
  return { line: missing.number, message: `${source} does not have this line here: '${missing.text}'. ${advice}` };
}

/** The lines that are not empty. */
function linesOf(text: string, firstNumber: number): Line[] {
  const lines = text.split('\n').map((line, i) => ({ text: line.trim(), number: firstNumber + i }));
  return lines.filter((line) => line.text !== '');
}

/** Divides an excerpt at its omissions into runs of consecutive lines. */
function runsOf(lines: readonly Line[]): Line[][] {
  const runs: Line[][] = [[]];
  for (const line of lines) {
    if (line.text === OMISSION) runs.push([]);
    else runs.at(-1)!.push(line);
  }
  return runs.filter((run) => run.length > 0);
}

/**
 * Searches the source for the runs of lines, in order. If a run is not found, returns the line at which its best match
 * ends.
 */
function firstMissing(runs: readonly (readonly Line[])[], source: readonly Line[]): Line | undefined {
  let from = 0;
  for (const run of runs) {
    let longest = 0;
    for (; from < source.length && longest < run.length; from++)
      longest = Math.max(longest, matchLength(run, source, from));
    if (longest < run.length) return run[longest];
    from += run.length - 1;
  }
  return undefined;
}

/** How many lines at the start of `run` equal the lines of `source` from `start` on. */
function matchLength(run: readonly Line[], source: readonly Line[], start: number): number {
  const different = run.findIndex(({ text }, i) => text !== source[start + i]?.text);
  return different < 0 ? run.length : different;
}
