/** Reads where the subjects of old headings are now, and checks that every published address still leads somewhere. */
import { existsSync, readFileSync } from 'node:fs';
import { join } from 'node:path';

import { decodeText } from '#kit/decode-text';
import type { Document } from '#teach/markdown/document';

import type { Problem } from '../broken-docs';
import { RELEASED_ANCHORS_FILE, readReleasedAnchors } from './released-anchors';

/** The file's first lines describe its format. */
export const MOVES_FILE = 'releases/moved-anchors.txt';

/** In `MOVES_FILE`, this anchor stands for all headings that have left a page. */
const ANY_HEADING = '*';

/** A heading, or the top of a page if the anchor is empty. */
export interface Place {
  readonly file: string;
  readonly anchor: string;
}

export interface Move {
  readonly from: Place;
  /** If the heading has moved several times, this is its last place. */
  readonly to: Place;
  /** The line of `MOVES_FILE` that declares the move. */
  readonly line: number;
}

/** @param documents the pages, in which the headings of a page that was split are looked up */
export function readMoves(root: string, documents: readonly Document[]): Move[] {
  if (!existsSync(join(root, MOVES_FILE))) return [];
  const lines = decodeText(readFileSync(join(root, MOVES_FILE))).split('\n');
  const written = lines.flatMap((text, i) => {
    if (text === '' || text.startsWith('#')) return [];
    const [left = '', right = ''] = text.split(' -> ');
    const from = parsePlace(left, '');
    return { from, to: parsePlace(right, right.startsWith('#') ? from.file : ''), line: i + 1 };
  });
  const moves = written.filter(({ from }) => from.anchor !== ANY_HEADING);
  for (const split of written.filter(({ from }) => from.anchor === ANY_HEADING))
    moves.push(...movesOfSplit(split, moves, documents));
  return moves.map((move) => ({ ...move, to: lastPlace(move.to, moves) }));
}

/**
 * Expands `docs/a.md#* -> docs/b.md` into one move for each heading of the new page that the old page does not have.
 * @param earlier these moves take precedence
 */
function movesOfSplit(split: Move, earlier: readonly Move[], documents: readonly Document[]): Move[] {
  const headings = documents.find(({ file }) => file === split.to.file)?.headings;
  // Keep the line as it is, so that `checkMoves` reports its target.
  if (headings === undefined || split.to.anchor !== '') return [split];
  return headings
    .map(({ anchor }) => ({ from: { ...split.from, anchor }, to: { ...split.to, anchor }, line: split.line }))
    .filter(({ from }) => !hasPlace(documents, from) && !earlier.some((move) => nameOf(move.from) === nameOf(from)));
}

function parsePlace(text: string, defaultFile: string): Place {
  const [file, anchor = ''] = text.trim().split('#');
  return { file: file || defaultFile, anchor };
}

/** Follows each move at most once, so that a cycle ends. */
function lastPlace(place: Place, moves: readonly Move[]): Place {
  const next = moves.find(({ from }) => nameOf(from) === nameOf(place));
  const others = moves.filter((move) => move !== next);
  return next === undefined ? place : lastPlace(next.to, others);
}

function nameOf({ file, anchor }: Place): string {
  return anchor === '' ? file : `${file}#${anchor}`;
}

export function hasPlace(documents: readonly Document[], { file, anchor }: Place): boolean {
  const headings = documents.find((document) => document.file === file)?.headings;
  return headings !== undefined && (anchor === '' || headings.some((heading) => heading.anchor === anchor));
}

/** @param documents all pages, as a checkout has them */
export function checkMoves(root: string, documents: readonly Document[], moves: readonly Move[]): Problem[] {
  if (!existsSync(join(root, RELEASED_ANCHORS_FILE))) return [];
  const moved = new Set(moves.map(({ from }) => nameOf(from)));
  const lost = [...readReleasedAnchors(root)]
    .filter(([file]) => !moved.has(file))
    .flatMap(([file, anchors]) => anchors.map((anchor) => ({ file, anchor })))
    .filter((place) => !hasPlace(documents, place) && !moved.has(nameOf(place)));
  return [
    ...lost.map((place) => ({
      file: place.file,
      line: 1,
      message: `a published heading is gone. Add to ${MOVES_FILE}: ${nameOf(place)} -> #NEW-ANCHOR`,
    })),
    ...moves.flatMap((move) => {
      const message = problemOf(move, moves, documents);
      return message === undefined ? [] : { file: MOVES_FILE, line: move.line, message };
    }),
  ];
}

function problemOf(move: Move, moves: readonly Move[], documents: readonly Document[]): string | undefined {
  const [from, to] = [nameOf(move.from), nameOf(move.to)];
  if (to === '') return 'expected a line such as docs/lab1.md#overview -> #the-idea';
  if (move.from.anchor === ANY_HEADING) return `${to} is not a page`;
  if (hasPlace(documents, move.from)) return `${from} exists: delete this line`;
  if (moves.find((other) => nameOf(other.from) === from) !== move) return `${from} has two lines: delete one`;
  return hasPlace(documents, move.to) ? undefined : `${from} is moved to ${to}, which does not exist`;
}
