/**
 * A browser does not apply source maps to stack traces. So compiled code is laid out again, with each token on the line
 * of the source from which it came.
 */
import { type SourceMapMappings, decode } from '@jridgewell/sourcemap-codec';
import { type Token, parse, tokTypes } from 'acorn';

import type { CodePlace } from '#harness/workers/loader/code-place';

/** Precedes the first token that is from the source. The code before it has the helpers of the compiler. */
export const SOURCE_START = '/* typekv: source */';

/** A line break at these tokens changes the meaning: ECMAScript's "no LineTerminator here". */
const NO_BREAK_AFTER: ReadonlySet<string> = new Set(['return', 'throw', 'break', 'continue', 'yield', 'async']);
const NO_BREAK_BEFORE: ReadonlySet<string> = new Set(['=>', '++', '--']);

/** A token, and its position in the source. */
type Anchor = readonly [token: Token, line: number, column: number];

/**
 * @param code the output of a compiler, which ends each statement with a semicolon, with its source map inline
 * @throws SyntaxError whose message ends with the position in the source: `(12:5)`
 */
export function onSourceLines(code: string): string {
  return layOut(code).text;
}

/**
 * The result of `onSourceLines`, and a function that maps a place in it to its column in the source, from 0. That
 * column is `undefined` in the first line, which the loader shares with a wrapper.
 * @throws as `onSourceLines` does
 */
export function withSourceColumns(code: string): { readonly text: string; readonly sourceColumnAt: ColumnFinder } {
  const { text, moves } = layOut(code);
  const sourceColumnAt: ColumnFinder = ({ line, column }) =>
    line === 1 ? undefined : moves.findLast((move) => move.line === line && move.column <= column)?.sourceColumn;
  return { text, sourceColumnAt };
}

export type ColumnFinder = (place: CodePlace) => number | undefined;

/** The place of a token in the new layout, and its column in the source. */
interface Move extends CodePlace {
  readonly sourceColumn: number;
}

function layOut(code: string): { readonly text: string; readonly moves: readonly Move[] } {
  const map = JSON.parse(atob(code.slice(code.lastIndexOf(',') + 1))) as { readonly mappings: string };
  const mappings = decode(map.mappings);
  const tokens = tokenize(code, mappings);
  const anchors = inOrder(findAnchors(tokens, mappings));
  const places = new Map(anchors.map(([token, line, column]) => [token, { line, column }]));
  const moves: Move[] = [];
  let [result, line, lineStart, wanted] = ['', 1, 0, 1];
  for (const [i, token] of tokens.entries()) {
    const previous = tokens[i - 1];
    const place = places.get(token);
    wanted = place?.line ?? wanted;
    if (token === anchors[0]?.[0]) result += SOURCE_START;
    if (wanted > line && (previous === undefined || canBreak(code, previous, token))) {
      result += '\n'.repeat(wanted - line);
      [line, lineStart] = [wanted, result.length];
    } else if (previous?.end !== token.start) result += ' ';
    if (place?.line === line) moves.push({ line, column: result.length - lineStart, sourceColumn: place.column });
    result += code.slice(token.start, token.end);
    if (token.loc!.end.line > token.loc!.start.line) lineStart = result.length - token.loc!.end.column;
    line += token.loc!.end.line - token.loc!.start.line;
  }
  return { text: result, moves };
}

function tokenize(code: string, mappings: SourceMapMappings): readonly Token[] {
  const tokens: Token[] = [];
  try {
    parse(code, { ecmaVersion: 'latest', locations: true, onToken: tokens });
  } catch (error) {
    // TypeScript leaves some syntax errors to its type check, such as a variable that is declared twice.
    const { message, loc } = error as SyntaxError & { readonly loc: CodePlace };
    const [, , line = 0, column = 0] = mappings[loc.line - 1]?.findLast(([start]) => start <= loc.column) ?? [];
    throw new SyntaxError(message.replace(/\(\d+:\d+\)$/, `(${line + 1}:${column + 1})`), { cause: error });
  }
  return tokens;
}

/** The tokens that the source map names. */
function findAnchors(tokens: readonly Token[], mappings: SourceMapMappings): readonly Anchor[] {
  return tokens.flatMap((token): Anchor[] => {
    const { start } = token.loc!;
    const [, , line, column] = mappings[start.line - 1]?.findLast(([at]) => at === start.column) ?? [];
    return line === undefined ? [] : [[token, line + 1, column!]];
  });
}

/** Leaves out code that the compiler has moved up, such as exports, which would push all code after it too far down. */
function inOrder(anchors: readonly Anchor[]): readonly Anchor[] {
  // A parameter property becomes so many tokens that they would outweigh a call of `super`. So each position of the
  // source counts once, and its other tokens stay only if they fit in.
  const seen = new Set<string>();
  const fixed = longestInOrder(
    anchors.filter(([, line, column]) => !seen.has(`${line}:${column}`) && seen.add(`${line}:${column}`)),
  );
  let next = 0;
  return anchors.filter((anchor) => {
    const lineMax = fixed[next]?.[1] ?? Infinity;
    if (anchor === fixed[next]) next++;
    return anchor[1] <= lineMax;
  });
}

/** A longest subsequence whose lines do not decrease. */
function longestInOrder(anchors: readonly Anchor[]): readonly Anchor[] {
  // `ends[n]` is the anchor with the smallest line that ends a subsequence of n + 1 anchors.
  const ends: Anchor[] = [];
  const predecessors = new Map<Anchor, Anchor | undefined>();
  for (const anchor of anchors) {
    const last = ends.findLastIndex(([, line]) => line <= anchor[1]);
    predecessors.set(anchor, ends[last]);
    ends[last + 1] = anchor;
  }
  const longest: Anchor[] = [];
  for (let anchor = ends.at(-1); anchor !== undefined; anchor = predecessors.get(anchor)) longest.push(anchor);
  return longest.reverse();
}

function canBreak(code: string, left: Token, right: Token): boolean {
  if ([left, right].some(({ type }) => type === tokTypes.template || type === tokTypes.invalidTemplate)) return false;
  return (
    !NO_BREAK_AFTER.has(code.slice(left.start, left.end)) && !NO_BREAK_BEFORE.has(code.slice(right.start, right.end))
  );
}
