import type { Piece } from './normalize';

/**
 * The number of nodes in a fragment: two or three short statements. Shorter fragments are equal by chance. A copy that
 * was edited here and there still has many of this length.
 */
export const FRAGMENT_NODES = 20;

/** The winnowing window: one fingerprint is chosen among this many consecutive fragments. */
const WINDOW = 6;

/**
 * The hashes of some fragments, chosen by winnowing: the smallest of each window (Schleimer, Wilkerson and Aiken, 2003,
 * as in MOSS). The choice depends only on the code itself, so equal code of at least `FRAGMENT_NODES + WINDOW - 1`
 * nodes has an equal fingerprint, wherever it is.
 */
export function fingerprints(pieces: readonly Piece[]): ReadonlySet<number> {
  return new Set(pieces.flatMap((piece) => winnow(fragmentHashes(piece))));
}

/**
 * The hashes of all fragments (runs of `FRAGMENT_NODES` syntax nodes) of a piece of code. The list is empty if the
 * piece is shorter than one fragment.
 */
export function fragmentHashes({ nodes }: Piece): number[] {
  const count = nodes.length - FRAGMENT_NODES + 1;
  return Array.from({ length: Math.max(count, 0) }, (_, from) => hash(nodes, from));
}

function winnow(hashes: readonly number[]): number[] {
  const chosen: number[] = [];
  for (let from = 0; from === 0 || from + WINDOW <= hashes.length; from++) {
    let smallest = Infinity;
    for (let i = from; i < from + WINDOW && i < hashes.length; i++) smallest = Math.min(smallest, hashes[i]!);
    if (smallest !== Infinity && smallest !== chosen.at(-1)) chosen.push(smallest);
  }
  return chosen;
}

/** Hashes a fragment to 52 bits, so that collisions within a class are unlikely. */
function hash(nodes: readonly number[], from: number): number {
  let high = 0x811c9dc5;
  let low = 0x9e3779b9;
  for (let i = from; i < from + FRAGMENT_NODES; i++) {
    const node = nodes[i]!;
    high = Math.imul(high ^ node, 0x01000193);
    low = Math.imul(low ^ (node + (low >>> 15)), 0x85ebca6b);
  }
  return (high >>> 0) * 2 ** 20 + ((low ^ (low >>> 13)) & 0xfffff);
}
