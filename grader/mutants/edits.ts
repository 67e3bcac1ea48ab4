/**
 * An edit is a hunk of a unified diff without line numbers. It finds its place by its text alone, so it needs only as
 * much context as makes that place unique, and changes elsewhere in the file do not affect it.
 */
import { changesBetween } from '#grader/line-changes';

import type { Files } from './files';

export interface Edit {
  /** The file to change, relative to the project's root. */
  readonly path: string;
  /** Each line begins with `-` (removed), `+` (added) or a space (context). Only added lines create a new file. */
  readonly lines: readonly string[];
  /** Where the edit is written, such as `grader/parts/lab1/mutants/raw-api.mutants:12`. */
  readonly origin?: string;
}

/** An edit that does not fit its file. The message says where the edit is written, and what to do. */
export class EditRefused extends Error {}

/** The files that these edits change, each once. */
export function editedPaths(edits: readonly Edit[]): readonly string[] {
  return [...new Set(edits.map(({ path }) => path))];
}

/**
 * Applies edits. Each of them is matched against the unchanged file, so one edit may use the lines that another removes
 * as its context.
 *
 * @returns all files, changed or not
 * @throws EditRefused
 */
export function applyEdits(edits: readonly Edit[], files: Files): Files {
  const after = new Map(files);
  for (const path of editedPaths(edits)) {
    const own = edits.filter((edit) => edit.path === path);
    after.set(path, editText(own, files.get(path)));
  }
  return after;
}

function editText(edits: readonly Edit[], text: string | undefined): string {
  const source = (text ?? '').split('\n');
  const removed = new Set<number>();
  const addedBefore = new Map<number, string[]>();
  for (const edit of edits) {
    let at = locate(edit, text === undefined ? undefined : source);
    for (const line of edit.lines) {
      if (line.startsWith('+')) {
        addedBefore.set(at, [...(addedBefore.get(at) ?? []), line.slice(1)]);
        continue;
      }
      if (line.startsWith('-')) {
        if (removed.has(at)) refuse(edit, `another edit also removes line ${at + 1} of ${edit.path}. Join the two.`);
        removed.add(at);
      }
      at++;
    }
  }
  const lines = source.flatMap((line, i) => [...(addedBefore.get(i) ?? []), ...(removed.has(i) ? [] : [line])]);
  return [...lines, ...(addedBefore.get(source.length) ?? [])].join('\n');
}

/** The index of the edit's first line in its file. `source` is `undefined` if the file does not exist. */
function locate(edit: Edit, source: readonly string[] | undefined): number {
  const { path, lines } = edit;
  const wanted = lines.filter((line) => !line.startsWith('+')).map((line) => line.slice(1));
  if (source === undefined)
    return wanted.length === 0 ? 0 : refuse(edit, `${path} does not exist. Correct the path after the @.`);
  if (wanted.length === 0) refuse(edit, `the edit has no place in ${path}. Add a line of context.`);
  const matches = findMatches(source, wanted);
  if (matches.length === 1) return matches[0]!;
  if (matches.length > 1) {
    const numbers = matches.map((index) => index + 1).join(', ');
    refuse(edit, `the edit matches ${path} at lines ${numbers}. Add context until it matches only once.`);
  }
  const missing = wanted.find((line) => !source.includes(line));
  const what = missing === undefined ? 'these lines in this order' : `the line "${missing}"`;
  return refuse(edit, `${path} does not have ${what}. Copy the current lines into the edit.`);
}

function refuse({ origin }: Edit, problem: string): never {
  throw new EditRefused(origin === undefined ? problem : `${origin}: ${problem}`);
}

function findMatches(source: readonly string[], wanted: readonly string[]): readonly number[] {
  return [...source.keys()].filter((begin) => wanted.every((line, i) => source[begin + i] === line));
}

/** The lines of a file from index `begin` up to, but not including, `end`. */
interface Range {
  readonly begin: number;
  readonly end: number;
}

/** The edits that turn `before` into `after`. A file that is only in `after` is created. */
export function makeEdits(before: Files, after: Files): readonly Edit[] {
  return [...after].flatMap(([path, text]): Edit[] => {
    const source = before.get(path)?.split('\n');
    if (source === undefined)
      return [
        {
          path,
          lines: text
            .replace(/\n$/, '')
            .split('\n')
            .map((line) => `+${line}`),
        },
      ];
    const changes = changesBetween(source, text.split('\n'));
    const ranges = joinRanges(changes.map((change) => widenUntilUnique(source, change)));
    const left = [...changes];
    return ranges.map(({ begin, end }) => {
      const marked = (mark: string, from: number, to: number): string[] =>
        source.slice(from, to).map((line) => mark + line);
      const lines: string[] = [];
      let at = begin;
      while (left[0] !== undefined && left[0].end <= end) {
        const change = left.shift()!;
        lines.push(...marked(' ', at, change.begin), ...marked('-', change.begin, change.end));
        lines.push(...change.lines.map((line) => `+${line}`));
        at = change.end;
      }
      return { path, lines: [...lines, ...marked(' ', at, end)] };
    });
  });
}

/** Comments are reworded more often than code changes. So as context, a comment costs as much as this many lines. */
const COMMENT_COST = 20;

const COMMENT = /^\s*\*|\/\*|\/\//;

/** Adds the cheapest context with which a range occurs only once in its file. */
function widenUntilUnique(source: readonly string[], change: Range): Range {
  const cost = (from: number, to: number): number =>
    source.slice(from, to).reduce((sum, line) => sum + (COMMENT.test(line) ? COMMENT_COST : 1), 0);
  let best = { begin: 0, end: source.length, cost: Infinity };
  for (let begin = change.begin; begin >= 0 && cost(begin, change.end) <= best.cost; begin--) {
    for (let end = change.end; end <= source.length && cost(begin, end) <= best.cost; end++) {
      // In a `.mutants` file, an empty line at the end of an edit is not context: it separates two mutants.
      if (end === begin || (end > change.end && source[end - 1] === '')) continue;
      if (findMatches(source, source.slice(begin, end)).length === 1) best = { begin, end, cost: cost(begin, end) };
    }
  }
  return best;
}

/** Joins the ranges that overlap or touch. */
function joinRanges(ranges: readonly Range[]): readonly Range[] {
  const joined: Range[] = [];
  for (const range of [...ranges].sort((a, b) => a.begin - b.begin)) {
    const open = (joined.at(-1)?.end ?? -1) >= range.begin ? joined.pop()! : range;
    joined.push({ begin: open.begin, end: Math.max(open.end, range.end) });
  }
  return joined;
}
