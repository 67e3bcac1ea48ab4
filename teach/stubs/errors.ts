import type { Node } from 'ts-morph';

/** The reference has a shape that no stub can be made from. The message names the place and what to write instead. */
export class UnstubbableReference extends Error {
  override readonly name = 'UnstubbableReference';

  constructor(
    readonly reason: string,
    readonly line?: number,
  ) {
    super(line === undefined ? reason : `line ${line}: ${reason}`);
  }
}

/** @param place a node of the reference, or the number of a line */
export function unstubbable(place: Node | number, reason: string): UnstubbableReference {
  return new UnstubbableReference(reason, typeof place === 'number' ? place : place.getStartLineNumber());
}

/** The number of the first line that has `piece`; 1 if there is none. */
export function lineWith(text: string, piece: string): number {
  return text.slice(0, Math.max(0, text.indexOf(piece))).split('\n').length;
}
