import { FRAGMENT_NODES, fragmentHashes } from './fingerprints';
import { type CodeFiles, type Piece, normalize } from './normalize';

/** A part of a file: whole lines. */
export interface CodePlace {
  /** The path of the file: `lab1/raw-api.ts`. */
  readonly file: string;
  /** The number of the first line. */
  readonly line: number;
  readonly text: string;
}

/** A pair of matching code passages. They may differ in names, values and comments. */
export interface EqualPlace {
  readonly left: CodePlace;
  readonly right: CodePlace;
}

interface PieceOfFile extends Piece {
  readonly file: string;
  readonly text: string;
}

/**
 * The matching passages of two submissions, the largest first. Each syntax node belongs to at most one match, as in
 * greedy string tiling (Wise, 1993).
 *
 * @param ignored hashes of fragments that all submissions have
 */
export function equalPlaces(left: CodeFiles, right: CodeFiles, ignored: ReadonlySet<number>): EqualPlace[] {
  const [leftPieces, rightPieces] = [piecesOf(left), piecesOf(right)];
  const matches = findMatches(leftPieces, rightPieces, ignored).sort((one, other) => other.length - one.length);
  const [leftTaken, rightTaken] = [leftPieces, rightPieces].map((pieces) =>
    pieces.map(({ nodes }) => new Uint8Array(nodes.length)),
  );
  const places: EqualPlace[] = [];
  let length = 0;
  for (const match of matches) {
    if (length > PLACES_LENGTH_MAX) break;
    const taken = [leftTaken![match.left.piece]!, rightTaken![match.right.piece]!] as const;
    const [leftFrom, rightFrom] = [match.left.from, match.right.from];
    const isTaken = (i: number): boolean => taken[0][leftFrom + i] === 1 || taken[1][rightFrom + i] === 1;
    if (isTaken(0) || isTaken(match.length - 1)) continue;
    taken[0].fill(1, leftFrom, leftFrom + match.length);
    taken[1].fill(1, rightFrom, rightFrom + match.length);
    const place = {
      left: placeOf(leftPieces[match.left.piece]!, leftFrom, match.length),
      right: placeOf(rightPieces[match.right.piece]!, rightFrom, match.length),
    };
    places.push(place);
    length += place.left.text.length + place.right.text.length;
  }
  return places;
}

/** Each repeat of a fragment matches each repeat on the other side, so only the first few are tried. */
const REPEATS_MAX = 20;
/** Nobody reads more matches of one pair. A place has whole lines, and generated code can be one long line. */
const PLACES_LENGTH_MAX = 1_000_000;

interface Position {
  readonly piece: number;
  readonly from: number;
}

interface Match {
  readonly left: Position;
  readonly right: Position;
  readonly length: number;
}

/**
 * Finds the longest match that starts at each fragment that both submissions have. A match that only continues another
 * one is skipped.
 */
function findMatches(
  left: readonly PieceOfFile[],
  right: readonly PieceOfFile[],
  ignored: ReadonlySet<number>,
): Match[] {
  const positions = new Map<number, Position[]>();
  right.forEach((each, piece) =>
    fragmentHashes(each).forEach((hash, from) => {
      const known = positions.get(hash) ?? [];
      if (!ignored.has(hash) && known.length < REPEATS_MAX) positions.set(hash, [...known, { piece, from }]);
    }),
  );
  return left.flatMap((each, piece) =>
    fragmentHashes(each).flatMap((hash, from) =>
      (positions.get(hash) ?? []).flatMap((at): Match[] => {
        const other = right[at.piece]!;
        if (from > 0 && at.from > 0 && each.nodes[from - 1] === other.nodes[at.from - 1]) return [];
        return [{ left: { piece, from }, right: at, length: equalLength(each.nodes, from, other.nodes, at.from) }];
      }),
    ),
  );
}

function equalLength(left: readonly number[], leftFrom: number, right: readonly number[], rightFrom: number): number {
  let length = FRAGMENT_NODES;
  while (leftFrom + length < left.length && left[leftFrom + length] === right[rightFrom + length]) length++;
  return length;
}

function piecesOf(files: CodeFiles): PieceOfFile[] {
  return [...files].flatMap(([file, text]) => (normalize(text) ?? []).map((piece) => ({ ...piece, file, text })));
}

function placeOf({ file, text, nodes, starts, end }: PieceOfFile, from: number, length: number): CodePlace {
  const [first, lastStart] = [from, from + length - 1].map((node) => skipSpace(text, starts[node]!)) as [
    number,
    number,
  ];
  const begin = text.lastIndexOf('\n', first - 1) + 1;
  const last = from + length === nodes.length ? end : lastStart;
  const lineEnd = text.indexOf('\n', last);
  const line = text.slice(0, begin).split('\n').length;
  return { file, line, text: text.slice(begin, lineEnd < 0 ? undefined : lineEnd) };
}

/** The position of the first code after whitespace and comments. */
function skipSpace(text: string, from: number): number {
  SPACE.lastIndex = from;
  SPACE.test(text);
  return SPACE.lastIndex;
}

const SPACE = /(?:\s|\/\/.*|\/\*[^]*?\*\/)*/y;
